// Turns flag values into a checked Config, with etcd's defaults.
import { errorText, parseDuration } from "../../base/index.ts";
import { readFounding } from "./config-cluster.ts";
import { readAudit, readAuth, readBackup, readConsole, readTracing } from "./config-features.ts";
import { readAutopilot } from "./config-autopilot.ts";
import type { Config } from "./config.ts";
import { readLog } from "./config-log.ts";
import { readSecurity } from "./config-security.ts";
import { type FeatureGates, gatesText, parseFeatureGates } from "./feature-gates.ts";
import { flagTable } from "./flag-table.ts";
import { type FlagValues, refused, UsageError } from "./flags.ts";
import { withOldSettings } from "./old-names.ts";
import { type ListenUrl, parseUrls } from "./urls.ts";
import { refuseProxy, validate } from "./validate.ts";
import { historyRetentionMs, retention } from "./config-compaction.ts";

const quotaDefaultBytes = 2 * 1024 ** 3;
const progressNotifyMsMin = 100;
/** Peers send their link's heartbeats in time for this. */
const raftTimeoutMsMin = 5000;

/** Reads and checks; throws UsageError with exit code 1 and etcd's text. */
export function configFrom(given: FlagValues): Config {
  const { values, notes } = withOldSettings(given, refusalOf);
  return { ...checkedConfig(values), oldSettings: notes };
}

function refusalOf(values: FlagValues): string | undefined {
  try {
    checkedConfig(values);
    return undefined;
  } catch (error) {
    return errorText(error);
  }
}

function checkedConfig(values: FlagValues): Config {
  const gates = readGates(values);
  refuseProxy(values);
  try {
    const config = read(values, gates);
    validate(config, values);
    // etcd counts the timeout in whole heartbeats, so round it down.
    return { ...config, electionMs: config.electionMs - (config.electionMs % config.heartbeatMs) };
  } catch (error) {
    if (error instanceof UsageError || !(error instanceof Error)) throw error;
    throw new UsageError(error.message, 1);
  }
}

function readGates(values: FlagValues): FeatureGates {
  const gates = values.text.get("feature-gates") ?? "";
  try {
    return parseFeatureGates(gates);
  } catch (error) {
    const why = errorText(error);
    if (values.isFile) throw new UsageError(why, 1);
    throw refused(values, "feature-gates", gates, why);
  }
}

/** Returns the readers of each kind of flag. `zeroMs` stands in for a duration of zero. */
function readersOf(values: FlagValues) {
  const text = (name: string): string => values.text.get(name) ?? "";
  return {
    text,
    number: (name: string): number => Number(text(name)),
    duration: (name: string, zeroMs = 0): number => parseDuration(text(name)) || zeroMs,
    bool: (name: string): boolean => text(name) === "true",
    urls: (name: string): ListenUrl[] =>
      urlsOf(name, text(name) || flagTable.get(name)!.initial, values),
  };
}

/** Reads what etcd's help calls the member, its cluster and its security. */
function readMember(values: FlagValues) {
  const { text, number, duration, bool, urls } = readersOf(values);
  const advertisePeerUrls = urls("initial-advertise-peer-urls");
  const mode = text("auto-compaction-mode") as Config["autoCompactionMode"];
  const quota = number("quota-backend-bytes");
  return {
    name: text("name"),
    dataDirectory: text("data-dir") || `${text("name")}.etcd`,
    walDirectory: text("wal-dir"),
    listenPeerUrls: urls("listen-peer-urls"),
    ...readConsole(text),
    listenClientUrls: urls("listen-client-urls"),
    listenClientHttpUrls: urls("listen-client-http-urls"),
    listenMetricsUrls: urls("listen-metrics-urls"),
    ...readSecurity(text),
    ...readAuth(text),
    advertisePeerUrls,
    advertiseClientUrls: urls("advertise-client-urls"),
    ...readFounding(values, advertisePeerUrls),
    initialElectionTickAdvance: bool("initial-election-tick-advance"),
    forceNewCluster: bool("force-new-cluster"),
    raftReadTimeoutMs: Math.max(duration("raft-read-timeout"), raftTimeoutMsMin),
    raftWriteTimeoutMs: Math.max(duration("raft-write-timeout"), raftTimeoutMsMin),
    heartbeatMs: number("heartbeat-interval"),
    electionMs: number("election-timeout"),
    preVote: bool("pre-vote"),
    strictReconfigCheck: bool("strict-reconfig-check"),
    snapshotCount: number("snapshot-count") || 10_000,
    snapshotCatchUpEntries: number("snapshot-catchup-entries") || 5000,
    maxSnapshotFiles: number("max-snapshots"),
    maxWalFiles: number("max-wals"),
    quotaBackendBytes: quota === 0 ? quotaDefaultBytes : quota,
    bootstrapDefragMegabytes: number("bootstrap-defrag-threshold-megabytes"),
    backendBatchMs: duration("backend-batch-interval", 100),
    backendBatchLimit: number("backend-batch-limit") || 10_000,
    maxTxnOps: number("max-txn-ops"),
    maxRequestBytes: number("max-request-bytes"),
    maxConcurrentStreams: number("max-concurrent-streams"),
    keepaliveMinTimeMs: duration("grpc-keepalive-min-time"),
    keepaliveIntervalMs: duration("grpc-keepalive-interval"),
    keepaliveTimeoutMs: duration("grpc-keepalive-timeout"),
    socketReusePort: bool("socket-reuse-port"),
    socketReuseAddress: bool("socket-reuse-address"),
    autoCompactionMode: mode,
    autoCompactionRetention: retention(mode, text("auto-compaction-retention") || "0"),
  };
}

function read(values: FlagValues, gates: FeatureGates): Config {
  const { text, number, duration, bool } = readersOf(values);
  const progressMs = Math.max(0, duration("watch-progress-notify-interval")) || 600_000;
  const recoversSpace = bool("quorate-recover-space");
  const keepRevisions = number("quorate-recover-space-keep");
  return {
    ...readMember(values),
    checksInitially: gates.InitialCorruptCheck,
    corruptCheckMs: duration("corrupt-check-time"),
    compactHashCheckMs: gates.CompactHashCheck ? duration("compact-hash-check-time") : 0,
    compactionBatchLimit: Math.max(0, number("compaction-batch-limit")) || 1000,
    compactionSleepMs: duration("compaction-sleep-interval", 10),
    watchProgressNotifyMs: Math.max(progressMs, progressNotifyMsMin),
    warningApplyMs: duration("warning-apply-duration", 100),
    warningUnaryRequestMs: duration("warning-unary-request-duration", 300),
    maxLearners: number("max-learners"),
    gates,
    stopsOnDefrag: gates.StopGRPCServiceOnDefrag,
    leaseCheckpoint: gates.LeaseCheckpoint,
    leaseCheckpointPersist: gates.LeaseCheckpointPersist,
    prioritizesRevokes: gates.PriorityRequest,
    setsLocalAddress: gates.SetMemberLocalAddr,
    onlyLogged: {
      gates: gatesText(text("feature-gates")),
      compactHashCheckMs: duration("compact-hash-check-time"),
      downgradeCheckMs: duration("downgrade-check-time"),
    },
    unsafeNoFsync: bool("unsafe-no-fsync"),
    pageCacheBytes: number("quorate-page-cache-bytes"),
    requestMemoryBytes: number("quorate-request-memory-bytes"),
    limitsFile: text("quorate-limits-file"),
    heals: bool("quorate-heal"),
    holdsClusterVersion: bool("quorate-hold-cluster-version"),
    discardsV2Data: bool("quorate-discard-v2-data"),
    historyRetentionMs: historyRetentionMs(text("quorate-history-retention") || "0"),
    clearsNoSpaceAlarm: recoversSpace || bool("quorate-disarm-nospace"),
    spaceRecovery: recoversSpace ? { keepRevisions } : undefined,
    enablePprof: bool("enable-pprof"),
    memoryMlock: bool("memory-mlock"),
    tracing: readTracing(text),
    audit: readAudit(text),
    autopilot: readAutopilot(values),
    backup: readBackup(text),
    metrics: text("metrics") === "extensive" ? "extensive" : "basic",
    enableGrpcGateway: bool("enable-grpc-gateway"),
    cors: corsOf(text("cors"), values),
    hostWhitelist: [...new Set(text("host-whitelist").split(","))].toSorted(),
    ...readLog(text),
    settings: values.text,
    given: values.given,
    oldSettings: [],
  };
}

/** Origins, or "*" for all of them. */
const corsOf = (list: string, values: FlagValues): string[] =>
  list === "*" ? ["*"] : urlsOf("cors", list, values).map(({ text }) => text);

function urlsOf(name: string, list: string, values: FlagValues): ListenUrl[] {
  const { isFile } = values;
  if (list === "" && (isFile || name !== "cors")) return [];
  try {
    return parseUrls(list);
  } catch (error) {
    const why = errorText(error);
    if (isFile) throw new UsageError(`unexpected error setting up ${name}: ${why}`, 1);
    throw refused(values, name, list, why);
  }
}
