// Durations of snapshot work, for the metrics.

/** Receives durations, in seconds. */
export interface SnapMeter {
  encodedSnap(seconds: number): void;
  syncedSnap(seconds: number): void;
  savedSnap(seconds: number): void;
  /** A database of another member: its sync, and all of it from the first byte. */
  syncedDatabase(seconds: number): void;
  savedDatabase(seconds: number): void;
}
