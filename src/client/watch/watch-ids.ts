// Matches the responses on one stream to their watchers, by the IDs that the server assigns.
//
// Go's grpc-proxy ignores the IDs that a client requests, and may respond to create requests out of
// order. So they are sent one at a time, as in clientv3, until the server has shown that it keeps
// our IDs.
import type { WatchResponse } from "../../core/proto/codecs/index.ts";
import type { Watcher } from "./watcher.ts";

/** Go's proxy counts from 0, so it never gives a stream's first watch this id. */
export const firstWatchId = 1;

export class WatchIds {
  /**
   * Whether the server keeps the requested IDs, or undefined until a watch is created. A server
   * that ignores IDs also ignores progress requests.
   */
  areKept: boolean | undefined;
  readonly #unsent = new Set<Watcher>();
  /** The outstanding create requests, in order, by the ID that they requested. */
  readonly #creating = new Map<number, Watcher | undefined>();
  readonly #askedIds = new Map<Watcher, number>();
  readonly #ids = new Map<Watcher, number>();
  readonly #byId = new Map<number, Watcher>();
  #nextId = firstWatchId;

  /** The watchers that the server has confirmed. */
  get created(): Watcher[] {
    return [...this.#ids.keys()];
  }

  /** True while a create request is outstanding. */
  get isCreating(): boolean {
    return this.#creating.size > 0;
  }

  isCreated(watcher: Watcher): boolean {
    return this.#ids.has(watcher);
  }

  watcherOf(id: number): Watcher | undefined {
    return this.#byId.get(id);
  }

  add(watcher: Watcher): void {
    this.#unsent.add(watcher);
  }

  /** Yields the watchers whose create request may be sent now, each with the id to ask for. */
  *toSend(): Generator<[Watcher, number], void, undefined> {
    for (const watcher of this.#unsent) {
      if (this.#creating.size > 0 && this.areKept !== true) return;
      const id = this.#nextId++;
      this.#unsent.delete(watcher);
      this.#creating.set(id, watcher);
      this.#askedIds.set(watcher, id);
      yield [watcher, id];
    }
  }

  /**
   * Handles the response to a create request. Returns its watcher, unless that was removed
   * meanwhile.
   */
  answered({ watchId, canceled }: WatchResponse): Watcher | undefined {
    const [oldest] = this.#creating.keys();
    if (oldest === undefined) return undefined;
    // A refusal has no id.
    const asked = this.areKept === true && this.#creating.has(watchId) ? watchId : oldest;
    const watcher = this.#creating.get(asked);
    this.#creating.delete(asked);
    if (!canceled) this.areKept ??= watchId === asked;
    if (watcher === undefined) return undefined;
    this.#askedIds.delete(watcher);
    if (canceled) return watcher;
    this.#ids.set(watcher, watchId);
    this.#byId.set(watchId, watcher);
    return watcher;
  }

  /** Forgets a watcher. Returns the id to cancel, if the server has named one. */
  remove(watcher: Watcher): number | undefined {
    const [asked, id] = [this.#askedIds.get(watcher), this.#ids.get(watcher)];
    if (asked !== undefined) this.#creating.set(asked, undefined);
    if (id !== undefined) this.#byId.delete(id);
    this.#unsent.delete(watcher);
    this.#askedIds.delete(watcher);
    this.#ids.delete(watcher);
    return id;
  }
}
