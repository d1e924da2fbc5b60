// The options of a running backup, which all its tasks share.
import type { Wire } from "../../client/wire/index.ts";
import type { Backend, KeyValueHash } from "../../core/mvcc/index.ts";
import type { FileImage } from "../../io/backend/index.ts";
import type { Host, Log } from "../../io/host/index.ts";
import type { Archive } from "../archive/archive.ts";
import type { MemberIds } from "../archive/manifest.ts";
import type { Scratch } from "../scratch.ts";
import type { Schedule } from "./schedule.ts";
import type { RetentionSetting } from "./shared-retention.ts";
import type { SnapshotChecks } from "./snapshot-checks.ts";
import type { Source } from "./source.ts";
import type { BackupStatus } from "./status.ts";

export interface Policy {
  readonly schedule: Schedule;
  readonly retention: RetentionSetting;
  readonly intervalMs: number;
}

export const defaultSizes = {
  /** A snapshot is uploaded in parts of this size. */
  partBytes: 8 << 20,
  /** A batch that reaches this size is uploaded immediately. The watch pauses during the upload. */
  batchBytesMax: 8 << 20,
  /** Small change objects are merged into one when there are this many. */
  mergedBatchesMax: 256,
  /** How long the small objects are kept after they have been merged. */
  replacedMs: 60_000,
  /**
   * An extra snapshot is taken after this many bytes of changes, which bounds the work of a
   * restore. If the last snapshot is larger than this, its size is the limit.
   */
  replayBytesMax: 1 << 30,
};

/** The member in which the backup runs. Its users and its database are read directly, without an RPC. */
export interface LocalMember {
  backend(): Backend;
  revision(): number;
  authVersion(): number;
  memberIds(): MemberIds;
  /** Returns a consistent image of the database as of one commit. */
  copy(): Promise<FileImage>;
  /**
   * Computes HashKV in steps, so that writes are not delayed. Rejects with the errors of that call,
   * or when `signal` aborts.
   */
  hash(revision: number, signal: AbortSignal): Promise<KeyValueHash>;
}

export interface BackupOptions {
  readonly host: Host;
  readonly log: Log;
  readonly archive: Archive;
  readonly status: BackupStatus;
  /** Names this writer in `quorate backup list`. */
  readonly writer: string;
  /** The path of the scratch folder, to which a number is appended to make it unique. */
  readonly scratchStem: string;
  /** Returns a new connection to the cluster; the backup closes it. */
  readonly connect: () => Wire;
  /** Timeout of one short call to the cluster. */
  readonly timeoutMs: number;
  readonly local?: LocalMember;
  /** Inside a member: how long bulk work pauses after each slice, so that clients go first. */
  readonly pauseMs?: () => number;
  /** Default: `defaultSizes`. Tests use smaller sizes. */
  readonly sizes?: typeof defaultSizes;
}

/** The options, with a connection to one member. */
export interface Context extends BackupOptions {
  readonly source: Source;
  readonly scratch: Scratch;
  /** It outlasts the connection, so that a new session need not read a snapshot again. */
  readonly checks: SnapshotChecks;
  /** Aborts when the session ends. */
  readonly signal?: AbortSignal;
  readonly sizes: typeof defaultSizes;
}
