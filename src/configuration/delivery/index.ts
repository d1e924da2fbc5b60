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
export { DeliveryProgress } from "../../client/settings/progress.ts";
export { decodeRecord, recordsPerNameMax } from "../../settings/record.ts";
export { revokeIfUnused } from "../../client/settings/record-writer.ts";
export {
  isFailing,
  isReportKey,
  type Renderer,
  rendererOf,
  reportsPrefix,
  whyCannotReport,
} from "../../settings/report.ts";
export { readReports, type RecordEntry, ReportSet } from "./report-set.ts";
export { Reporter } from "../../client/settings/reporter.ts";
