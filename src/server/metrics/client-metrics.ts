// The metrics of clients' traffic and of health checks.
import type { GrpcStats } from "../../io/grpc/index.ts";
import type { Sample } from "./family.ts";
import type { MetricsRegistry } from "./registry.ts";

interface CheckCounts {
  readonly isOk: boolean;
  readonly success: number;
  readonly error: number;
}

interface HealthCounts {
  readonly success: number;
  readonly failures: number;
  /** By `readyz/linearizable_read`. */
  readonly checks: ReadonlyMap<string, CheckCounts>;
}

export interface ClientSources {
  readonly grpc: () => GrpcStats;
  readonly health: HealthCounts;
  /** Requests by `client_api_version`. */
  readonly clients: ReadonlyMap<string, { unary: number; stream: number }>;
}

export function feedClients(
  registry: MetricsRegistry,
  { grpc, health, clients }: ClientSources,
): void {
  registry.feedValue(
    "etcd_network_client_grpc_received_bytes_total",
    () => grpc().messageBytesReceived,
  );
  registry.feedValue("etcd_network_client_grpc_sent_bytes_total", () => grpc().messageBytesSent);
  registry.feed("etcd_server_client_requests_total", () =>
    [...clients].flatMap(([version, { unary, stream }]) => [
      { labels: ["stream", version], value: stream },
      { labels: ["unary", version], value: unary },
    ]),
  );
  registry.feedValue("etcd_server_health_success", () => health.success);
  registry.feedValue("etcd_server_health_failures", () => health.failures);
  const checks = function* (read: (check: string[], counts: CheckCounts) => Sample[]) {
    for (const [name, counts] of health.checks) yield* read(name.split("/"), counts);
  };
  registry.feed("etcd_server_healthcheck", () =>
    checks((labels, { isOk }) => [{ labels, value: Number(isOk) }]),
  );
  registry.feed("etcd_server_healthchecks_total", () =>
    checks((labels, { success, error }) =>
      [
        { labels: [...labels, "success"], value: success },
        { labels: [...labels, "error"], value: error },
      ].filter(({ value }) => value > 0),
    ),
  );
}
