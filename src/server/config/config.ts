// The configuration of a member. read-config.ts fills it and validate.ts checks it.
import type { AuditOptions } from "../audit/index.ts";
import type { AutopilotSettings } from "../autopilot/index.ts";
import type { TracingOptions } from "../tracing/index.ts";
import type { DiscoveryConfig, DnsConfig } from "./config-discovery.ts";
import type { AuthConfig, ConsoleConfig } from "./config-features.ts";
import type { LogConfig } from "./config-log.ts";
import type { SecurityConfig } from "./config-security.ts";
import type { FeatureGates } from "./feature-gates.ts";
import type { OldSettingNote } from "./old-names.ts";
import type { ListenUrl } from "./urls.ts";

export interface Config extends ConsoleConfig, SecurityConfig, AuthConfig, LogConfig {
  readonly name: string;
  readonly dataDirectory: string;
  readonly walDirectory: string;
  readonly listenPeerUrls: readonly ListenUrl[];
  readonly listenClientUrls: readonly ListenUrl[];
  /** When there are any, HTTP is served here and no longer on `listenClientUrls`. */
  readonly listenClientHttpUrls: readonly ListenUrl[];
  readonly listenMetricsUrls: readonly ListenUrl[];
  readonly advertisePeerUrls: readonly ListenUrl[];
  readonly advertiseClientUrls: readonly ListenUrl[];
  /** name=URL pairs of the first members. */
  readonly initialCluster: string;
  readonly initialClusterState: "new" | "existing";
  /** The discovery token, if discovery is used. */
  readonly initialClusterToken: string;
  readonly discovery: DiscoveryConfig;
  readonly dns: DnsConfig;
  readonly initialElectionTickAdvance: boolean;
  readonly forceNewCluster: boolean;
  readonly raftReadTimeoutMs: number;
  readonly raftWriteTimeoutMs: number;
  readonly heartbeatMs: number;
  /** Always a multiple of `heartbeatMs`. */
  readonly electionMs: number;
  readonly preVote: boolean;
  readonly strictReconfigCheck: boolean;
  readonly snapshotCount: number;
  readonly snapshotCatchUpEntries: number;
  readonly maxSnapshotFiles: number;
  readonly maxWalFiles: number;
  /** The effective quota. A flag value of zero becomes 2 GiB, and a negative one disables it. */
  readonly quotaBackendBytes: number;
  /** Runs the corruption check at startup, unless the member is new. */
  readonly checksInitially: boolean;
  /** 0 disables the check. */
  readonly corruptCheckMs: number;
  readonly compactHashCheckMs: number;
  /** Defragments at startup if at least this many megabytes are free; 0 disables that. */
  readonly bootstrapDefragMegabytes: number;
  readonly backendBatchMs: number;
  readonly backendBatchLimit: number;
  readonly maxTxnOps: number;
  readonly maxRequestBytes: number;
  readonly maxConcurrentStreams: number;
  readonly keepaliveMinTimeMs: number;
  readonly keepaliveIntervalMs: number;
  readonly keepaliveTimeoutMs: number;
  readonly autoCompactionMode: "periodic" | "revision";
  /** Milliseconds in periodic mode, revisions in revision mode; 0 and less is off. */
  readonly autoCompactionRetention: number;
  readonly compactionBatchLimit: number;
  readonly compactionSleepMs: number;
  readonly watchProgressNotifyMs: number;
  readonly warningApplyMs: number;
  readonly warningUnaryRequestMs: number;
  readonly maxLearners: number;
  readonly gates: FeatureGates;
  /** The health service says NOT_SERVING while the database is defragmented. */
  readonly stopsOnDefrag: boolean;
  readonly leaseCheckpoint: boolean;
  readonly leaseCheckpointPersist: boolean;
  /** Lease revocations are still accepted when overload rejects other writes. */
  readonly prioritizesRevokes: boolean;
  /** Outgoing peer connections bind to the advertised address. */
  readonly setsLocalAddress: boolean;
  readonly unsafeNoFsync: boolean;
  /** Size of the database's page cache. */
  readonly pageCacheBytes: number;
  /** The memory budget for clients' calls. 0 derives it from the memory limit of the process. */
  readonly requestMemoryBytes: number;
  /** Limits for prefixes and users; empty for none. */
  readonly limitsFile: string;
  readonly heals: boolean;
  readonly autopilot?: AutopilotSettings | undefined;
  /** 0 is off. Any other value overrides `autoCompactionRetention`. */
  readonly historyRetentionMs: number;
  readonly clearsNoSpaceAlarm: boolean;
  /** Whether a cluster version of 3.5 or 3.6 stays until the operator confirms. */
  readonly holdsClusterVersion: boolean;
  /** Whether the v2 keys of etcd 3.5 or older may be given up. */
  readonly discardsV2Data: boolean;
  readonly spaceRecovery: { readonly keepRevisions: number } | undefined;
  readonly audit: AuditOptions | undefined;
  readonly socketReusePort: boolean;
  readonly socketReuseAddress: boolean;
  readonly enablePprof: boolean;
  readonly memoryMlock: boolean;
  readonly tracing: TracingOptions | undefined;
  /** Set by `quorate trial`, not by a flag. The member raises no alarm and gives its peers no hash. */
  readonly isObserver?: boolean;
  /** The backup flags by their short names; undefined when none is set. */
  readonly backup: Readonly<Record<string, string>> | undefined;
  readonly metrics: "basic" | "extensive";
  readonly enableGrpcGateway: boolean;
  readonly cors: readonly string[];
  readonly hostWhitelist: readonly string[];
  /** Values that are kept only to be logged. */
  readonly onlyLogged: {
    readonly gates: string;
    readonly compactHashCheckMs: number;
    readonly downgradeCheckMs: number;
  };
  /** Every flag's value, whether from the command line, a variable, a file or the default. */
  readonly settings: ReadonlyMap<string, string>;
  /** Flags given explicitly, for warnings. */
  readonly given: ReadonlySet<string>;
  /** What became of each setting that has a name of etcd 3.5 or 3.6. */
  readonly oldSettings: readonly OldSettingNote[];
  /** Set by the program `etcd`, for users of Bitnami's image. */
  readonly rootPasswordVariable?: { readonly name: string; readonly value: string };
}
