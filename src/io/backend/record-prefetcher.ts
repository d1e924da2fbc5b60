import { revisionKeyLength, type ScanPosition, writeRevisionKey } from "../../core/mvcc/index.ts";
import type { Database, PageRequest, ReadTransaction } from "../bbolt/index.ts";
import { loadPages } from "./load-pages.ts";

/** A key that sorts after every revision. */
const keyMax = Uint8Array.of(0xff);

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
    loadPages(
      this.#database,
      (reader) => this.#pages(reader),
      () => this.whenLoaded(next, go),
    );
  }

  *#pages(reader: ReadTransaction): Generator<PageRequest, void> {
    const from = this.#from;
    this.#end = keyMax;
    const bucket = from === keyMax ? undefined : reader.bucket("key");
    const end = bucket && (yield* reader.pagesAhead(bucket, from));
    // The keys of a damaged file may be out of order.
    if (end !== undefined && Buffer.compare(end, from) > 0) this.#end = end;
  }
}
