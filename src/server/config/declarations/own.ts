// The flags that only Quorate has. Those of backups are in backup/flags.
import { field, part } from "./declare.ts";

export const ownFlags = {
  /**
   * The address of the [console](../console.md), on loopback unless it is shared. `etcd` serves it
   * only with this flag. `quorate serve` offers it unless the value is `off`.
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
    "The shared console's certificate.",
  ),
  /** The key of `--quorate-console-https-cert`. */
  consoleHttpsKey: part("quorate-console-https-key", "string", "", "The key of that certificate."),
  /**
   * The addresses or subnets of the proxies in front of the shared console, with commas. Nobody
   * else may then connect.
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
    "The console's nameless client certificate.",
  ),
  /** The key of `--quorate-console-cert`. */
  consoleKey: part("quorate-console-key", "string", "", "The key of that client certificate."),
  /** The CA by which the shared console checks members. The default is `--trusted-ca-file`. */
  consoleCacert: part(
    "quorate-console-cacert",
    "string",
    "",
    "The CA by which the console checks members.",
  ),
  /**
   * The most of the database that is cached in the member's own memory. Other pages, and those that
   * were not used for some seconds, are read from the file.
   */
  pageCacheBytes: field(
    "quorate-page-cache-bytes",
    "uint",
    "67108864",
    "Database pages kept in memory.",
  ),
  /**
   * The [memory budget](../overload.md#the-memory-budget) for clients' calls. 0 means a quarter of
   * the memory limit, from 64 to 320 MiB.
   */
  requestMemoryBytes: field(
    "quorate-request-memory-bytes",
    "uint",
    "0",
    "Memory for clients' calls; 0 is automatic.",
  ),
  /**
   * A YAML file of [limits for prefixes and users](../overload.md#limits-for-prefixes-and-users). A
   * change needs no restart.
   */
  limitsFile: field(
    "quorate-limits-file",
    "string",
    "",
    "YAML file of limits for prefixes and users.",
  ),
  /**
   * A member with damaged files [repairs itself](../healing.md) from its peers. With `false` it
   * exits and names the damage.
   */
  heals: field("quorate-heal", "bool", "true", "Repair damaged files from the other members."),
  /**
   * The members add, promote and remove each other until they equal `--initial-cluster`. That flag
   * must then list every member that there should be. See [Autopilot](../autopilot.md).
   */
  autopilot: part(
    "quorate-autopilot",
    "bool",
    "false",
    "Keep the members equal to --initial-cluster.",
  ),
  /**
   * How many of the listed members vote under the autopilot. The others are spares. 0 means that
   * all vote.
   */
  autopilotVoters: part(
    "quorate-autopilot-voters",
    "uint",
    "0",
    "Members that vote; others are spares. 0 is all.",
  ),
  /** How long a voter may be silent before the autopilot replaces it with a spare. */
  autopilotDeadAfterMs: part(
    "quorate-autopilot-dead-after",
    "duration",
    "30s",
    "Replace a voter after this much silence.",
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
   * Gives up the v2 keys of etcd 3.5 or older, for good. Without it, a member refuses a data
   * directory or a leader's snapshot that holds some, and exits at a v2 write.
   */
  discardsV2Data: field(
    "quorate-discard-v2-data",
    "bool",
    "false",
    "Give up the v2 keys of etcd 3.5 or older.",
  ),
  /**
   * How long the members [keep history](../history.md#keep-30-days-of-history) for undo, such as
   * `720h`. It overrides `--auto-compaction-retention`. History goes earlier if the quota or the
   * memory fills up. `0` turns it off.
   */
  historyRetention: part(
    "quorate-history-retention",
    "string",
    "0",
    "Keep history this long, such as 720h; 0 is off.",
  ),
  /**
   * Keeps a cluster version of 3.5 or 3.6, so that every member can return to that etcd. It lasts
   * while one member has the flag, or until `quorate migrate confirm`. After that the flag does
   * nothing.
   */
  holdsClusterVersion: field(
    "quorate-hold-cluster-version",
    "bool",
    "false",
    "Keep the way back to etcd 3.5 or 3.6 open.",
  ),
  /** The member disarms the alarm NOSPACE by itself when there is space again. */
  disarmNospace: part(
    "quorate-disarm-nospace",
    "bool",
    "false",
    "Disarm NOSPACE when there is room again.",
  ),
  /**
   * The member defragments by itself, and compacts history to end the alarm NOSPACE. See
   * [Space](../space.md).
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
    "Newest revisions that --quorate-recover-space keeps.",
  ),
  /**
   * A file with the password of the user `root`. The member [enables
   * auth](../security.md#auth-from-the-first-start) before it serves its first client.
   */
  rootPasswordFile: field(
    "quorate-root-password-file",
    "string",
    "",
    "Enable auth with this password for root.",
  ),
  /**
   * The file of the [audit log](../audit.md), which records who changed what. Empty turns it off.
   */
  auditLog: part("quorate-audit-log", "string", "", "File that records who changed what."),
  /** The size in MiB at which the audit log is rotated. */
  auditLogMaxsize: part(
    "quorate-audit-log-maxsize",
    "uint",
    "100",
    "MiB at which that file is rotated.",
  ),
  /** How many rotated files of the audit log are kept. */
  auditLogMaxbackup: part(
    "quorate-audit-log-maxbackup",
    "uint",
    "10",
    "Rotated audit files to keep.",
  ),
};
