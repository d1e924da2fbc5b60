// Forwards the watch hub's reads to the current store, which a snapshot may replace.
import type { RecordLoader, Store } from "../../core/mvcc/index.ts";
import type { StoreEvent, WatchSource } from "../../core/mvcc/watch/index.ts";

export class CurrentStore implements WatchSource {
  readonly #store: () => Store;

  constructor(store: () => Store) {
    this.#store = store;
  }

  get loader(): RecordLoader | undefined {
    return this.#store().loader;
  }

  get currentRevision(): number {
    return this.#store().currentRevision;
  }

  get compactedRevision(): number {
    return this.#store().compactedRevision;
  }

  eventsBetween(
    from: number,
    to: number,
    budget: number,
    visit: (event: StoreEvent) => boolean,
    fromSub?: number,
  ): number {
    return this.#store().eventsBetween(from, to, budget, visit, fromSub);
  }

  readRecord(main: number, sub: number): Uint8Array | undefined {
    return this.#store().readRecord(main, sub);
  }

  recordAt(key: Uint8Array, revision: number): Uint8Array | undefined {
    return this.#store().recordAt(key, revision);
  }
}
