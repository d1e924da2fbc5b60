import { type RecordLoader, revisionKey, WantedRecords } from "../../core/mvcc/index.ts";
import type { Database, PageRequest, ReadTransaction } from "../bbolt/index.ts";
import { loadPages } from "./load-pages.ts";
import type { ReadBuffer } from "./read-buffer.ts";
import { RecordPrefetcher } from "./record-prefetcher.ts";

/** Pages loaded after a read's first miss. Its next three misses each double that. */
const firstPages = 1024;

type Load = (done: () => void) => void;

/** Stops reads at pages that are not in the system's cache, and loads those off this thread. */
export class FileRecordLoader implements RecordLoader {
  readonly #database: Database;
  readonly #buffer: ReadBuffer;
  /** The loads that the last attempt needs. */
  #loads: Load[] = [];

  constructor(database: Database, buffer: ReadBuffer) {
    this.#database = database;
    this.#buffer = buffer;
  }

  attempt(read: () => void, want: (wanted: WantedRecords) => void, misses: number): boolean {
    const loadMissed = this.#withoutWaiting(read);
    if (loadMissed === undefined) return true;
    const wanted = new WantedRecords(misses);
    this.#withoutWaiting(() => want(wanted));
    const pagesMax = firstPages << Math.min(misses, 3);
    this.#loads = [loadMissed, (done) => this.#loadWanted(wanted, pagesMax, done)];
    return false;
  }

  isLoaded(read: () => void): boolean {
    return this.#withoutWaiting(read) === undefined;
  }

  whenLoaded(go: () => void): void {
    const loads = this.#loads;
    if (loads.length === 0) return go();
    this.#loads = [];
    let left = loads.length;
    for (const load of loads) load(() => --left === 0 && go());
  }

  #withoutWaiting(read: () => void): Load | undefined {
    const loadMissed = this.#database.withoutWaiting(read);
    // The interrupted cursor has no valid position. A new epoch makes all cursors seek again.
    if (loadMissed !== undefined) this.#buffer.epoch++;
    return loadMissed;
  }

  #loadWanted({ revisions, scanFrom }: WantedRecords, pagesMax: number, done: () => void): void {
    function* pages(reader: ReadTransaction): Generator<PageRequest, void> {
      const bucket = reader.bucket("key");
      const keys = revisions.map(({ main, sub }) => revisionKey(main, sub, false));
      if (bucket !== undefined) yield* reader.pagesOfKeys(bucket, keys, pagesMax);
    }
    const database = this.#database;
    loadPages(database, pages, () => new RecordPrefetcher(database).whenLoaded(scanFrom, done));
  }
}
