// Refuses a bad configuration as etcd's embed.Config.Validate does, with the same messages.
import { formatDuration } from "../../base/index.ts";
import { checkTlsVersions } from "../../io/http/index.ts";
import type { Config } from "./config.ts";
import { checkDiscovery } from "./config-discovery.ts";
import { type FlagValues, UsageError } from "./flags.ts";
import { checkBindUrls, checkHostUrls } from "./urls.ts";

const electionMsMax = 50_000;

export function validate(config: Config, values: FlagValues): void {
  const { heartbeatMs, electionMs } = config;
  if (config.leaseCheckpointPersist && !config.leaseCheckpoint) {
    throw new Error(
      "enabling feature gate LeaseCheckpointPersist requires enabling feature gate LeaseCheckpoint",
    );
  }
  checkBindUrls(config.listenPeerUrls);
  checkBindUrls(config.listenClientUrls);
  checkBindUrls(config.listenClientHttpUrls);
  checkBindUrls(config.listenMetricsUrls);
  checkHostUrls(config.advertisePeerUrls, "--initial-advertise-peer-urls", '"host:port"');
  checkHostUrls(
    config.advertiseClientUrls,
    "--advertise-client-urls",
    'in the format "host:port", "unix:/path/to/socket" or "unixs:/path/to/socket"',
  );
  if (!["new", "existing"].includes(config.initialClusterState)) {
    throw new Error(`unexpected clusterState ${JSON.stringify(config.initialClusterState)}`);
  }
  checkDiscovery(config.discovery, config.initialCluster, config.dns);
  if (heartbeatMs === 0) throw new Error("--heartbeat-interval must be >0 (set to 0ms)");
  if (electionMs === 0) throw new Error("--election-timeout must be >0 (set to 0ms)");
  if (5 * heartbeatMs > electionMs) {
    throw new Error(
      `--election-timeout[${electionMs}ms] should be at least as 5 times as ` +
        `--heartbeat-interval[${heartbeatMs}ms]`,
    );
  }
  if (electionMs > electionMsMax) {
    throw new Error(
      `--election-timeout[${electionMs}ms] is too long, ` +
        `and should be set less than ${electionMsMax}ms`,
    );
  }
  requireAdvertised(values);
  if (!["periodic", "revision"].includes(config.autoCompactionMode)) {
    const mode: string = config.autoCompactionMode;
    throw new Error(
      mode === ""
        ? "undefined auto-compaction-mode"
        : `unknown auto-compaction-mode ${JSON.stringify(mode)}`,
    );
  }
  const { compactHashCheckMs } = config.onlyLogged;
  if (compactHashCheckMs <= 0) {
    throw new Error(
      `--compact-hash-check-time must be >0 (set to ${formatDuration(compactHashCheckMs)})`,
    );
  }
  checkTlsVersions(config.clientTls);
}

function requireAdvertised({ given, isFile }: FlagValues): void {
  if (isFile || !given.has("listen-client-urls") || given.has("advertise-client-urls")) return;
  throw new Error(
    "--advertise-client-urls is required when --listen-client-urls is set explicitly",
  );
}

/** etcd parses "proxy" as a value of --discovery-fallback, but then refuses it. */
export function refuseProxy({ text }: FlagValues): void {
  if (text.get("discovery-fallback") !== "proxy") return;
  throw new UsageError(
    'v2 proxy is deprecated, and --discovery-fallback can\'t be configured as "proxy"',
    1,
  );
}
