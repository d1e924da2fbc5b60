// The flags that only Quorate has. Those of backups are in backup/flags.
import { field, part } from "./declare.ts";

export const ownFlags = {
  /**
   * The address of the [console](../configuration.md#web-console), on loopback unless it is shared. `etcd` serves it
   * only with this flag. `quorate serve` serves it unless the value is `off`.
   */
  console: part("quorate-console", "string", "", "Address of the web console, or off."),
  /** The `https` URL at which a team opens the [shared console](../shared-console.md). */
  consolePublicUrl: part(
    "quorate-console-public-url",
    "string",
    "",
    "Share the console at this https URL.",
  ),
  /** The certificate that the shared console shows to browsers. It is read again every minute. */
  consoleHttpsCert: part(
    "quorate-console-https-cert",
    "string",
    "",
    "HTTPS certificate of the shared console.",
  ),
  /** The private key for `--quorate-console-https-cert`. */
  consoleHttpsKey: part(
    "quorate-console-https-key",
    "string",
    "",
    "Private key for the HTTPS certificate.",
  ),
  /**
   * Comma-separated addresses or subnets of the proxies in front of the shared console. Requests
   * from other addresses are then refused.
   */
  consoleTrustedProxy: part(
    "quorate-console-trusted-proxy",
    "string",
    "",
    "Proxies in front of the console.",
  ),
  /** The certificate that the shared console shows to members. It must have no common name. */
  consoleCert: part(
    "quorate-console-cert",
    "string",
    "",
    "Console's client certificate, without a common name.",
  ),
  /** The private key for `--quorate-console-cert`. */
  consoleKey: part("quorate-console-key", "string", "", "Private key for the client certificate."),
  /** The CA that the shared console uses to verify members. Defaults to `--trusted-ca-file`. */
  consoleCacert: part(
    "quorate-console-cacert",
    "string",
    "",
    "CA that the console uses to verify members.",
  ),
  /**
   * The maximum size of the member's cache of database pages. Pages that do not fit, or that have
   * not been used for a few seconds, are read from the file.
   */
  pageCacheBytes: field(
    "quorate-page-cache-bytes",
    "uint",
    "67108864",
    "Maximum size of the database page cache.",
  ),
  /**
   * The [memory budget](../capacity.md#the-memory-budget) for client requests. 0 means a quarter of
   * the memory limit, from 64 to 320 MiB.
   */
  requestMemoryBytes: field(
    "quorate-request-memory-bytes",
    "uint",
    "0",
    "Memory for client requests; 0 is automatic.",
  ),
  /**
   * A YAML file of [limits for prefixes and users](../capacity.md#limits-for-prefixes-and-users). A
   * change needs no restart.
   */
  limitsFile: field(
    "quorate-limits-file",
    "string",
    "",
    "YAML file of limits for prefixes and users.",
  ),
  /**
   * A YAML file of the [OpenID providers](providers.md) whose tokens the member accepts. A change
   * needs no restart.
   */
  authProvidersFile: field(
    "quorate-auth-providers",
    "string",
    "",
    "YAML file of OpenID providers whose tokens are accepted.",
  ),
  /**
   * A member with damaged files [repairs itself](../recovery.md#self-healing) from its peers. With `false` it
   * reports the damage and exits.
   */
  heals: field("quorate-heal", "bool", "true", "Repair damaged files from the other members."),
  /**
   * The members add, promote and remove each other until they match `--initial-cluster`. That flag
   * must then list all desired members. See [Autopilot](../cluster.md#autopilot).
   */
  autopilot: part(
    "quorate-autopilot",
    "bool",
    "false",
    "Manage the membership to match --initial-cluster.",
  ),
  /**
   * How many of the listed members vote under the autopilot. The others are spares. 0 means that
   * all vote.
   */
  autopilotVoters: part(
    "quorate-autopilot-voters",
    "uint",
    "0",
    "Number of voters (0 for all); the rest are spares.",
  ),
  /** How long a voter may be silent before the autopilot replaces it with a spare. */
  autopilotDeadAfterMs: part(
    "quorate-autopilot-dead-after",
    "duration",
    "30s",
    "Replace a voter that is unreachable for this long.",
  ),
  /**
   * Declares that a member has moved away from one of these peer URLs, although it was seen running at
   * both addresses. See [Declare a move](../cluster.md#declare-a-move).
   */
  autopilotMovedFrom: part(
    "quorate-autopilot-moved-from",
    "urls",
    "",
    "Old peer URLs of a member that is taken for a copy, but has moved.",
  ),
  /** The member joins the cluster even if the other members no longer list it. */
  autopilotRejoin: part(
    "quorate-autopilot-rejoin",
    "bool",
    "false",
    "Join even if the other members no longer list this one.",
  ),
  /**
   * After SIGTERM, how long a member keeps running while the quorum needs it or its removal is due.
   * 0 stops at once. See [Under Kubernetes](../internals/autopilot.md#under-kubernetes).
   */
  autopilotStopTimeoutMs: part(
    "quorate-autopilot-stop-timeout",
    "duration",
    "0s",
    "After SIGTERM, how long to keep running while the quorum needs this member.",
  ),
  /**
   * Permanently discards the v2 keys of etcd 3.5 or older. Without it, a member refuses a data
   * directory or a leader's snapshot that contains v2 keys, and exits on a v2 write.
   */
  discardsV2Data: field(
    "quorate-discard-v2-data",
    "bool",
    "false",
    "Discard the v2 keys of etcd 3.5 or older.",
  ),
  /**
   * How long the members [keep history](../history.md#keep-30-days-of-history) for undo, such as
   * `720h`. It overrides `--auto-compaction-retention`. History is compacted earlier if the quota
   * or the memory fills up. `0` turns it off.
   */
  historyRetention: part(
    "quorate-history-retention",
    "string",
    "0",
    "Keep history this long, such as 720h; 0 is off.",
  ),
  /**
   * While auth is on, records [who made each change](../history.md#who-changed-it), and tells users
   * who may read the key. With `false`, the member records and reports no names.
   */
  recordsAuthors: field(
    "quorate-record-authors",
    "bool",
    "true",
    "Record which user made each change.",
  ),
  /**
   * Keeps a cluster version of 3.5 or 3.6, so that every member can return to that etcd. The version
   * rises when no member has the flag, or with `quorate migrate confirm`. After that the flag does nothing.
   */
  holdsClusterVersion: field(
    "quorate-hold-cluster-version",
    "bool",
    "false",
    "Hold the cluster version, for rollback to etcd 3.5 or 3.6.",
  ),
  /**
   * With two or three voters, a write through a follower takes
   * [one round trip instead of two](../capacity.md#write-through-a-follower-in-one-round-trip), if that follower and the
   * leader have the flag. The leader can then lag its followers. Keep the flag when you use
   * `--force-new-cluster`, which can otherwise drop writes that a follower has acknowledged.
   */
  commitsEarly: field(
    "quorate-early-commit",
    "bool",
    "false",
    "Let a follower commit what it and the leader have synced.",
  ),
  /** The member disarms the NOSPACE alarm by itself when there is space again. */
  disarmNospace: part(
    "quorate-disarm-nospace",
    "bool",
    "false",
    "Disarm NOSPACE when there is room again.",
  ),
  /**
   * The member defragments by itself, and compacts history to clear the NOSPACE alarm. See
   * [Space](../capacity.md).
   */
  recoverSpace: part(
    "quorate-recover-space",
    "bool",
    "false",
    "Defragment automatically, and compact when NOSPACE is raised.",
  ),
  /** How many of the newest revisions `--quorate-recover-space` never compacts. */
  recoverSpaceKeep: part(
    "quorate-recover-space-keep",
    "uint",
    "0",
    "Number of revisions that --quorate-recover-space keeps.",
  ),
  /**
   * A file with the password of the user `root`. The member [enables
   * auth](../security.md#auth-from-the-first-start) before it serves its first client.
   */
  rootPasswordFile: field(
    "quorate-root-password-file",
    "string",
    "",
    "Enable auth, with root's password from this file.",
  ),
  /**
   * The file of the [audit log](../history.md#audit-log), which records who changed what. Empty turns it off.
   */
  auditLog: part(
    "quorate-audit-log",
    "string",
    "",
    "Audit log file, which records who changed what.",
  ),
  /** The size in MiB at which the audit log is rotated. */
  auditLogMaxsize: part(
    "quorate-audit-log-maxsize",
    "uint",
    "100",
    "Size in MiB at which the audit log is rotated.",
  ),
  /** How many rotated files of the audit log are kept. */
  auditLogMaxbackup: part(
    "quorate-audit-log-maxbackup",
    "uint",
    "10",
    "Number of rotated audit log files to keep.",
  ),
};
