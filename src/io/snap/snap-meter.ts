// Durations of snapshot work, for the metrics.

/** Receives durations, in seconds. */
export interface SnapMeter {
  encodedSnap(seconds: number): void;
  syncedSnap(seconds: number): void;
  savedSnap(seconds: number): void;
  /** Records the time of a received database's sync, and of its whole transfer. */
  syncedDatabase(seconds: number): void;
  savedDatabase(seconds: number): void;
}
