// Finds a new member's cluster over the network, and creates its peer transport.
import { createHash } from "node:crypto";
import type { Clock, Host, Log } from "../../../io/host/index.ts";
import {
  type ClientTls,
  PeerClient,
  type PeerClientOptions,
  type PeerDialer,
} from "../../../io/http/index.ts";
import {
  type AskPeer,
  peerAsker,
  type RaftPort,
  Transport,
  type TransportOptions,
} from "../../../io/rafthttp/index.ts";
import type { NetworkMeters } from "../../metrics/index.ts";
import { id64Hex } from "../../../base/index.ts";
import type { Snapshotter } from "../../../io/snap/index.ts";
import {
  type Booted,
  checkAdvertised,
  type JoinedCluster,
  memberIdOf,
  namedMembers,
  requestTimeoutMs,
} from "../../member/index.ts";
import { type Autopilot, runHeader } from "../../extensions/autopilot/index.ts";
import { type Config, discovers } from "../../config/index.ts";
import type { Healer } from "../../extensions/healing/index.ts";
import {
  type FirstCluster,
  isAlreadyBootstrapped,
  isInitialized,
  joinCluster,
  walDirectoryOf,
} from "../../start/index.ts";
import { localAddressOf } from "./local-address.ts";
import { etcdVersion } from "../version.ts";
import { hostResolver } from "./resolve-host.ts";

export const sha1 = (bytes: Uint8Array): Uint8Array => createHash("sha1").update(bytes).digest();

/**
 * The connections to the peers: `dialer` for Raft's transport, and `ask` for all other requests.
 */
export interface PeerLink {
  readonly dialer: PeerDialer;
  readonly ask: AskPeer;
}

export interface LinkDeps {
  readonly clock: Clock;
  readonly log: Log;
  /** Wraps the real dialer. The test server uses this to cut the links between members. */
  readonly dialer?: ((dialer: PeerDialer) => PeerDialer) | undefined;
  readonly onTlsError?: (host: string, error: Error) => void;
}

export function peerLink(
  config: Config,
  tls: ClientTls,
  { clock, log, dialer: wrapDialer, onTlsError }: LinkDeps,
): PeerLink {
  const localAddress = localAddressOf(config, log);
  // etcd waits one second plus the election timeout.
  const dialTimeoutMs = 1000 + config.electionMs;
  const options = { dialTimeoutMs, tls, onTlsError, ...(localAddress && { localAddress }) };
  // There are two connection pools, so that Raft's messages never wait behind other peer requests,
  // such as forwarded lease renewals.
  const client = (settings: PeerClientOptions): PeerDialer => {
    const made = new PeerClient(settings);
    return wrapDialer?.(made) ?? made;
  };
  // Limit Raft's TLS handshakes by the read timeout, as etcd does. A handshake that began while the
  // network was down may never get a response, and its stream or snapshot cannot be retried until
  // it has failed.
  const raft = client({ ...options, handshakeTimeoutMs: config.raftReadTimeoutMs });
  const requests = client(options);
  const close = (): void => {
    raft.close();
    requests.close();
  };
  const dialer: PeerDialer = { open: (request, events) => raft.open(request, events), close };
  return { dialer, ask: peerAsker(requests, clock) };
}

/** Finds the cluster that the flags name, by discovery or from the peers. See `StartPorts.findingCluster`. */
export async function findCluster(
  { config, host, log }: Pick<TransportDeps, "config" | "host" | "log">,
  healer: Healer,
  ask: AskPeer,
): Promise<FirstCluster> {
  const isNew = !isInitialized(config, host.disk);
  if (!isNew && discovers(config.discovery)) {
    const warning =
      "discovery token is ignored since cluster already initialized; valid logs are found";
    log.warn(warning, { "wal-dir": walDirectoryOf(config) });
  }
  if (!isNew || config.autopilot !== undefined) return {};
  const withPeers = await withDiscoveredCluster(config, log);
  const joined = await joinIfExisting(withPeers, log, ask);
  if (joined !== undefined && (await hasLostItsData(joined, ask))) healer.checkNewcomer(joined);
  return { initialCluster: withPeers.initialCluster, joined };
}

/**
 * Returns true if the cluster has client URLs for the joining member, which means that it has run
 * before.
 * @throws if another process is still serving at the member's peer URLs
 */
async function hasLostItsData({ local, remotes }: JoinedCluster, ask: AskPeer): Promise<boolean> {
  if (!remotes.some(({ id, clientUrls }) => id === local.id && clientUrls.length > 0)) return false;
  const isServed = (url: string): Promise<boolean> =>
    new Promise((resolve) => {
      ask({ method: "GET", url: `${url}/members`, timeoutMs: 5000 }, (answer) =>
        resolve(!(answer instanceof Error) && answer.status === 200),
      );
    });
  if (!(await Promise.all(local.peerUrls.map(isServed))).includes(true)) return true;
  throw new Error(`member ${id64Hex(local.id)} is already running at ${local.peerUrls.join(",")}`);
}

/** With --discovery-endpoints the first members are those that register there. */
async function withDiscoveredCluster(config: Config, log: Log): Promise<Config> {
  if (!discovers(config.discovery)) return config;
  if (config.initialClusterState === "existing") {
    throw new Error("discovery URL should not be set when joining existing initial cluster");
  }
  log.info("Bootstrapping cluster using v3 discovery.");
  const urls = config.advertisePeerUrls.map(({ text }) => text).toSorted();
  const id = memberIdOf(urls, config.initialClusterToken, sha1);
  const own = urls.map((url) => `${config.name}=${url}`).join(",");
  // Loaded lazily, because few members need it.
  const { discover } = await import("../discovery/index.ts");
  return { ...config, initialCluster: await discover(config.discovery, id, own, log) };
}

/**
 * With --initial-cluster-state=existing, gets the cluster from the peers. Otherwise it checks that
 * this member may bootstrap a new cluster, and returns undefined.
 */
async function joinIfExisting(
  config: Config,
  log: Log,
  ask: AskPeer,
): Promise<JoinedCluster | undefined> {
  const options = {
    ask,
    log,
    resolve: hostResolver(log),
    sha1,
    name: config.name,
    initialCluster: config.initialCluster,
    token: config.initialClusterToken,
    serverVersion: etcdVersion,
    maxLearners: config.maxLearners,
    requestTimeoutMs: requestTimeoutMs(config.electionMs),
  };
  if (config.initialClusterState === "existing") return joinCluster(options);
  const { local } = namedMembers(options, sha1);
  const peerUrls = config.advertisePeerUrls.map(({ text }) => text);
  await checkAdvertised({ name: config.name, peerUrls }, local.peerUrls, options.resolve);
  // This is the member's ID if the peers know that it has run before.
  const known = await isAlreadyBootstrapped(options);
  if (known === undefined) return undefined;
  const advice = "if its disk was lost, start it with --initial-cluster-state=existing";
  if (config.heals) log.warn("this member has run before, but it has no data", { advice });
  throw new Error(`member ${id64Hex(known)} has already been bootstrapped`);
}

export interface TransportDeps {
  readonly config: Config;
  readonly host: Host;
  readonly log: Log;
  readonly booted: Booted;
  /** Receives database snapshots from peers. */
  readonly snapshotter: Snapshotter;
  readonly link: PeerLink;
  readonly metrics: { readonly network: NetworkMeters };
  readonly autopilot?: Pick<Autopilot, "runId"> | undefined;
}

/** The options that all transports of this member share. */
export const transportOptions = (
  { config, host, log, link }: Pick<TransportDeps, "config" | "host" | "log" | "link">,
  { id, clusterId }: Pick<Booted, "id" | "clusterId">,
): Omit<TransportOptions, "raft" | "snapshots"> => ({
  id,
  clusterId,
  urls: config.advertisePeerUrls.map(({ text }) => text),
  dialer: link.dialer,
  clock: host.clock,
  log,
  serverVersion: etcdVersion,
  limits: { readTimeoutMs: config.raftReadTimeoutMs, writeTimeoutMs: config.raftWriteTimeoutMs },
});

/** The transport of this member. */
export const transportOf =
  (deps: TransportDeps) =>
  (raft: RaftPort): Transport => {
    const { booted, snapshotter: snapshots, metrics, autopilot } = deps;
    const headers = autopilot && { [runHeader]: id64Hex(autopilot.runId) };
    const options = { ...transportOptions(deps, booted), headers };
    const transport = new Transport({ ...options, raft, snapshots, observer: metrics.network });
    metrics.network.attach(transport.counters);
    return transport;
  };
