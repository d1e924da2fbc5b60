// operations/delivery: which machines have a change. `render --watch --report` writes a report under a leased
// key, and the console decides from the reports and their history. It works with any etcd. A report is stored
// text that anybody with the permission may have written, so it is checked before it is used.
export {
  type Delivery,
  deliveryOf,
  type MachineDelivery,
  type RendererDelivery,
} from "./decide.ts";
export { Overrides } from "./overrides.ts";
export { DeliveryProgress } from "./progress.ts";
export {
  isFailing,
  isReportKey,
  type Renderer,
  rendererOf,
  reportsPrefix,
  whyCannotReport,
} from "./report.ts";
export { readReports, ReportSet } from "./report-set.ts";
export { Reporter } from "./reporter.ts";
