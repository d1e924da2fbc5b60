// server/metrics: produces the content of /metrics. Other modules count in plain fields, which are
// read at each scrape, so counting a request allocates nothing. All of etcd's metric names, types,
// labels and buckets exist from startup. A family reports zero until `MetricsRegistry.feed` gives
// it a source.
export {
  addAutopilotMetrics,
  addHandshakeMetrics,
  addHistoryMetrics,
  addCatchUpMetrics,
  addStorageMetrics,
} from "./own-metrics.ts";
export { etcdFamilies } from "./etcd-families.ts";
export { counter, type Family, gauge } from "./family.ts";
export { addGrpcMetrics, methodCounts } from "./grpc-metrics.ts";
export { metricsListener } from "./listener.ts";
export { NetworkMeters } from "./network-metrics.ts";
export { addProcessMetrics } from "./process-metrics.ts";
export { MetricsRegistry } from "./registry.ts";
export { addRepairMetrics } from "./own-metrics.ts";
export { addRestartMetrics, type FileProblem, type StartFiles } from "./restart-metrics.ts";
export { DiskMeters } from "./disk-meters.ts";
export { feedServer } from "./server-metrics.ts";
