// The metrics of the log, the database and the snapshot files, and the meters that those modules are given.
import { exponentialBounds, Histogram } from "../../base/index.ts";
import type { Clock } from "../../io/host/index.ts";
import type { MetricsRegistry } from "./registry.ts";

const diskBounds = exponentialBounds(0.001, 2, 14);
const databaseBounds = exponentialBounds(0.1, 2, 10);

/** These are created before the member, because its log is opened first. */
export class DiskMeters {
  readonly walFsyncSeconds = new Histogram(diskBounds);
  readonly walWriteSeconds = new Histogram(diskBounds);
  walWriteBytes = 0;
  readonly commitSeconds = new Histogram(diskBounds);
  readonly defragSeconds = new Histogram(exponentialBounds(0.1, 2, 13));
  defragsInFlight = 0;
  readonly snapEncodeSeconds = new Histogram(diskBounds);
  readonly snapSyncSeconds = new Histogram(diskBounds);
  readonly snapSaveSeconds = new Histogram(diskBounds);
  readonly databaseSyncSeconds = new Histogram(diskBounds);
  readonly databaseSaveSeconds = new Histogram(databaseBounds);
  readonly #clock: Clock;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** io/wal's meter. */
  wrote(bytes: number, seconds: number): void {
    this.walWriteBytes += bytes;
    this.walWriteSeconds.observe(seconds);
  }

  synced(seconds: number): void {
    this.walFsyncSeconds.observe(seconds);
  }

  /** io/backend's meter. */
  nowMs(): number {
    return this.#clock.nowMs();
  }

  committed(seconds: number): void {
    this.commitSeconds.observe(seconds);
  }

  defragmenting(): void {
    this.defragsInFlight++;
  }

  defragmented(seconds: number): void {
    this.defragsInFlight--;
    this.defragSeconds.observe(seconds);
  }

  /** io/snap's meter. */
  encodedSnap(seconds: number): void {
    this.snapEncodeSeconds.observe(seconds);
  }

  syncedSnap(seconds: number): void {
    this.snapSyncSeconds.observe(seconds);
  }

  savedSnap(seconds: number): void {
    this.snapSaveSeconds.observe(seconds);
  }

  syncedDatabase(seconds: number): void {
    this.databaseSyncSeconds.observe(seconds);
  }

  savedDatabase(seconds: number): void {
    this.databaseSaveSeconds.observe(seconds);
  }

  feed(registry: MetricsRegistry): void {
    const snap: Readonly<Record<string, Histogram>> = {
      etcd_debugging_snap_save_marshalling_duration_seconds: this.snapEncodeSeconds,
      etcd_debugging_snap_save_total_duration_seconds: this.snapSaveSeconds,
      etcd_snap_fsync_duration_seconds: this.snapSyncSeconds,
      etcd_snap_db_fsync_duration_seconds: this.databaseSyncSeconds,
      etcd_snap_db_save_total_duration_seconds: this.databaseSaveSeconds,
    };
    for (const [name, histogram] of Object.entries(snap)) registry.feedValue(name, () => histogram);
    registry.feedValue("etcd_disk_wal_fsync_duration_seconds", () => this.walFsyncSeconds);
    registry.feedValue("etcd_disk_wal_write_duration_seconds", () => this.walWriteSeconds);
    registry.feedValue("etcd_disk_wal_write_bytes_total", () => this.walWriteBytes);
    registry.feedValue("etcd_disk_backend_commit_duration_seconds", () => this.commitSeconds);
    registry.feedValue("etcd_disk_backend_defrag_duration_seconds", () => this.defragSeconds);
    registry.feedValue("etcd_disk_defrag_inflight", () => this.defragsInFlight);
  }
}
