// Starts a member. `startRun` has the order:
//
// 1. Listen for peers, and wait for a repair or for admission to a cluster (await-cluster.ts).
// 2. Lock the data directory, and open the database and the log (cluster.ts).
// 3. Build the member and its services, and start Raft.
// 4. Serve clients once the member has published itself to the cluster, which needs a quorum.
import { ClusterRecords } from "../../../core/apply/index.ts";
import { createHash } from "node:crypto";
import { join } from "node:path";
import type { ServerCall, Status } from "../../../io/grpc/index.ts";
import type { PeerDialer } from "../../../io/http/index.ts";
import { type DiskLock, type Host, type Log, StallMonitor } from "../../../io/host/index.ts";
import { nodeClock, nodeHost, threadCpuMs } from "../../../io/host/node/index.ts";
import { Snapshotter } from "../../../io/snap/index.ts";
import {
  type Digest,
  EtcdMember,
  defragmentNearQuota,
  recoverSpace,
  type MemberDeps,
  watchSpace,
} from "../../member/index.ts";
import { retainHistory, type RunningRetention } from "../features/history.ts";
import { recordSum, RevisionTimes } from "../../revision-times/index.ts";
import { monitorLeader, type Services } from "../../rpc/index.ts";
import { openCredentials, type TokenClock } from "../features/auth-token.ts";
import { awaitCluster } from "./await-cluster.ts";
import { makeDirectories } from "./data-directory.ts";
import { defragmentAtStart } from "./bootstrap-defrag.ts";
import { ClientDrain } from "../stop/client-drain.ts";
import { openClientPorts } from "../listen/client-ports.ts";
import { type BootDeps, bootMember, sha1, type TransportDeps, transportOf } from "./cluster.ts";
import type { MemberBackup } from "../../backup/index.ts";
import type { Config } from "../../config/index.ts";
import { type Failpoints, loadFailpoints, type MemberHold } from "../../debugging/index.ts";
import {
  listenContext,
  prepareClientListeners,
  listenForMetrics,
  type PeerListeners,
} from "../listen/listeners.ts";
import { ServerMetrics } from "../features/metrics.ts";
import type { MemberRun } from "./member-run.ts";
import { checkOldDirectory } from "./old-directory.ts";
import { type OpenedBackend, lockDataDirectory, openBackend } from "./open-backend.ts";
import { checkFounding, linkOfRun, refuseWhileInDoubt } from "./repair.ts";
import { warnOfOldMembers } from "../features/old-members.ts";
import { readRootLogin } from "./root-login.ts";
import { logClientTls } from "../listen/security.ts";
import { openMethods } from "../features/methods.ts";
import { type Serving, servingOf } from "../listen/serving.ts";
import { checkRestoredLog } from "./restored-log.ts";
import { logServing, logStarting } from "./start-log.ts";
import { stopMember } from "../stop/stop.ts";
import { etcdVersion } from "../version.ts";
import { type RunningServer, Supervisor } from "./supervisor.ts";

export interface StartOptions {
  /** Called when the member stops after a disk failure or a broken invariant. */
  readonly fail: (error: Error) => void;
  /** The member is no longer in its cluster. With the autopilot it waits instead. */
  readonly removed: () => void;
  /** Aborts a start that has not completed yet. The start then rejects with the signal's reason. */
  readonly signal?: AbortSignal | undefined;
  /** The log for the backup's messages. Default: the member's log. */
  readonly backupLog?: Log;
  /** The disk, clock and randomness. Default: Node's. */
  readonly host?: Host;
  /** The clock by which tokens expire. Default: the host's. */
  readonly tokenClock?: TokenClock;
  /** Wraps the dialer for calls to peers. */
  readonly dialer?: ((dialer: PeerDialer) => PeerDialer) | undefined;
  /** Runs before each client call. A returned status ends the call. */
  readonly intercept?: ((call: ServerCall) => Status | undefined) | undefined;
}

/** Starts a member and serves clients; resolves when it is ready. */
export async function startServer(
  config: Config,
  log: Log,
  options: StartOptions,
): Promise<Supervisor> {
  const { fail, signal, host = nodeHost } = options;
  logStarting(config, log, host.disk);
  const failpoints = await loadFailpoints(process.env, host.clock);
  const supervisor = new Supervisor({ config, log, host, fail }, (run) =>
    startRun(run, { config, log, ...options, ...failpoints }),
  );
  signal?.throwIfAborted();
  const abort = (): void => supervisor.kill();
  signal?.addEventListener("abort", abort);
  await supervisor.start().finally(() => signal?.removeEventListener("abort", abort));
  signal?.throwIfAborted();
  return supervisor;
}

type RunOptions = StartOptions & Failpoints & { readonly config: Config; readonly log: Log };

/**
 * Starts one run. Anything that is opened without going through `host` must be registered with
 * `run`, which closes it for a repair.
 */
async function startRun(run: MemberRun, options: RunOptions): Promise<RunningServer> {
  const { config, log, dialer, failpoint, hold, watchFailpoints } = options;
  const { host, healer, fail } = run;
  const rootLogin = readRootLogin(config, host.disk, log);
  const backup = await loadBackup(config, run, options.backupLog ?? log);
  let member: EtcdMember | undefined = undefined;
  let drain: ClientDrain | undefined = undefined;
  const listening = await listenContext(config, log);
  const admitted = await awaitCluster(run, listening, dialer, {
    member: () => member,
    drain: () => drain,
    backup,
  });
  const { peers, autopilot, admission, earlyProbes, removed = options.removed } = admitted;
  const { promise: ready, resolve: becomeReady } = Promise.withResolvers<Serving>();
  const ports = await openClientPorts(
    { config, run, member: () => member },
    prepareClientListeners(listening, ready, earlyProbes),
  );
  let flush = (): void => {};
  const metrics = new ServerMetrics(config, log, listening, healer, autopilot);
  const wake = (): void => member?.loop.wake();
  const files = await openFiles({ config, host, log, meter: metrics.disk, wake, fail, failpoint });
  const { backend, snapshotter, directoryLock } = files;
  rootLogin.remember();
  const login = run.closeOnAbort(openCredentials(config, options.tokenClock ?? host.clock, log));
  const link = linkOfRun(run, listening, dialer);
  const boot = { config, host, log, ...files, failpoint, walMeter: metrics.disk, healer };
  const forceNewCluster = autopilot?.forces ?? config.forceNewCluster;
  const booted = await bootMember({ ...boot, admission, forceNewCluster }, link.ask);
  await defragmentAtStart(backend, config.bootstrapDefragMegabytes, { ...host, log });
  await ports.onMembers(new ClusterRecords(backend.host.backend).members().length);
  const deps = { config, host, log, booted, backend, snapshotter, link, peers, metrics, run };
  const hooks = { ...login, endTurn: () => flush(), fail, failpoint, hold, removed };
  const times = openRevisionTimes(deps);
  member = makeServer({ ...deps, times, autopilot }, hooks);
  await checkFounding(healer, member, link);
  if (config.checksInitially && booted.members === undefined) await checkInitially(member, log);
  const extras = { sha256, watchFailpoints, timeline: times.timeline };
  const { served, closeMethods, ...forClients } = await openMethods(deps, member, extras);
  const intercept = refuseWhileInDoubt(healer, options.intercept);
  const serving = servingOf({ config, log, member, metrics, intercept, served, ...forClients });
  run.closeOnAbort(serving.grpc);
  flush = () => serving.grpc.flush();
  logServing(config, log, member);
  const serve = (): void => rootLogin.enable(member, () => becomeReady(serving));
  member.unreadyReason = "the member is starting";
  autopilot?.run(member, booted);
  const serveIfMember = (): void => (autopilot ? autopilot.awaitStanding(serve) : serve());
  healer.start(member, booted, { ask: link.ask, fail, ready: serveIfMember });
  const history = retainHistory({ ...deps, member, timeline: times.timeline });
  const background = startBackground(config, log, member, { served, metrics, history });
  run.onAbort(background.stop, () => clearInterval(background.alive));
  logClientTls(log, listening.security);
  const probes = run.closeOnAbort(await listenForMetrics(listening, serving.metricsHttp));
  await ready;
  // After --force-new-cluster, record that our history has diverged before any client can write.
  autopilot?.ready();
  const clients = await ports.open();
  drain = new ClientDrain({ member, served, grpc: serving.grpc, clients, ...forClients });
  member.unreadyReason = undefined;
  clients.logReady();
  login.expectLogins(() => member!.auth);
  warnOfOldMembers(member, link.ask);
  backup?.start(member, served.methods, metrics.registry);
  const running = { member, admitted, background, drain, backup, times, closeMethods };
  const parts = { ...running, opened: [peers, probes, login, times, history], directoryLock };
  return { member, stop: (how) => stopMember(listening, parts, how) };
}

interface FileDeps
  extends Pick<ServerDeps, "config" | "host" | "log">, Pick<Hooks, "fail" | "failpoint"> {
  readonly meter: ServerMetrics["disk"];
  readonly wake: () => void;
}

type Files = Pick<BootDeps, "backend" | "snapshotter" | "correction"> & {
  readonly directoryLock: DiskLock;
};

async function openFiles(deps: FileDeps): Promise<Files> {
  const { config, host, log, meter, wake, fail, failpoint } = deps;
  makeDirectories(config.dataDirectory, host.disk, log);
  const directoryLock = await lockDataDirectory(config.dataDirectory, host.disk, log);
  // The autopilot has checked this, before it could set the database aside.
  if (config.autopilot === undefined) checkRestoredLog(config, host.disk);
  const correction = await checkOldDirectory(config, host.disk, log);
  const directory = join(config.dataDirectory, "member", "snap");
  const hooks = { meter, wake, onFailure: fail, failpoint };
  const snapshotter = new Snapshotter({ ...host, log, directory, failpoint, meter });
  const backend = await openBackend(join(directory, "db"), { ...deps, snapshotter }, hooks);
  snapshotter.removeTemporary();
  return { backend, snapshotter, correction, directoryLock };
}

/** The backup's code is loaded only if a flag enables it. */
async function loadBackup(
  { backup, dataDirectory }: Config,
  run: MemberRun,
  log: Log,
): Promise<MemberBackup | undefined> {
  if (backup === undefined) return undefined;
  const { memberBackup } = await import("../../backup/index.ts");
  const text = (name: string): string => backup[name]!;
  return run.closeOnAbort(
    memberBackup({ text, environment: process.env, host: run.host, log, dataDirectory }),
  );
}

/** The feature gate InitialCorruptCheck. Throws if a peer holds other data (embed/etcd.go StartEtcd). */
async function checkInitially(member: EtcdMember, log: Log): Promise<void> {
  const error = await new Promise<Error | undefined>((done) => {
    member.duties.corruption.initialCheck(done);
  });
  if (error === undefined) return;
  log.error("checkInitialHashKV failed", { error });
  throw error;
}

/** Opens the member's record of when its revisions were made. */
const openRevisionTimes = ({
  config,
  host,
  log,
  booted,
  backend,
}: Omit<ServerDeps, "times">): RevisionTimes =>
  new RevisionTimes({
    path: join(config.dataDirectory, "member", "db.times"),
    clusterId: booted.clusterId,
    electionMs: config.electionMs,
    recordSum: (revision) => recordSum(backend.host.backend, revision),
    backend: () => backend.host.backend,
    termAt: (index) => booted.storage.term(index),
    clock: host.clock,
    disk: host.disk,
    log,
  });

const sha256 = (): Digest => createHash("sha256");

/** Starts the tasks that run as long as the member serves. */
function startBackground(
  config: Config,
  log: Log,
  member: EtcdMember,
  {
    served,
    metrics,
    history,
  }: { served: Services; metrics: ServerMetrics; history: RunningRetention },
): { alive: NodeJS.Timeout; stop: () => void } {
  const stalls = new StallMonitor(nodeClock, log, threadCpuMs);
  const { heartbeatMs } = member.options;
  const stopSampling = member.loop.ticker.every(heartbeatMs, () => stalls.sample(heartbeatMs));
  metrics.feedStalls(stalls);
  const stopLeaderMonitor = monitorLeader(member, served);
  const stopSpaceWatch = config.clearsNoSpaceAlarm ? watchSpace(member) : () => {};
  const stopSpaceRecovery = manageSpace(member, config);
  return {
    // The clock's timers do not keep a process alive; a member that is running does.
    alive: setInterval(() => {}, 2 ** 30),
    stop: () => {
      stopLeaderMonitor();
      stopSpaceWatch();
      history.stop();
      stopSpaceRecovery?.();
      stopSampling();
    },
  };
}

function manageSpace(member: EtcdMember, config: Config): (() => void) | undefined {
  const { spaceRecovery, historyRetentionMs } = config;
  if (spaceRecovery !== undefined) return recoverSpace(member, spaceRecovery.keepRevisions);
  return historyRetentionMs > 0 ? defragmentNearQuota(member) : undefined;
}

interface ServerDeps extends TransportDeps {
  readonly backend: OpenedBackend;
  readonly peers: PeerListeners;
  readonly times: RevisionTimes;
  readonly run: MemberRun;
}

type Hooks = Pick<MemberDeps, "credentials" | "endTurn" | "fail" | "failpoint" | "removed"> & {
  readonly hold: MemberHold | undefined;
};

function makeServer(deps: ServerDeps, hooks: Hooks): EtcdMember {
  const { config, host, log, booted, backend, snapshotter, link, peers, times, run } = deps;
  const connect = transportOf(deps);
  const member: EtcdMember = new EtcdMember({
    options: {
      ...config,
      clientUrls: config.advertiseClientUrls.map((url) => url.text),
      autoCompaction: {
        mode: config.autoCompactionMode,
        // Our retention overrides etcd's, which stays in the settings for a rollback.
        retention: config.historyRetentionMs > 0 ? 0 : config.autoCompactionRetention,
      },
      serverVersion: etcdVersion,
    },
    booted,
    databaseFile: backend,
    verifies: process.env["QUORATE_VERIFY"] === "true",
    snapshotter,
    authors: config.recordsAuthors
      ? { disk: host.disk, path: join(config.dataDirectory, "member", "db.authors") }
      : undefined,
    clock: hooks.hold === undefined ? host.clock : run.fence.clock(hooks.hold),
    random: host.random,
    log,
    sha1,
    ask: link.ask,
    connect: (port) => {
      const transport = connect(port);
      run.onAbort(() => transport.stop());
      peers.serve((request, response) => transport.handle(request, response));
      return transport;
    },
    send: () => {},
    ...hooks,
    onMessage: (message) => times.onMessage(message),
    endTurn: () => {
      times.turned(member.store.currentRevision, member.loop);
      hooks.endTurn();
    },
  });
  run.onAbort(() => member.loop.stop());
  return member;
}
