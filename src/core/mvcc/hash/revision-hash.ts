import {
  type Budget,
  bytesFromLatin1,
  crc32c,
  crc32cCombine,
  type Job,
} from "../../../base/index.ts";
import type { Backend, RecordCursor, ScanPosition } from "../backend.ts";
import { firstPosition, scanning } from "../cold-reads.ts";
import { neverCompacted } from "../key.ts";
import type { TreeIndex } from "../tree/index.ts";
import {
  bytesPerUnit,
  type RecordSums,
  sumAdjacent,
  summedBytes,
  sumRecord,
  type SumVisitor,
} from "./record-sums.ts";

/** A hash of the key space, and the revisions that it covers. */
export interface KeyValueHash {
  readonly hash: number;
  /** The compacted revision the hash was made with; -1 when there was none. */
  readonly compactRevision: number;
  readonly revision: number;
}

const bucketName = bytesFromLatin1("key");
export const sumsPerUnit = 4;
/**
 * The skipped revisions are spread over this many Sets, because one Set holds at most 2^24 entries.
 */
const skippedSets = 16;

/**
 * Computes HashKV in slices: the CRC-32C of all records up to a revision (storage/mvcc/hash.go).
 * Later compactions must wait until it is done.
 *
 * Members get the same hash regardless of how many compacted records they have deleted so far,
 * because the hash skips the records that etcd's index would have dropped. Those are exactly the
 * records in our garbage queues, so no key has to be looked up.
 */
export class RevisionHash {
  readonly #backend: Backend;
  readonly #index: TreeIndex;
  readonly #compactRevision: number;
  readonly #revision: number;
  /** If the compaction keeps no revision, etcd's hash skips only tombstones. */
  readonly #keepsNothing: boolean;
  readonly #skipped = Array.from({ length: skippedSets }, () => new Set<number | string>());
  #crc = crc32c(0, bucketName);
  /** The cache that receives the CRC of each record that is read, until it is full. */
  #sums: RecordSums | undefined;

  /** Only a compaction passes `sums`. A client's HashKV reads every record. */
  constructor(
    backend: Backend,
    index: TreeIndex,
    about: { compactRevision: number; revision: number; keepsNothing: boolean },
    sums?: RecordSums,
  ) {
    this.#backend = backend;
    this.#index = index;
    this.#compactRevision = about.compactRevision;
    this.#revision = about.revision;
    this.#keepsNothing = about.keepsNothing;
    this.#sums = sums;
  }

  *computing(budget: Budget): Job<KeyValueHash> {
    if (this.#compactRevision !== neverCompacted) yield* this.#collectSkipped(budget);
    const sums = this.#sums;
    if (sums !== undefined) yield* this.#combine(sums, budget);
    const from = sums === undefined ? firstPosition : sums.end;
    // No record is kept between steps, so the cursor need not copy. It keeps its buffer for reading ahead.
    const cursor = this.#backend.records.borrowingCursor();
    yield* scanning(this.#backend, from, budget, (next) => this.#hash(cursor, next, budget));
    return { hash: this.#crc, compactRevision: this.#compactRevision, revision: this.#revision };
  }

  /** Gathers the superseded records that etcd's index would not keep. */
  *#collectSkipped(budget: Budget): Job {
    const { superseded, keys } = this.#index;
    // If no key is kept, etcd's hash skips nothing. Records awaiting deletion count as deleted.
    const upTo = this.#keepsNothing ? this.#compactRevision : this.#revision;
    for (let collected = 0; ; yield* budget.pause()) {
      // An earlier compaction may have deleted records since the last step.
      let at = Math.max(0, collected - superseded.droppedCount);
      for (; budget.left > 0; budget.left--) {
        if (at >= superseded.size || superseded.mainAt(at) > upTo) return;
        const node = superseded.refAt(at++);
        const [main, sub] = [keys.main(node), keys.sub(node)];
        if (main <= this.#compactRevision) this.#skippedOf(main, sub).add(revisionKeyOf(main, sub));
      }
      collected = superseded.droppedCount + at;
    }
  }

  /** Adds the records whose sums are known, without reading them. */
  *#combine(sums: RecordSums, budget: Budget): Job {
    const add: SumVisitor = (main, sub, tombstone, crc, length) => {
      if (!this.#isSkipped(main, sub, tombstone)) this.#crc = crc32cCombine(this.#crc, crc, length);
    };
    while (!sums.visit(Math.ceil(budget.left * sumsPerUnit), add)) yield* budget.pause();
  }

  /**
   * Hashes records up to the revision. While `#sums` has space, it continues past the revision to
   * cache the CRCs of later records.
   */
  #hash(cursor: RecordCursor, from: ScanPosition, budget: Budget): ScanPosition | undefined {
    let more = cursor.seekFrom(from.main, from.sub);
    for (; more && budget.left > 0; more = cursor.next()) {
      if (this.#sums?.isFull === true) {
        this.#sums.end = { main: cursor.main, sub: cursor.sub };
        this.#sums = undefined;
      }
      if (cursor.main > this.#revision && this.#sums === undefined) return undefined;
      // No record after the compacted revision is skipped.
      if (this.#sums === undefined && cursor.main > this.#compactRevision) {
        this.#crc = sumAdjacent(this.#crc, cursor, this.#revision, budget);
        continue;
      }
      budget.left -= 1 + (cursor.end - cursor.start) / bytesPerUnit;
      this.#addRecord(cursor);
    }
    const next = more ? { main: cursor.main, sub: cursor.sub } : undefined;
    if (this.#sums !== undefined) this.#sums.end = next;
    return next;
  }

  #addRecord(record: RecordCursor): void {
    const crc = this.#sums?.add(record);
    if (this.#isSkipped(record.main, record.sub, record.tombstone)) return;
    this.#crc =
      crc === undefined
        ? sumRecord(this.#crc, record)
        : crc32cCombine(this.#crc, crc, summedBytes(record));
  }

  #isSkipped(main: number, sub: number, tombstone: boolean): boolean {
    if (main > this.#revision) return true;
    if (main > this.#compactRevision) return false;
    return tombstone || this.#skippedOf(main, sub).has(revisionKeyOf(main, sub));
  }

  #skippedOf(main: number, sub: number): Set<number | string> {
    return this.#skipped[(main + sub) % skippedSets]!;
  }
}

/** Packs a revision into one number if it fits into a double, and otherwise into a string. */
function revisionKeyOf(main: number, sub: number): number | string {
  const inDouble = main < 0x8000_0000 && sub < 0x20_0000;
  return inDouble ? main * 0x20_0000 + sub : `${main}_${sub}`;
}

const hashesKept = 10;

/** The hashes of the last ten compactions. They are kept in memory only. */
export class HashStorage {
  readonly #hashes: KeyValueHash[] = [];

  store(hash: KeyValueHash): void {
    this.#hashes.push(hash);
    this.#hashes.sort((a, b) => a.revision - b.revision);
    if (this.#hashes.length > hashesKept) this.#hashes.shift();
  }

  get(revision: number): KeyValueHash | undefined {
    return this.#hashes.find((hash) => hash.revision === revision);
  }

  all(): readonly KeyValueHash[] {
    return [...this.#hashes];
  }
}
