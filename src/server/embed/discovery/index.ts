// server/embed/discovery: lets the initial members of a cluster find each other, through another
// etcd or by DNS. It is loaded only when needed.
import { type Id64, parseEndpoints } from "../../../base/index.ts";
import { type Log } from "../../../io/host/index.ts";
import { type ClientTls, clientTls, defaultTls, noTls } from "../../../io/http/index.ts";
import { GrpcChannel } from "../../../io/grpc-client/index.ts";
import type { DiscoveryConfig } from "../../config/index.ts";
import { EtcdRegistryClient } from "./registry-client.ts";
import { joinThroughDiscovery } from "./discovery.ts";

const receiveBytesMax = 4 * 1024 * 1024;

/** Registers this member, waits for the others and gives what `--initial-cluster` would say. */
export function discover(
  config: DiscoveryConfig,
  memberId: Id64,
  ownUrls: string,
  log: Log,
): Promise<string> {
  const { keepaliveTimeMs: timeMs, keepaliveTimeoutMs: timeoutMs } = config;
  const channel = new GrpcChannel({
    endpoints: parseEndpoints(config.endpoints, (problem) =>
      log.warn(`discovery cannot use the ${problem}`),
    ),
    tls: tlsOf(config, log),
    loadDefaultTls: () => Promise.resolve(defaultTls),
    dialTimeoutMs: config.dialTimeoutMs,
    keepalive: timeMs > 0 ? { timeMs, timeoutMs } : undefined,
    receiveBytesMax,
  });
  const { requestTimeoutMs, user, password, token } = config;
  const registry = new EtcdRegistryClient({ channel, requestTimeoutMs, user, password });
  return joinThroughDiscovery({ registry, log, token, memberId, ownUrls });
}

/** Uses TLS if files or secure transport are configured, like clientv3.newTLSConfig. */
function tlsOf(config: DiscoveryConfig, log: Log): ClientTls | undefined {
  const { certFile, keyFile, caFile: trustedCaFile, insecureSkipVerify } = config;
  const hasFiles = certFile !== "" || keyFile !== "" || trustedCaFile !== "";
  if (!hasFiles && config.insecureTransport && !insecureSkipVerify) return undefined;
  return clientTls({ ...noTls, certFile, keyFile, trustedCaFile, insecureSkipVerify }, log);
}

export { membersByDns } from "./dns-cluster.ts";
