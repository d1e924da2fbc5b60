// Applies batches to the database of a snapshot. Records are appended byte for byte as the cluster
// stored them, so revisions, versions and HashKV all match the cluster's.
//
// Leases need more care than keys. A watch does not report them, so the writer polls for them, and
// a key can appear in the backup before its lease does. Such a lease is created with a guessed TTL,
// which is corrected if one of the next batches has the real one.
import { assert, type Id64, id64FromHex, zeroId } from "../../base/index.ts";
import { ClusterRecords, leaseKey } from "../../core/apply/index.ts";
import type { Backend, KeyValueHash } from "../../core/mvcc/index.ts";
import { encodeLease, makeLease } from "../../core/proto/index.ts";
import { type Batch, type BatchHead, eventsOf, type LeaseChange } from "../archive/batch.ts";
import { changeOf } from "../archive/change.ts";
import { DamagedObjectError } from "../archive/envelope.ts";
import type { Point } from "../archive/names.ts";
import { AuthReplay } from "./auth-replay.ts";

/**
 * The TTL given to a lease that was gone before the writer could read its TTL. Its keys must still
 * expire.
 */
const unknownTtlSeconds = 60;
/** A TTL is recorded shortly after the lease's first key, so this many later batches are searched. */
const lookAheadBatches = 32;

export class Replay {
  revision: number;
  timeMs: number;
  changes = 0;
  /** The cluster's last compaction before the moment; 0 when none was recorded. */
  compacted = 0;
  /** The last HashKV that was recorded. */
  hash: KeyValueHash | undefined;
  readonly auth: AuthReplay;
  readonly #backend: Backend;
  readonly #snapshot: Point;
  readonly #target: Point;
  /** The leases of the keys that were put since the last change of leases. */
  readonly #usedLeases = new Set<Id64>();
  /** The leases that were created with `unknownTtlSeconds`, and whose real TTL is still wanted. */
  readonly #guessedLeases = new Set<Id64>();
  /** The sub-revision of the next record: its position among the changes of its revision. */
  #sub = 0;
  /** The number of batches read so far that end after the moment. */
  #batchesPast = 0;

  /** The target's time only selects among the lease and user changes within the target's revision. */
  constructor(backend: Backend, snapshot: Point, target: Point) {
    assert(
      snapshot.revision <= target.revision,
      "a restore begins at or before its revision",
      snapshot.revision,
      target.revision,
    );
    this.#backend = backend;
    this.#snapshot = snapshot;
    this.#target = target;
    this.revision = snapshot.revision;
    this.timeMs = snapshot.timeMs;
    this.auth = new AuthReplay(backend, snapshot, target);
  }

  /** Whether a batch has gone beyond the moment. */
  get isPast(): boolean {
    return this.#batchesPast > 0;
  }

  /** Whether further batches would change nothing. */
  get isDone(): boolean {
    const batchesMax = this.#guessedLeases.size === 0 ? 0 : lookAheadBatches;
    return this.#batchesPast > batchesMax && this.auth.isDone;
  }

  apply(batch: Batch): void {
    const { head } = batch;
    this.auth.read(head);
    if (head.revision < this.#snapshot.revision) return;
    const leaseChanges = head.leaseChanges ?? [{ ...head, ttls: head.leases ?? {} }];
    let next = 0;
    for (const { event, timeMs } of eventsOf(batch)) {
      const { revision, lease, isDeletion, record } = changeOf(event);
      if (revision <= this.#snapshot.revision) continue;
      if (revision > this.#target.revision) break;
      while (next < leaseChanges.length && leaseChanges[next]!.revision < revision)
        this.#applyLeases(leaseChanges[next++]!);
      if (revision !== this.revision) {
        if (revision !== this.revision + 1)
          throw new DamagedObjectError(`the backup is missing revision ${this.revision + 1}`);
        this.revision = revision;
        this.timeMs = timeMs;
        this.#sub = 0;
      }
      this.#backend.records.append(revision, this.#sub++, isDeletion, record, 0, record.length);
      this.changes++;
      if (lease !== zeroId) this.#usedLeases.add(lease);
    }
    if (this.revision < Math.min(head.revision, this.#target.revision))
      throw new DamagedObjectError(`the backup is missing revision ${this.revision + 1}`);
    for (const change of leaseChanges.slice(next)) this.#applyLeases(change);
    this.#ensureLeases();
    if (this.#isWithin(head)) this.#applyHead(head);
    else this.#batchesPast++;
  }

  /** Whether a point is at or before the moment to restore. */
  #isWithin({ revision, timeMs }: Point): boolean {
    const target = this.#target;
    return revision < target.revision || (revision === target.revision && timeMs <= target.timeMs);
  }

  #applyHead({ compacted, hash, timeMs }: BatchHead): void {
    this.compacted = compacted ?? this.compacted;
    if (hash !== undefined && hash.revision > this.#snapshot.revision) this.hash = hash;
    this.timeMs = timeMs;
  }

  #applyLeases(change: LeaseChange): void {
    if (change.revision < this.#snapshot.revision) return;
    this.#ensureLeases();
    const isWithin = this.#isWithin(change);
    if (isWithin && change.only !== undefined) {
      const alive = new Set(change.only.map((hex) => id64FromHex(hex)));
      for (const { id } of new ClusterRecords(this.#backend).leases())
        if (!alive.has(id)) this.#deleteLease(id);
    }
    for (const [hex, ttl] of Object.entries(change.ttls)) {
      const id = id64FromHex(hex);
      const wasGuessed = this.#guessedLeases.delete(id);
      if (ttl > 0 && (isWithin || wasGuessed)) this.#putLease(id, ttl);
      else if (isWithin) this.#deleteLease(id);
    }
  }

  /**
   * Creates any lease that a key refers to, with a guessed TTL if the real one has not been read
   * yet.
   */
  #ensureLeases(): void {
    for (const id of this.#usedLeases) {
      if (this.#backend.get("lease", leaseKey(id)) !== undefined) continue;
      this.#putLease(id, unknownTtlSeconds);
      this.#guessedLeases.add(id);
    }
    this.#usedLeases.clear();
  }

  #putLease(ID: Id64, TTL: number): void {
    this.#backend.put("lease", leaseKey(ID), encodeLease(makeLease({ ID, TTL })));
  }

  #deleteLease(id: Id64): void {
    this.#guessedLeases.delete(id);
    this.#backend.delete("lease", leaseKey(id));
  }
}
