// Bootstraps a member into its cluster, and creates its peer transport.
import { createHash } from "node:crypto";
import { join } from "node:path";
import { ClusterRecords } from "../../../core/apply/index.ts";
import type { Clock, Disk, Failpoint, Host, Log } from "../../../io/host/index.ts";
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
import { id64Hex, errorText } from "../../../base/index.ts";
import type { Snapshotter, StoredMembership } from "../../../io/snap/index.ts";
import { dropForeignMark, walExists, type WalMeter } from "../../../io/wal/index.ts";
import {
  type Booted,
  bootstrap,
  checkAdvertised,
  correctMembers,
  DamageError,
  isAlreadyBootstrapped,
  isLessMinor,
  joinCluster,
  type JoinedCluster,
  memberIdOf,
  minorOf,
  minorText,
  namedMembers,
  requestTimeoutMs,
} from "../../member/index.ts";
import {
  type Admission,
  type Autopilot,
  bootstrapOptionsOf,
  runHeader,
} from "../../autopilot/index.ts";
import { type Config, discovers } from "../../config/index.ts";
import type { Healer } from "../../healing/index.ts";
import { localAddressOf } from "./local-address.ts";
import { dropAppliedEntries, hasOldEntries } from "./old-log.ts";
import type { OpenedBackend } from "./open-backend.ts";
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

export const walDirectoryOf = (config: Config): string =>
  config.walDirectory || join(config.dataDirectory, "member", "wal");

/** Whether the member has a log from an earlier start, and so knows its cluster. */
export const isInitialized = (config: Config, disk: Disk): boolean =>
  walExists(disk, walDirectoryOf(config));

export interface BootDeps {
  readonly config: Config;
  readonly host: Host;
  readonly log: Log;
  readonly backend: OpenedBackend;
  readonly snapshotter: Snapshotter;
  /**
   * The true members, if the directory comes from etcd 3.5, whose database can list the wrong ones.
   * `checkOldDirectory` finds them, and they replace the database's list.
   */
  readonly correction: StoredMembership | undefined;
  readonly failpoint: Failpoint | undefined;
  readonly walMeter: WalMeter;
  readonly healer: Healer;
  /** The cluster that the autopilot has found for a member without data. */
  readonly admission: Admission | undefined;
  /** --force-new-cluster, unless the autopilot ignores it. */
  readonly forceNewCluster: boolean;
}

/**
 * Bootstraps a cluster, joins one, or restarts from the data directory. The healer's checks throw a
 * DamageError if files are missing or incomplete. The member then starts again, and is repaired.
 */
export async function bootMember(deps: BootDeps, ask: AskPeer): Promise<Booted> {
  try {
    const { healer, backend } = deps;
    healer.checkLogExists();
    const booted = await begin(deps, ask);
    const records = new ClusterRecords(backend.host.backend);
    if (deps.correction !== undefined) correctMembers(records, deps.correction, deps.log);
    const checked = healer.checkBooted(booted, records.consistentIndex());
    const snapDirectory = `${deps.config.dataDirectory}/member/snap`;
    // Entries that etcd 3.5 or 3.6 has applied must not be replayed by our rules (see old-log.ts).
    // Those that the database already contains are dropped from the in-memory log.
    if (!hasOldEntries(checked, records, { disk: deps.host.disk, snapDirectory })) return checked;
    if (records.consistentIndex() === 0) healer.checkRebuildFromOldLog();
    return dropAppliedEntries(checked, records);
  } catch (error) {
    deps.log.error("bootstrap failed", { error });
    throw error;
  }
}

async function begin(deps: BootDeps, ask: AskPeer): Promise<Booted> {
  const { config, host, log, backend, failpoint, walMeter, healer, admission } = deps;
  requireKnownStorage(backend, log);
  const walDirectory = walDirectoryOf(config);
  const isNew = !walExists(host.disk, walDirectory);
  const startsByFlags = isNew && config.autopilot === undefined;
  const withPeers = startsByFlags ? await withDiscoveredCluster(config, log) : config;
  const joined = startsByFlags ? await joinIfExisting(withPeers, log, ask) : undefined;
  if (joined !== undefined && (await hasLostItsData(joined, ask))) healer.checkNewcomer(joined);
  if (!isNew && discovers(config.discovery)) {
    const warning =
      "discovery token is ignored since cluster already initialized; valid logs are found";
    log.warn(warning, { "wal-dir": walDirectory });
  }
  // The synced mark records how far the log was durable (io/wal/synced-mark.ts). If the database is
  // older than the mark, the files were restored from a copy, and the mark must be dropped. An
  // empty database was lost rather than restored, so the mark is kept to show whether the log is
  // complete.
  if (!isNew && new ClusterRecords(backend.host.backend).consistentIndex() > 0) {
    dropForeignMark({ disk: host.disk, directory: walDirectory, log }, backend.stampedTxid);
  }
  return bootstrap({
    disk: host.disk,
    clock: host.clock,
    log,
    failpoint,
    sha1,
    walDirectory,
    walMeter,
    databaseTxid: () => backend.stampedTxid,
    name: config.name,
    initialCluster: withPeers.initialCluster,
    initialClusterState: config.initialClusterState,
    token: config.initialClusterToken,
    unsafeNoFsync: config.unsafeNoFsync,
    joined,
    ...(config.autopilot && bootstrapOptionsOf(admission)),
    forceNewCluster: deps.forceNewCluster,
    recoverDatabase: (logBegins) => recoverDatabase(log, backend, logBegins),
  });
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

/**
 * Finishes installing a snapshot after a crash. A received snapshot is recorded in the log before
 * its database replaces ours, so the log may begin at an index (`logBegins`) that our database has
 * not reached. Returns the database's consistent index afterwards.
 */
function recoverDatabase(log: Log, backend: OpenedBackend, logBegins: number): number {
  const readConsistentIndex = (): number =>
    new ClusterRecords(backend.host.backend).consistentIndex();
  const consistentIndex = readConsistentIndex();
  const fields = { "consistent-index": consistentIndex, "snapshot-index": logBegins };
  if (logBegins <= consistentIndex) {
    log.info("Skipping snapshot backend", fields);
    return consistentIndex;
  }
  log.info("Recovering from snapshot backend", fields);
  try {
    backend.install(logBegins);
  } catch (error) {
    const why = errorText(error);
    throw new DamageError(
      "database",
      `failed to find database snapshot file (${why}): the log begins at ${logBegins}, ` +
        `the database ends at ${consistentIndex}`,
    );
  }
  requireKnownStorage(backend, log);
  return readConsistentIndex();
}

/**
 * Refuses a database with a newer storage version, because we would lose the fields that we do not
 * know (storage/schema, Validate).
 */
function requireKnownStorage(backend: OpenedBackend, log: Log): void {
  const version = new ClusterRecords(backend.host.backend).storageVersion();
  if (version === undefined || !isLessMinor(etcdVersion, version)) return;
  const isMajor = minorOf(version)?.major !== minorOf(etcdVersion)?.major;
  const error = isMajor
    ? "changing major storage version is not supported"
    : `version "${minorText(version)}" is not supported`;
  log.error("Failed to validate schema", { error });
  throw new Error(error);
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
