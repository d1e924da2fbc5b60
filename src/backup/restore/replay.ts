// Applies batches to the database of a snapshot. Records are appended byte for byte as the cluster
// stored them, so revisions, versions and HashKV are the cluster's.
import { type Id64, id64FromHex, zeroId } from "../../base/index.ts";
import { leaseKey } from "../../core/apply/index.ts";
import type { Backend, KeyValueHash } from "../../core/mvcc/index.ts";
import { encodeLease, makeLease } from "../../core/proto/index.ts";
import { writeAuth } from "../archive/auth-image.ts";
import { type Batch, type BatchHead, eventsOf } from "../archive/batch.ts";
import { changeOf } from "../archive/change.ts";
import { DamageError } from "../archive/envelope.ts";
import type { Point } from "../archive/names.ts";
import type { Moment } from "./plan.ts";

/** For a lease that ended before the backup could ask for its TTL. Its keys must still expire. */
const unknownTtlSeconds = 60;
/** A TTL is recorded shortly after the lease's first key. So many batches past the moment are searched. */
const lookAheadBatches = 32;

export class Replay {
  revision: number;
  timeMs: number;
  changes = 0;
  /** The cluster's last compaction before the moment; 0 when none was recorded. */
  compacted = 0;
  /** The last HashKV that was recorded. */
  hash: KeyValueHash | undefined;
  readonly #backend: Backend;
  readonly #snapshot: Point;
  readonly #limit: Point;
  readonly #guessedLeases = new Set<Id64>();
  #sub = 0;
  #batchesPast = 0;

  constructor(backend: Backend, snapshot: Point, at: Moment) {
    this.#backend = backend;
    this.#snapshot = snapshot;
    this.#limit = { revision: at.revision ?? Infinity, timeMs: at.timeMs ?? Infinity };
    this.revision = snapshot.revision;
    this.timeMs = snapshot.timeMs;
  }

  /** Whether further batches would change nothing. */
  get isDone(): boolean {
    return this.#batchesPast > (this.#guessedLeases.size === 0 ? 0 : lookAheadBatches);
  }

  apply(batch: Batch): void {
    const { head } = batch;
    if (head.revision < this.#snapshot.revision) return;
    const used = new Set<Id64>();
    const isWhole =
      this.#batchesPast === 0 &&
      this.#applyEvents(batch, used) &&
      head.timeMs <= this.#limit.timeMs;
    for (const id of used) this.#ensureLease(id);
    for (const [hex, ttl] of Object.entries(head.leases)) {
      const id = id64FromHex(hex);
      const wasGuessed = this.#guessedLeases.delete(id);
      if (ttl > 0 && (isWhole || wasGuessed)) this.#putLease(id, ttl);
      else if (isWhole) this.#backend.delete("lease", leaseKey(id));
    }
    if (isWhole) this.#applyFacts(head);
    else this.#batchesPast++;
  }

  /** Returns false when the batch goes beyond the moment. Adds the leases of its keys to `used`. */
  #applyEvents(batch: Batch, used: Set<Id64>): boolean {
    for (const { event, timeMs } of eventsOf(batch)) {
      const { revision, lease, isDeletion, record } = changeOf(event);
      if (revision <= this.#snapshot.revision) continue;
      if (revision !== this.revision) {
        if (revision > this.#limit.revision || timeMs > this.#limit.timeMs) return false;
        if (revision !== this.revision + 1)
          throw new DamageError(`the backup lacks revision ${this.revision + 1}`);
        this.revision = revision;
        this.timeMs = timeMs;
        this.#sub = 0;
      }
      this.#backend.records.append(revision, this.#sub++, isDeletion, record, 0, record.length);
      this.changes++;
      if (lease !== zeroId) used.add(lease);
    }
    return true;
  }

  #applyFacts({ auth, compacted, hash, timeMs }: BatchHead): void {
    if (auth !== undefined) writeAuth(this.#backend, auth);
    this.compacted = compacted ?? this.compacted;
    this.hash = hash ?? this.hash;
    this.timeMs = Math.max(this.timeMs, timeMs);
  }

  #ensureLease(id: Id64): void {
    if (this.#backend.get("lease", leaseKey(id)) !== undefined) return;
    this.#putLease(id, unknownTtlSeconds);
    this.#guessedLeases.add(id);
  }

  #putLease(ID: Id64, TTL: number): void {
    this.#backend.put("lease", leaseKey(ID), encodeLease(makeLease({ ID, TTL })));
  }
}
