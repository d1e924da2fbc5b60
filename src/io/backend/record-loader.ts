import {
  type Prefetcher,
  type RecordLoader,
  revisionKey,
  revisionKeyLength,
  type ScanPosition,
  WantedRecords,
  writeRevisionKey,
} from "../../core/mvcc/index.ts";
import {
  CorruptFileError,
  type Database,
  type PageRequest,
  type ReadTransaction,
} from "../bbolt/index.ts";
import { DiskError } from "../host/index.ts";
import type { ReadBuffer } from "./read-buffer.ts";

/** Pages loaded after a read's first miss. Its next three misses each double that. */
const firstPages = 1024;

type Load = (done: () => void) => void;

/**
 * Keeps reads from blocking the main thread on the disk. A read is attempted with I/O forbidden,
 * and is aborted at the first page that is not in the OS page cache. That page, and others that the
 * read expects to need, are then loaded in the background, and the caller tries again.
 */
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

  prefetcher(): Prefetcher {
    return new RecordPrefetcher(this.#database);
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

/** Pins the current state, and loads what `plan` asks for, one request after another. */
function loadPages(
  database: Database,
  plan: (reader: ReadTransaction) => Generator<PageRequest, void>,
  done: () => void,
): void {
  const reader = database.beginRead();
  const requests = plan(reader);
  const resume = (): void => {
    try {
      while (database.prefetches) {
        const { value: request } = requests.next();
        if (request === undefined) break;
        if (database.prefetch(request, resume)) return;
      }
    } catch (error) {
      // The read that follows hits the same page, and reports the error.
      if (!(error instanceof CorruptFileError || error instanceof DiskError)) throw error;
    }
    reader.close();
    done();
  };
  resume();
}

/** A key that sorts after every revision. */
const keyMax = Uint8Array.of(0xff);

/** Loads pages ahead of one scan of bucket `key`, so that the scan's steps need not wait for the disk. */
class RecordPrefetcher implements Prefetcher {
  readonly #database: Database;
  /** The range of keys that was loaded last. */
  #from: Uint8Array = new Uint8Array(0);
  #end: Uint8Array = this.#from;

  constructor(database: Database) {
    this.#database = database;
  }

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
