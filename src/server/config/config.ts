// The configuration of a member. Most fields come from the declarations of flags. Those below are
// derived from several flags, or need more parsing; read-config.ts fills them, and validate.ts checks all.
import type { AuditOptions } from "../extensions/audit/index.ts";
import type { AutopilotSettings } from "../extensions/autopilot/index.ts";
import type { TracingOptions } from "../tracing/index.ts";
import type { DiscoveryConfig, DnsConfig } from "./config-discovery.ts";
import type { ConsoleConfig } from "./config-features.ts";
import type { LogConfig } from "./config-log.ts";
import type { SecurityConfig } from "./config-security.ts";
import type { FeatureGates } from "./feature-gates.ts";
import type { FlagFields } from "./flag-table.ts";
import type { OldSettingNote } from "./old-names.ts";
import type { ListenUrl } from "./urls.ts";

export interface Config extends FlagFields, ConsoleConfig, SecurityConfig, LogConfig {
  readonly dataDirectory: string;
  readonly listenPeerUrls: readonly ListenUrl[];
  readonly listenClientUrls: readonly ListenUrl[];
  /** When there are any, HTTP is served here and no longer on `listenClientUrls`. */
  readonly listenClientHttpUrls: readonly ListenUrl[];
  readonly listenMetricsUrls: readonly ListenUrl[];
  readonly advertisePeerUrls: readonly ListenUrl[];
  readonly advertiseClientUrls: readonly ListenUrl[];
  /** name=URL pairs of the first members. */
  readonly initialCluster: string;
  /** The discovery token, if discovery is used. */
  readonly initialClusterToken: string;
  readonly discovery: DiscoveryConfig;
  readonly dns: DnsConfig;
  /** Runs the corruption check at startup, unless the member is new. */
  readonly checksInitially: boolean;
  readonly compactHashCheckMs: number;
  /** Milliseconds in periodic mode, revisions in revision mode; 0 and less is off. */
  readonly autoCompactionRetention: number;
  readonly gates: FeatureGates;
  /** The health service says NOT_SERVING while the database is defragmented. */
  readonly stopsOnDefrag: boolean;
  readonly leaseCheckpoint: boolean;
  readonly leaseCheckpointPersist: boolean;
  /** Lease revocations are still accepted when overload rejects other writes. */
  readonly prioritizesRevokes: boolean;
  /** Outgoing peer connections bind to the advertised address. */
  readonly setsLocalAddress: boolean;
  readonly autopilot?: AutopilotSettings | undefined;
  /** 0 is off. Any other value overrides `autoCompactionRetention`. */
  readonly historyRetentionMs: number;
  readonly clearsNoSpaceAlarm: boolean;
  readonly spaceRecovery: { readonly keepRevisions: number } | undefined;
  readonly audit: AuditOptions | undefined;
  readonly tracing: TracingOptions | undefined;
  /** Set by `quorate trial`, not by a flag. The member raises no alarm and gives its peers no hash. */
  readonly isObserver?: boolean;
  /** The backup flags by their short names; undefined when none is set. */
  readonly backup: Readonly<Record<string, string>> | undefined;
  readonly cors: readonly string[];
  /** Refuses every request from a page that `cors` does not list. Only `quorate serve` sets it. */
  readonly refusesOrigins?: boolean;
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
  /** How each setting with a name from etcd 3.5 or 3.6 was handled. */
  readonly oldSettings: readonly OldSettingNote[];
  /** Set by the program `etcd`, for users of Bitnami's image. */
  readonly rootPasswordVariable?: { readonly name: string; readonly value: string };
}
