// configuration/delivery: which machines have a change. `render --watch --report` writes a report under a leased
// key, and a record that outlasts the process. The console decides from both and from their history. It works
// with any etcd. A report is stored text that anybody with the permission may have written, so it is
// checked before it is used.
export {
  type Delivery,
  deliveryOf,
  type MachineDelivery,
  type RendererDelivery,
} from "./decide.ts";
export { Overrides } from "./overrides.ts";
export { fileIdOf, machineIdOf, type Reader, type Readers, readersOf } from "./readers.ts";
export { SkippedKeys } from "./skipped-keys.ts";
export { readReports, type RecordEntry, ReportSet } from "./report-set.ts";
