// A batch contains what happened in a cluster between two uploads. A change object is one or more batches.
//
//   batch:  length of the head (4)  length of the events (4)  head as JSON  events
//   event:  length (4)  time of arrival in ms (6)  mvccpb.Event
import type { KeyValueHash } from "../../core/mvcc/index.ts";
import type { AuthImage } from "./auth-image.ts";
import type { Point } from "./names.ts";

/** An idle cluster gets an empty batch this often, as evidence that the backup was still running. */
export const heartbeatMs = 60_000;

/**
 * Changes that a writer fetches within this time of its last contact with the cluster are treated
 * as having accurate timestamps.
 */
export const takeOverMs = 5000;

/**
 * Identifies the cluster that an object came from, and its state at that time. Every batch and
 * manifest has one. A snapshot's mark is a separate object, which is written after all its parts
 * and so also shows that the snapshot is complete.
 */
export interface Mark {
  /** In hex. */
  readonly clusterId: string;
  readonly term: number;
  readonly revision: number;
  /** An index that the cluster had committed. A stored mark may lack it. */
  readonly raftIndex?: number;
  /**
   * The version of the users and roles that the backup contains at this point (see
   * `authVersionOf`).
   */
  readonly authVersion: number;
  /**
   * In a batch, the revision up to which all user changes are recorded. A stored batch may
   * lack it.
   */
  readonly authKnownUntil?: number;
  /** See `usersDigestOf`. A stored mark may lack it. */
  readonly usersDigest?: string | undefined;
  /** The cluster's HashKV, for this revision or an earlier one. */
  readonly hash?: KeyValueHash | undefined;
}

/** The changes of leases that the writer saw at this revision and time. Ids are in hex. */
export interface LeaseChange extends Point {
  /** If present, all leases except these are gone. It is applied before `ttls`. */
  readonly only?: readonly string[];
  /** The granted TTL in seconds, or 0 for a lease that has expired or been revoked. */
  readonly ttls: Record<string, number>;
}

/**
 * A change to the users. It happened after revision `after`, and `image` is their state at this
 * revision and time.
 */
export interface AuthChange extends Point {
  readonly after: number;
  readonly image: AuthImage;
}

/**
 * A period in which the writer was lagging. Its revisions are the cluster's own, as probed by the
 * writer.
 */
export interface Lag {
  readonly from: Point;
  readonly untilMs: number;
  /** The cluster's revision at the end of the period, if a probe had returned by then. */
  readonly last?: number;
  /**
   * The wall clock jumped during a period in which the revision did not change, and these are the
   * period's times by the new reading. They may be wrong, so `last` is absent.
   */
  readonly isRedated?: boolean;
}

/** After the writer had stamped this revision, its wall clock showed `toMs` instead of `fromMs`. */
export interface ClockJump {
  readonly revision: number;
  readonly fromMs: number;
  readonly toMs: number;
}

export interface BatchHead extends Mark {
  readonly sequence: number;
  readonly timeMs: number;
  readonly leaseChanges?: readonly LeaseChange[];
  readonly authChanges?: readonly AuthChange[];
  /**
   * Set if the users changed to this version after `authKnownUntil`. A later batch will contain the
   * change.
   */
  readonly pendingAuthVersion?: number | undefined;
  /**
   * The periods in which the timestamps of changes are too late. If a stored batch lacks this
   * field, `pauseIn` infers them.
   */
  readonly lags?: readonly Lag[];
  /** A stored batch may lack this field although the clock jumped. */
  readonly clockJumps?: readonly ClockJump[] | undefined;
  /** The cluster's last compaction, if it is new. */
  readonly compacted?: number | undefined;
  /** Only read: a stored batch may have its leases and users in these two fields, without their own revision and time. */
  readonly leases?: Record<string, number>;
  readonly auth?: AuthImage;
}

export interface Batch {
  readonly head: BatchHead;
  /** Whole revisions, without a gap, up to `head.revision`. */
  readonly events: Buffer;
}

const eventHeadBytes = 10;
const chunkBytes = 64 * 1024;

/** Collects events into consecutive batches. */
export class BatchWriter {
  /** Size of the events since the last `close`. */
  bytes = 0;
  #pieces: Uint8Array[] = [];
  #chunk = Buffer.alloc(0);
  #used = 0;

  add(event: Uint8Array, timeMs: number): void {
    const bytes = eventHeadBytes + event.length;
    if (this.#used + bytes > this.#chunk.length) {
      this.#cut();
      this.#chunk = Buffer.allocUnsafe(Math.max(chunkBytes, bytes));
    }
    this.#chunk.writeUInt32BE(event.length, this.#used);
    this.#chunk.writeUIntBE(timeMs, this.#used + 4, 6);
    this.#chunk.set(event, this.#used + eventHeadBytes);
    this.#used += bytes;
    this.bytes += bytes;
  }

  /** Returns the encoded batch, and begins the next. */
  close(head: BatchHead): Uint8Array[] {
    this.#cut();
    const json = Buffer.from(JSON.stringify(head));
    const lengths = Buffer.alloc(8);
    lengths.writeUInt32BE(json.length, 0);
    lengths.writeUInt32BE(this.bytes, 4);
    this.bytes = 0;
    return [Buffer.concat([lengths, json]), ...this.#pieces.splice(0)];
  }

  #cut(): void {
    if (this.#used > 0) this.#pieces.push(this.#chunk.subarray(0, this.#used));
    this.#chunk = this.#chunk.subarray(this.#used);
    this.#used = 0;
  }
}

export function* batchesOf(content: Buffer): Generator<Batch, void> {
  for (let at = 0; at < content.length;) {
    const start = at + 8 + content.readUInt32BE(at);
    const end = start + content.readUInt32BE(at + 4);
    const head = JSON.parse(content.toString("utf8", at + 8, start)) as BatchHead;
    yield { head, events: content.subarray(start, end) };
    at = end;
  }
}

export function* eventsOf({ events }: Batch): Generator<{ event: Buffer; timeMs: number }, void> {
  for (let at = 0; at < events.length;) {
    const end = at + eventHeadBytes + events.readUInt32BE(at);
    yield {
      event: events.subarray(at + eventHeadBytes, end),
      timeMs: events.readUIntBE(at + 4, 6),
    };
    at = end;
  }
}
