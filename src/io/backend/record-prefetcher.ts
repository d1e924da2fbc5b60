import { revisionKeyLength, type ScanPosition, writeRevisionKey } from "../../core/mvcc/index.ts";
import { CorruptFileError, type Database, type ReadTransaction } from "../bbolt/index.ts";
import { DiskError } from "../host/index.ts";

/** Sorts behind every revision. */
const behindAll = Uint8Array.of(0xff);

/** Loads pages ahead of one scan of bucket `key`, so that the scan's steps need not wait for the disk. */
export class RecordPrefetcher {
  readonly #database: Database;
  /** The range of keys that was loaded last. */
  #from: Uint8Array = new Uint8Array(0);
  #end: Uint8Array = this.#from;

  constructor(database: Database) {
    this.#database = database;
  }

  /** Calls `go` when the records from this revision on are loaded, which may be at once. */
  whenLoaded(next: ScanPosition | undefined, go: () => void): void {
    if (next === undefined || !this.#database.prefetches) return go();
    const key = new Uint8Array(revisionKeyLength);
    writeRevisionKey(next.main, next.sub, false, key, 0);
    if (Buffer.compare(key, this.#from) < 0) return go();
    this.#from = Buffer.compare(key, this.#end) > 0 ? key : this.#end;
    const reader = this.#database.beginRead();
    this.#load(this.#pages(reader), () => {
      reader.close();
      this.whenLoaded(next, go);
    });
  }

  *#pages(reader: ReadTransaction): Generator<number[], void> {
    const from = this.#from;
    this.#end = behindAll;
    const bucket = from === behindAll ? undefined : reader.bucket("key");
    const end = bucket && (yield* reader.pagesAhead(bucket, from));
    // The keys of a damaged file may be out of order.
    if (end !== undefined && Buffer.compare(end, from) > 0) this.#end = end;
  }

  #load(pages: Generator<number[], void>, done: () => void): void {
    try {
      while (this.#database.prefetches) {
        const { value: ids } = pages.next();
        if (ids === undefined) break;
        if (this.#database.prefetch(ids, () => this.#load(pages, done))) return;
      }
    } catch (error) {
      // The scan meets the same page, and reports it.
      if (!(error instanceof CorruptFileError || error instanceof DiskError)) throw error;
    }
    done();
  }
}
