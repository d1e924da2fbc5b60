import {
  type Budget,
  bytesFromLatin1,
  type Id64,
  type Job,
  latin1FromBytes,
  zeroId,
} from "../../base/index.ts";
import type { Backend, RecordCursor, ScanPosition } from "./backend.ts";
import { scanning } from "./cold-reads.ts";
import { KeyValueView } from "./record/key-value.ts";
import { KeyState, TreeIndex } from "./tree/index.ts";

/** Each page of a large record costs as much as one small record. */
const pageShift = 12;

/** Fills an index from bucket `key`, read in revision order (kvstore.go restoreIntoIndex). */
export class IndexRestore {
  readonly index: TreeIndex;
  /** The newest main revision seen; 0 when there is none. */
  newest = 0;
  /** The last lease that a record named, by latin1 key. A later record may have no lease. */
  readonly #leases = new Map<string, Id64>();
  readonly #backend: Backend;
  readonly #view = new KeyValueView();
  readonly #change = { main: 0, sub: 0, leased: false };

  constructor(backend: Backend, index = new TreeIndex()) {
    this.index = index;
    this.#backend = backend;
  }

  /** Reads the records above revision `after`. Nothing may be written to the backend meanwhile. */
  *reading(budget: Budget, after = 0): Job {
    const cursor = this.#backend.records.cursor();
    yield* scanning(this.#backend, { main: after + 1, sub: 0 }, budget, (from) =>
      this.#read(cursor, from, budget),
    );
  }

  #read(cursor: RecordCursor, from: ScanPosition, budget: Budget): ScanPosition | undefined {
    for (let more = cursor.seekFrom(from.main, from.sub); more; more = cursor.next()) {
      if (budget.left <= 0) return { main: cursor.main, sub: cursor.sub };
      this.#take(cursor);
      budget.left -= 1 + ((cursor.end - cursor.start) >>> pageShift);
    }
    return undefined;
  }

  /** Yields every key that exists and has had a lease, with its current lease or 0. Call it after the last step. */
  *leasedKeys(): Generator<[key: Uint8Array, lease: Id64], void> {
    const state = new KeyState();
    for (const [text, lease] of this.#leases) {
      const key = bytesFromLatin1(text);
      const isLeased = this.index.get(key, this.newest, state) && state.leased;
      yield [key, isLeased ? lease : zeroId];
    }
  }

  #take(cursor: RecordCursor): void {
    const { index } = this;
    const view = this.#view;
    const change = this.#change;
    view.read(cursor.buffer, cursor.start, cursor.end);
    this.newest = cursor.main;
    if (cursor.tombstone) {
      if (this.#leases.size > 0) this.#leases.delete(latin1FromBytes(view.key));
      return index.restoreTombstone(view.key, cursor.main, cursor.sub);
    }
    change.main = cursor.main;
    change.sub = cursor.sub;
    change.leased = view.lease !== zeroId;
    if (change.leased) this.#leases.set(latin1FromBytes(view.key), view.lease);
    index.restorePut(view.key, change, view.createRevision, view.version);
  }
}
