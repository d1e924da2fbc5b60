// /proxy/metrics: the proxy's own metrics, under etcd's names (proxy/grpcproxy/metrics.go).
import type { Log, ProcessStats } from "../../io/host/index.ts";
import type { MethodCounts } from "../../io/grpc/index.ts";
import type { RequestListener } from "../../io/http/index.ts";
import {
  addGrpcMetrics,
  addProcessMetrics,
  counter,
  gauge,
  metricsListener,
  MetricsRegistry,
} from "../metrics/index.ts";

/** The parts of the proxy count here, and each scrape reads it. */
export class ProxyMeters {
  watchersCoalescing = 0;
  eventsCoalescing = 0;
  renewalsCoalescing = 0;
  cacheKeys = 0;
  cacheHits = 0;
  cacheMisses = 0;
  leasedKeys = 0;
  leasedReads = 0;
  orderViolations = 0;
}

/** Hits and misses are gauges in etcd, although they only grow. */
export const families = {
  watchersCoalescing: gauge(
    "etcd_grpc_proxy_watchers_coalescing_total",
    "Watchers that share another watcher's watch on a member.",
  ),
  eventsCoalescing: counter(
    "etcd_grpc_proxy_events_coalescing_total",
    "Watch responses that a member did not have to send.",
  ),
  renewalsCoalescing: counter(
    "quorate_grpc_proxy_renewals_coalescing_total",
    "Lease renewals that were coalesced with another client's renewal.",
  ),
  cacheKeys: gauge("etcd_grpc_proxy_cache_keys_total", "Ranges in the cache."),
  cacheHits: gauge("etcd_grpc_proxy_cache_hits_total", "Serializable reads that the cache served."),
  cacheMisses: gauge(
    "etcd_grpc_proxy_cache_misses_total",
    "Serializable reads that the cache did not serve.",
  ),
  leasedKeys: gauge("quorate_grpc_proxy_leased_keys", "Keys that this proxy owns by leasing."),
  leasedReads: counter(
    "quorate_grpc_proxy_leased_reads_total",
    "Reads that were served from leased keys.",
  ),
  orderViolations: counter(
    "quorate_grpc_proxy_order_violations_total",
    "Serializable responses that were discarded because their revision was too old.",
  ),
} satisfies Record<keyof ProxyMeters, unknown>;

export function proxyMetrics(
  meters: ProxyMeters,
  calls: ReadonlyMap<string, MethodCounts>,
  stats: () => ProcessStats,
  log: Log,
): RequestListener {
  const registry = new MetricsRegistry();
  registry.add(Object.values(families));
  for (const [field, { name }] of Object.entries(families)) {
    registry.feedValue(name, () => meters[field as keyof ProxyMeters]);
  }
  const scrapes = { ok: 0, failed: 0 };
  addGrpcMetrics(registry, calls);
  addProcessMetrics(registry, stats, scrapes);
  return metricsListener(registry, scrapes, log);
}
