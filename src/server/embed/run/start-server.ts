// Runs a member with the real disk, sockets and clock. server/start/start.ts has the order of the steps.
import { join } from "node:path";
import { errorText } from "../../../base/index.ts";
import type { ServerCall, Status } from "../../../io/grpc/index.ts";
import type { PeerDialer } from "../../../io/http/index.ts";
import {
  finished,
  type Host,
  type Log,
  StallMonitor,
  StarvationMonitor,
} from "../../../io/host/index.ts";
import { nodeClock, nodeHost, threadCpuMs, threadWaitMs } from "../../../io/host/node/index.ts";
import { defragmentNearQuota, recoverSpace, watchSpace } from "../../extensions/space/index.ts";
import type { EtcdMember } from "../../member/index.ts";
import { retainHistory, type RunningRetention } from "../features/history.ts";
import { monitorLeader, type Services } from "../../rpc/index.ts";
import { openingFiles, starting } from "../../start/index.ts";
import { openCredentials, type TokenClock } from "../features/auth-token.ts";
import { awaitCluster } from "../admission/await-cluster.ts";
import { ClientDrain } from "../stop/client-drain.ts";
import { openClientPorts } from "../listen/client-ports.ts";
import type { MemberBackup } from "../../extensions/backup/index.ts";
import type { SignOn } from "../../extensions/sign-on/index.ts";
import { type Config, UsageError } from "../../config/index.ts";
import { type Failpoints, loadFailpoints } from "../../debugging/index.ts";
import { listenContext, prepareClientListeners, listenForMetrics } from "../listen/listeners.ts";
import { ServerMetrics } from "../features/metrics.ts";
import type { MemberRun } from "./member-run.ts";
import { linkOfRun } from "../admission/repair.ts";
import { warnOfOldMembers } from "../features/old-members.ts";
import { readRootLogin } from "../features/root-login.ts";
import { logClientTls } from "../listen/security.ts";
import type { Serving } from "../listen/serving.ts";
import { serverPorts } from "./server-ports.ts";
import { startDepsOf } from "./server-deps.ts";
import { logStarting } from "./log-lines.ts";
import { stopsOf } from "../stop/stop.ts";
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
  const { config, log, dialer, failpoint } = options;
  const { host, healer } = run;
  const rootLogin = readRootLogin(config, host.disk, log);
  const backup = await loadBackup(config, run, options.backupLog ?? log);
  const signOn = await loadSignOn(run, options);
  let built: EtcdMember | undefined = undefined;
  let drain: ClientDrain | undefined = undefined;
  // A member that is not ready yet has no clients to send away.
  let leave = run.fail;
  const listening = await listenContext(config, log);
  const admitted = await awaitCluster(run, listening, dialer, {
    member: () => built,
    drain: () => drain,
    backup,
  });
  const { peers, autopilot, earlyProbes } = admitted;
  const { promise: ready, resolve: becomeReady } = Promise.withResolvers<Serving>();
  const ports = await openClientPorts(
    { config, run, member: () => built },
    prepareClientListeners(listening, ready, earlyProbes),
  );
  const metrics = new ServerMetrics(config, log, listening, healer, autopilot);
  const startDeps = { ...startDepsOf(run, config, log), failpoint, meter: metrics.disk };
  const files = await finished(host.clock, openingFiles(startDeps));
  rootLogin.remember();
  const login = run.closeOnAbort(openCredentials(config, options.tokenClock ?? host.clock, log));
  const link = linkOfRun(run, listening, dialer);
  const deps = { ...startDeps, ...files, ...admitted, config, link, metrics, run, healer };
  const memberPorts = serverPorts({
    ...options,
    ...deps,
    clientPorts: ports,
    credentials: { ...login.credentials, providerTokens: signOn?.tokens },
    signOn,
    built: (member) => (built = member),
    leave: (reason) => leave(reason),
    ready: ({ member, serving }) => rootLogin.enable(member, () => becomeReady(serving)),
  });
  const started = await finished(host.clock, starting(deps, memberPorts));
  const { member, booted, times, serving } = started;
  const { served, closeMethods, ...forClients } = started.methods;
  const history = retainHistory({ ...deps, member, booted, timeline: times.timeline });
  const background = startBackground(config, log, member, { served, metrics, history });
  run.onAbort(background.stop, () => clearInterval(background.alive));
  logClientTls(log, listening.security);
  const probes = run.closeOnAbort(await listenForMetrics(listening, serving.metricsHttp));
  await ready;
  // After --force-new-cluster, record that our history has diverged before any client can write.
  autopilot?.ready();
  const clients = await ports.open();
  const { thread } = background;
  drain = new ClientDrain({ member, served, grpc: serving.grpc, clients, thread, ...forClients });
  member.unreadyReason = undefined;
  clients.logReady();
  login.expectLogins(() => member.auth);
  warnOfOldMembers(member, link.ask);
  backup?.start(member, served.methods, metrics.registry);
  const running = { member, admitted, background, drain, backup, times, closeMethods };
  const parts = {
    ...running,
    opened: [peers, probes, login, times, history, ...(signOn ? [signOn] : [])],
    ...files,
  };
  const stops = stopsOf(listening, parts, run.fail);
  leave = stops.leave;
  return { member, stop: stops.stop };
}

/** The backup's code is loaded only if a flag enables it. */
async function loadBackup(
  { backup, dataDirectory }: Config,
  run: MemberRun,
  log: Log,
): Promise<MemberBackup | undefined> {
  if (backup === undefined) return undefined;
  const { memberBackup } = await import("../../extensions/backup/index.ts");
  const text = (name: string): string => backup[name]!;
  return run.closeOnAbort(
    memberBackup({ text, environment: process.env, host: run.host, log, dataDirectory }),
  );
}

/** The code for single sign-on is loaded only if its flag names a file. */
async function loadSignOn(run: MemberRun, options: RunOptions): Promise<SignOn | undefined> {
  const { config, log, tokenClock = run.host.clock } = options;
  const path = config.authProvidersFile;
  if (path === "") return undefined;
  const signOn = await import("../../extensions/sign-on/index.ts");
  const keysPath = join(config.dataDirectory, "member", "provider-keys.json");
  const wallMs = (): number => tokenClock.wallMs();
  const deps = { ...run.host, settings: run.outside.settings, log, wallMs, path, keysPath };
  try {
    return run.closeOnAbort(new signOn.SignOn(deps));
  } catch (error) {
    throw new UsageError(`--quorate-auth-providers ${path}: ${errorText(error)}`, 1);
  }
}

const starvationPeriodMs = 5000;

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
): { alive: NodeJS.Timeout; thread: StarvationMonitor; stop: () => void } {
  const stalls = new StallMonitor(nodeClock, log, threadCpuMs);
  const { heartbeatMs } = member.options;
  const stopSampling = member.loop.ticker.every(heartbeatMs, () => stalls.sample(heartbeatMs));
  metrics.feedStalls(stalls);
  const thread = new StarvationMonitor(() => ({ cpuMs: threadCpuMs(), waitMs: threadWaitMs() }));
  const stopThreadSampling = member.loop.ticker.every(starvationPeriodMs, () => thread.sample());
  const stopLeaderMonitor = monitorLeader(member, served);
  const stopSpaceWatch = watchSpace(member, {
    clearsQuota: config.clearsNoSpaceAlarm,
    disk: nodeHost.disk,
    markerPath: join(config.dataDirectory, "member", "disk-full"),
  });
  const stopSpaceRecovery = manageSpace(member, config);
  return {
    // The clock's timers do not keep a process alive; a member that is running does.
    alive: setInterval(() => {}, 2 ** 30),
    thread,
    stop: () => {
      stopLeaderMonitor();
      stopSpaceWatch();
      history.stop();
      stopSpaceRecovery?.();
      stopSampling();
      stopThreadSampling();
    },
  };
}

function manageSpace(member: EtcdMember, config: Config): (() => void) | undefined {
  const { spaceRecovery, historyRetentionMs } = config;
  if (spaceRecovery !== undefined) return recoverSpace(member, spaceRecovery.keepRevisions);
  return historyRetentionMs > 0 ? defragmentNearQuota(member) : undefined;
}
