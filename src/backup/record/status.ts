// The status of a running backup, and the metrics that expose it.
import type { Log, LogFields } from "../../io/host/index.ts";
import type { DataLoss } from "../archive/data-loss.ts";

export class BackupStatus {
  isActive = false;
  /** Every write acknowledged before this time can be restored. 0 if nothing can be restored. */
  safeUntilMs = 0;
  /** The newest revision that can be restored. */
  revision = 0;
  snapshotMs = 0;
  snapshotDueMs = 0;
  uploadedBytes = 0;
  failures = 0;
  gaps = 0;
  /** When a writer last found a gap, or 0 if none has. It is persisted in the manifest. */
  lastGapMs = 0;
  intervalMs = 0;
  /** How many timelines hold writes that the cluster has lost, without an acknowledgement. */
  dataLosses = 0;
  /** True from when a writer finds a loss until the records of that loss are stored. */
  hasUnrecordedLoss = false;
  /** The losses that were found during a wait for space. The next run stores their markers first. */
  pendingMarkers: readonly DataLoss[] = [];
  /** How many timelines of other clusters are being written in the same folder. */
  otherClusters = 0;
}

interface Reporter {
  readonly status: BackupStatus;
  readonly log: Log;
}

export function reportFailure({ status, log }: Reporter, error: unknown): void {
  status.failures++;
  log.warn("backup failed and will try again", { error });
}

export function reportGap(
  { status, log, host }: Reporter & { host: { clock: { wallMs(): number } } },
  cause: string,
  fields: LogFields,
): void {
  status.gaps++;
  status.lastGapMs = host.clock.wallMs();
  log.warn(`backup has a gap: ${cause}`, fields);
}

type Kind = "gauge" | "counter";

const metrics: readonly [
  name: string,
  kind: Kind,
  help: string,
  read: (status: BackupStatus) => number,
][] = [
  [
    "active",
    "gauge",
    "Whether this process writes the backup.",
    ({ isActive }) => Number(isActive),
  ],
  [
    "last_success_timestamp_seconds",
    "gauge",
    "Every write before this time can be restored.",
    ({ safeUntilMs }) => safeUntilMs / 1000,
  ],
  ["revision", "gauge", "The newest revision that can be restored.", ({ revision }) => revision],
  [
    "last_snapshot_timestamp_seconds",
    "gauge",
    "When the newest snapshot was taken.",
    ({ snapshotMs }) => snapshotMs / 1000,
  ],
  [
    "next_snapshot_timestamp_seconds",
    "gauge",
    "When the next snapshot is due.",
    ({ snapshotDueMs }) => snapshotDueMs / 1000,
  ],
  [
    "snapshot_due_timestamp_seconds",
    "gauge",
    "When the next scheduled snapshot is due; 0 in a process that does not write the backup.",
    ({ isActive, snapshotDueMs }) => (isActive ? snapshotDueMs / 1000 : 0),
  ],
  [
    "last_gap_timestamp_seconds",
    "gauge",
    "When a writer last found that a part of the history cannot be restored; 0 for never.",
    ({ lastGapMs }) => lastGapMs / 1000,
  ],
  [
    "data_loss",
    "gauge",
    "How many timelines hold writes that the cluster has lost, until `quorate backup acknowledge`.",
    ({ isActive, dataLosses }) => (isActive ? dataLosses : 0),
  ],
  [
    "other_clusters",
    "gauge",
    "How many other clusters back up into the same folder.",
    ({ isActive, otherClusters }) => (isActive ? otherClusters : 0),
  ],
  [
    "interval_seconds",
    "gauge",
    "How often changes are uploaded.",
    ({ intervalMs }) => intervalMs / 1000,
  ],
  [
    "uploaded_bytes_total",
    "counter",
    "Bytes written to the store.",
    ({ uploadedBytes }) => uploadedBytes,
  ],
  [
    "failures_total",
    "counter",
    "Failed attempts to read or store something.",
    ({ failures }) => failures,
  ],
  [
    "gaps_total",
    "counter",
    "How often this process found that a part of the history cannot be restored.",
    ({ gaps }) => gaps,
  ],
];

/** The part of server/metrics' registry that is needed here. */
interface Registry {
  add(families: { name: string; kind: Kind; help: string; labels: []; bounds: [] }[]): void;
  feedValue(name: string, read: () => number): void;
}

export function addBackupMetrics(registry: Registry, status: BackupStatus): void {
  for (const [suffix, kind, help, read] of metrics) {
    const name = `quorate_backup_${suffix}`;
    registry.add([{ name, kind, help, labels: [], bounds: [] }]);
    registry.feedValue(name, () => read(status));
  }
}
