import { bytesFromLatin1, crc32c, crc32cCombine } from "../../../base/index.ts";
import type { Backend, RecordCursor, ScanPosition } from "../backend.ts";
import { neverCompacted } from "../key.ts";
import type { TreeIndex } from "../tree/index.ts";
import { type RecordSums, summedBytes, sumRecord } from "./record-sums.ts";

/** A hash of the key space, and the revisions that it covers. */
export interface KeyValueHash {
  readonly hash: number;
  /** The compacted revision the hash was made with; -1 when there was none. */
  readonly compactRevision: number;
  readonly revision: number;
}

const bucketName = bytesFromLatin1("key");
const bytesPerUnit = 1024;
const sumsPerUnit = 4;
/** A Set holds at most 2^24 entries, and a large store can skip more records. */
const skippedSets = 16;

/**
 * Computes HashKV in slices: CRC-32C over all records up to a revision (storage/mvcc/hash.go).
 * Later compactions must wait meanwhile. Members agree however far their deletions have come, because
 * the hash skips compacted records that etcd's index would not keep. Those are the ones in our garbage
 * queues, so no key is looked up.
 */
export class RevisionHash {
  readonly #cursor: RecordCursor;
  readonly #index: TreeIndex;
  readonly #compactRevision: number;
  readonly #revision: number;
  /** If the compaction keeps no revision, etcd's hash skips only tombstones. */
  readonly #keepsNothing: boolean;
  readonly #skipped = Array.from({ length: skippedSets }, () => new Set<number | string>());
  #collected = 0;
  #collecting = true;
  #crc = crc32c(0, bucketName);
  /** The next record to read; undefined after the last. */
  #next: ScanPosition | undefined = { main: 0, sub: 0 };
  /** The known sums, until they are all combined. */
  #sumsToCombine: RecordSums | undefined;
  /** Takes the sums of the records that are read, until it is full. */
  #sums: RecordSums | undefined;

  /** Only a compaction passes `sums`. A client's HashKV reads every record. */
  constructor(
    backend: Backend,
    index: TreeIndex,
    about: { compactRevision: number; revision: number; keepsNothing: boolean },
    sums?: RecordSums,
  ) {
    // No record is kept between steps, so the cursor need not copy.
    this.#cursor = backend.records.borrowingCursor();
    this.#index = index;
    this.#compactRevision = about.compactRevision;
    this.#revision = about.revision;
    this.#keepsNothing = about.keepsNothing;
    this.#sumsToCombine = sums;
    this.#sums = sums;
  }

  /** The revision that the next step reads; undefined if it reads nothing. */
  get position(): ScanPosition | undefined {
    return this.#sumsToCombine === undefined ? this.#next : this.#sumsToCombine.end;
  }

  /** Continues for about `budget` µs. Returns the unused budget, which is positive only at the end. */
  step(budget: number): number {
    let left = budget;
    if (this.#collecting) left = this.#collect(left);
    if (left > 0 && this.#sumsToCombine !== undefined)
      left = this.#combine(this.#sumsToCombine, left);
    if (left <= 0) return 0;
    return this.#next === undefined ? left : this.#hash(this.#next, left);
  }

  result(): KeyValueHash {
    return {
      hash: this.#crc,
      compactRevision: this.#compactRevision,
      revision: this.#revision,
    };
  }

  /** Gathers the superseded records that etcd's index would not keep. */
  #collect(budget: number): number {
    const { superseded, keys } = this.#index;
    let left = budget;
    // If no key is kept, etcd's hash skips nothing. Records awaiting deletion count as deleted.
    const upTo = this.#keepsNothing ? this.#compactRevision : this.#revision;
    const needed = this.#compactRevision !== neverCompacted;
    // An earlier compaction may have deleted records since the last step.
    let at = Math.max(0, this.#collected - superseded.droppedCount);
    while (needed && left > 0 && at < superseded.size && superseded.mainAt(at) <= upTo) {
      const node = superseded.refAt(at++);
      const [main, sub] = [keys.main(node), keys.sub(node)];
      if (main <= this.#compactRevision) this.#skippedOf(main, sub).add(revisionKeyOf(main, sub));
      left--;
    }
    this.#collected = superseded.droppedCount + at;
    if (left > 0) this.#collecting = false;
    return left;
  }

  #combine(sums: RecordSums, budget: number): number {
    const isDone = sums.visit(
      Math.ceil(budget * sumsPerUnit),
      (main, sub, tombstone, crc, length) => {
        if (!this.#isSkipped(main, sub, tombstone))
          this.#crc = crc32cCombine(this.#crc, crc, length);
      },
    );
    if (!isDone) return 0;
    this.#next = sums.end;
    this.#sumsToCombine = undefined;
    return budget;
  }

  /** Hashes records up to the revision. While `#sums` has space, it reads on to store later records' sums. */
  #hash(from: ScanPosition, budget: number): number {
    const cursor = this.#cursor;
    let left = budget;
    let more = cursor.seekFrom(from.main, from.sub);
    for (; more && left > 0; more = cursor.next()) {
      if (this.#sums?.isFull === true) {
        this.#sums.end = { main: cursor.main, sub: cursor.sub };
        this.#sums = undefined;
      }
      if (cursor.main > this.#revision && this.#sums === undefined) {
        more = false;
        break;
      }
      left -= 1 + (cursor.end - cursor.start) / bytesPerUnit;
      this.#addRecord(cursor);
    }
    this.#next = more ? { main: cursor.main, sub: cursor.sub } : undefined;
    if (this.#sums !== undefined) this.#sums.end = this.#next;
    // A positive result signals the end, even if the last record used up the budget.
    return more ? 0 : Math.max(left, Number.MIN_VALUE);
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
