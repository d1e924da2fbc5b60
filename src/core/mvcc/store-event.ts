import type { Id64 } from "../../base/index.ts";

/** One change of one key. A revision's events come in sub-revision order. The watch hub only borrows them. */
export interface StoreEvent {
  readonly tombstone: boolean;
  /** A part of `kv`. */
  readonly key: Uint8Array;
  /** The KeyValue message of the event. A tombstone's has only the key and mod_revision. */
  readonly kv: Uint8Array;
  readonly mainRevision: number;
  readonly subRevision: number;
  /** A put that made the key. */
  readonly created: boolean;
  /** The revision of the record this one replaced; 0 when there is none or it is compacted. */
  readonly previousMain: number;
  readonly previousSub: number;
}

/**
 * A changed key that had or now has a lease. `attached` is the new lease, or zero for none. The
 * lessor knows the previous one.
 */
export interface LeaseChange {
  readonly key: Uint8Array;
  readonly attached: Id64;
}

/** The changes that a transaction made. Their bytes are borrowed until the next one begins. */
export interface Changes {
  /** The store's revision after the transaction. */
  readonly revision: number;
  readonly events: readonly StoreEvent[];
  readonly leaseChanges: readonly LeaseChange[];
}

const chunkBytes = 256 * 1024;
/**
 * Longer records are allocated separately, so that a retained event never pins much more memory
 * than it needs.
 */
const sharedBytesMax = chunkBytes / 4;

/** Allocates events from shared chunks. A full chunk is left to the garbage collector. */
export class EventMemory {
  buffer: Uint8Array = new Uint8Array(0);
  /** The offset of the latest allocation in `buffer`. */
  start = 0;
  #shared: Uint8Array = new Uint8Array(0);
  #used = 0;

  /** Reuses the current chunk from its start. All earlier allocations become invalid. */
  rewind(): void {
    this.#used = 0;
  }

  allocate(length: number): void {
    if (length > sharedBytesMax) {
      this.buffer = new Uint8Array(length);
      this.start = 0;
      return;
    }
    if (this.#used + length > this.#shared.length) {
      this.#shared = new Uint8Array(chunkBytes);
      this.#used = 0;
    }
    this.buffer = this.#shared;
    this.start = this.#used;
    this.#used += length;
  }
}

/** The fields of an event. A transaction reuses one such object for all its changes. */
export class EventFields {
  tombstone = false;
  mainRevision = 0;
  subRevision = 0;
  created = false;
  previousMain = 0;
  previousSub = 0;
  buffer: Uint8Array = new Uint8Array(0);
  start = 0;
  end = 0;
  keyStart = 0;
  keyEnd = 0;
}

/** An event of a transaction that just ended. Its views are made on demand. */
export class CommittedEvent implements StoreEvent {
  readonly tombstone: boolean;
  readonly mainRevision: number;
  readonly subRevision: number;
  readonly created: boolean;
  readonly previousMain: number;
  readonly previousSub: number;
  /** The event's bytes are buffer[start, end), its key's buffer[keyStart, keyEnd). */
  readonly buffer: Uint8Array;
  readonly start: number;
  readonly end: number;
  readonly keyStart: number;
  readonly keyEnd: number;
  #key: Uint8Array | undefined;

  constructor(fields: EventFields) {
    this.tombstone = fields.tombstone;
    this.mainRevision = fields.mainRevision;
    this.subRevision = fields.subRevision;
    this.created = fields.created;
    this.previousMain = fields.previousMain;
    this.previousSub = fields.previousSub;
    this.buffer = fields.buffer;
    this.start = fields.start;
    this.end = fields.end;
    this.keyStart = fields.keyStart;
    this.keyEnd = fields.keyEnd;
  }

  get key(): Uint8Array {
    this.#key ??= this.buffer.subarray(this.keyStart, this.keyEnd);
    return this.#key;
  }

  get kv(): Uint8Array {
    return this.buffer.subarray(this.start, this.end);
  }
}
