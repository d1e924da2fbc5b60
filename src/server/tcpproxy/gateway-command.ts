// `etcd gateway start`: etcdmain/gateway.go. Its flags are cobra's, not the server's.
import { lookup } from "node:dns/promises";
import { parseHostPort, redactLogins, splitUrl, redactSplitLogins } from "../../base/index.ts";
import { flags, type FlagSet } from "../../io/command-line/index.ts";
import type { Log } from "../../io/host/index.ts";
import { nodeClock } from "../../io/host/node/index.ts";
import { discoveryOf, proxyEndpoints } from "./discovery.ts";
import { type Endpoint, TcpProxy } from "./tcp-proxy.ts";
import { runProxyCommand } from "./proxy-command.ts";

/** Runs `etcd gateway` until a signal ends it. */
export const runGateway = (argv: readonly string[]): Promise<void> =>
  runProxyCommand(argv, {
    name: "gateway",
    short: "start the gateway, which forwards TCP connections to members",
    flags: [
      flags.string("discovery-srv", "domain to query for SRV records that list the endpoints"),
      flags.string("discovery-srv-name", "suffix of the SRV service name"),
      flags.bool("insecure-discovery", "accept SRV records without checking certificates"),
      flags.string(
        "trusted-ca-file",
        "CA file for verifying the discovered endpoints' certificates",
      ),
      flags.strings("endpoints", "members to forward to", { default: ["127.0.0.1:2379"] }),
      flags.string("listen-addr", "listen address", { default: "127.0.0.1:23790" }),
      flags.duration("retry-delay", "delay before a failed endpoint is tried again", 60_000),
    ],
    start,
  });

/** The delay that etcd uses for --retry-delay=0. */
const zeroRetryMs = 5 * 60_000;

async function start(given: FlagSet, log: Log): Promise<void> {
  const retryMs = given.durationMs("retry-delay") || zeroRetryMs;
  if (retryMs < 1) throw new Error("--retry-delay must be at least 1ms");
  const listen = parseHostPort(given.string("listen-addr"));
  if (listen === undefined)
    throw refusal("failed to validate listen address:", given.string("listen-addr"));
  const discovery = discoveryOf(given, "trusted-ca-file");
  const found = await proxyEndpoints(discovery, redactSplitLogins(given.strings("endpoints")), log);
  const endpoints = found.map(({ url, ...rank }) => {
    // The gateway only forwards bytes, so any scheme will do.
    const address = parseHostPort(splitUrl(url).hostPort);
    if (address === undefined) throw refusal("error parsing endpoint", url);
    return { ...address, ...rank };
  });
  await refuseLoop(listen, endpoints);
  const proxy = new TcpProxy({ endpoints, retryMs, clock: nodeClock, log });
  await proxy.listen(listen.host, listen.port);
}

const refusal = (failure: string, address: string): Error =>
  new Error(`${failure} "${redactLogins(address)}"`);

/**
 * Throws if an endpoint resolves to the gateway's own address, because it would connect to itself
 * forever.
 */
async function refuseLoop(listen: Endpoint, endpoints: readonly Endpoint[]): Promise<void> {
  const own = await addressesOf(listen.host, "failed to resolve listen host:");
  for (const { host, port } of endpoints) {
    const theirs = await addressesOf(host, "failed to resolve endpoint host:");
    const shared = port === listen.port ? theirs.find((one) => own.includes(one)) : undefined;
    if (shared === undefined) continue;
    throw new Error(
      `SRV or endpoint (${host}:${port}->${shared}:${port}) should not resolve to the gateway ` +
        `listen addr (${listen.host}:${listen.port})`,
    );
  }
}

async function addressesOf(host: string, failure: string): Promise<string[]> {
  try {
    return (await lookup(host, { all: true })).map(({ address }) => address);
  } catch {
    throw new Error(`${failure} ${host}`);
  }
}
