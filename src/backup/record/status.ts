// How a backup is doing, and its metrics.

export class BackupStatus {
  isActive = false;
  /** Every write acknowledged before this time can be restored; 0 before the first success. */
  safeUntilMs = 0;
  /** The newest revision that can be restored. */
  revision = 0;
  snapshotMs = 0;
  snapshotDueMs = 0;
  uploadedBytes = 0;
  failures = 0;
  gaps = 0;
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
    "How often the backup could not continue from its last change.",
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
