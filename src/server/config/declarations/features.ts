// The flags that etcd's help lists as features, and as unsafe.
import { field, part, withoutEffect } from "./declare.ts";

export const featureFlags = {
  /**
   * How often the leader compares the hash of all keys with the other members. A difference raises
   * the alarm CORRUPT. 0 turns the check off.
   */
  corruptCheckMs: field(
    "corrupt-check-time",
    "duration",
    "0s",
    "Time between checks against peers.",
  ),
  /**
   * How often the leader compares the hashes of recent compactions. It needs the feature gate
   * `CompactHashCheck`.
   */
  compactHashCheckTimeMs: part(
    "compact-hash-check-time",
    "duration",
    "1m0s",
    "Time between compaction hash checks.",
  ),
  /**
   * How many revisions a compaction handles before it pauses. 0 means 1,000, and a limit of 1,000 or more
   * is doubled. While clients write, batches start smaller, and grow to keep up with the writes.
   */
  compactionBatchLimit: field(
    "compaction-batch-limit",
    "int",
    "0",
    "Revisions deleted in one batch; 0 is 1000.",
    (limit) => Math.max(0, limit) || 1000,
  ),
  /** How long a compaction pauses between its batches. 0 means 10 ms. */
  compactionSleepMs: field(
    "compaction-sleep-interval",
    "duration",
    "0s",
    "Pause between batches; 0 is 10ms.",
    (ms) => ms || 10,
  ),
  /**
   * How often an idle watch that asked for it is told the current revision. 0 means 10 minutes, and
   * the least is 100 ms.
   */
  watchProgressNotifyMs: field(
    "watch-progress-notify-interval",
    "duration",
    "0s",
    "Progress of idle watches; 0 is 10m.",
    (ms) => (ms > 0 ? Math.max(ms, 100) : 600_000),
  ),
  /** A request that takes longer to apply is logged as a warning. */
  warningApplyMs: field(
    "warning-apply-duration",
    "duration",
    "100ms",
    "Slower applies are logged.",
    (ms) => ms || 100,
  ),
  /**
   * Defragments the database at the start if that frees at least this many megabytes. 0 turns it
   * off.
   */
  bootstrapDefragMegabytes: field(
    "bootstrap-defrag-threshold-megabytes",
    "uint",
    "0",
    "Defragment at start.",
  ),
  /** How many learners the cluster may have at once. A learner gets all data and does not vote. */
  maxLearners: field("max-learners", "int", "1", "Learners in the cluster, at most."),
  /**
   * In etcd this sets how often the leader checks whether a downgrade has finished. Quorate only
   * logs the value.
   */
  downgradeCheckTimeMs: withoutEffect(
    part("downgrade-check-time", "duration", "5s", "Time between downgrade checks."),
  ),
  /**
   * How many log entries are kept in memory for slow followers, by default within 32 MiB. A follower that is
   * further behind catches up [from the log files](../cluster.md#a-member-that-was-away), or gets the whole
   * database. With a value below 5,000, it always gets the database.
   */
  snapshotCatchUpEntries: field(
    "snapshot-catchup-entries",
    "uint",
    "5000",
    "Entries kept for a slow follower.",
    (entries) => entries || 5000,
  ),
};

export const unsafeFlags = {
  /**
   * Removes all other members, and starts a cluster of this member alone on its data. Follow
   * [Recovery](../recovery.md), and remove the flag afterwards.
   */
  forceNewCluster: field(
    "force-new-cluster",
    "bool",
    "false",
    "Remove all other members from the cluster.",
  ),
  /** Never syncs files. A power cut then loses acknowledged writes, so use it only for tests. */
  unsafeNoFsync: field("unsafe-no-fsync", "bool", "false", "Do not sync: data will be lost."),
};
