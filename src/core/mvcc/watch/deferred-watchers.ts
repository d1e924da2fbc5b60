// Watchers that were synced, and read a revision from history only because it is very large, has a cold
// previous value, or came in a busy round. In etcd they would have it already, so compactions and progress
// requests wait for them.
import type { WatchStream } from "./stream.ts";
import { type Watcher, WatcherState } from "./watcher.ts";

export class DeferredWatchers {
  /** The revision that each has to read. */
  readonly #revisions = new Map<Watcher, number>();
  readonly #progressWanted = new Set<WatchStream>();
  #compaction: { readonly revision: number; readonly go: () => void } | undefined;

  add(watchers: readonly Watcher[], revision: number): void {
    for (const watcher of watchers) this.#revisions.set(watcher, revision);
  }

  remove(watcher: Watcher): void {
    this.#revisions.delete(watcher);
  }

  /** Whether one has yet to read this revision or an older one. Nobody waits for a client that does not read. */
  need(revision: number): boolean {
    for (const [watcher, from] of this.#revisions) {
      if (!isReading(watcher)) this.#revisions.delete(watcher);
      else if (from <= revision) return true;
    }
    return false;
  }

  /** `go` is called by a later `settle`, once `need` is false. There is one such wait at a time. */
  whenRead(revision: number, go: () => void): void {
    this.#compaction = { revision, go };
  }

  /** Repeats a stream's progress request later, if deferred watchers may be why it is behind. */
  keepProgressRequest(stream: WatchStream): void {
    if (this.need(Infinity)) this.#progressWanted.add(stream);
  }

  /** Ends the waits that are over. Call it in each turn. */
  settle(): void {
    const isAnyLeft = this.#revisions.size > 0 && this.need(Infinity);
    for (const stream of this.#progressWanted) {
      if (isAnyLeft && stream.behindCount > 0) continue;
      this.#progressWanted.delete(stream);
      stream.requestProgress();
    }
    const compaction = this.#compaction;
    if (compaction === undefined || this.need(compaction.revision)) return;
    this.#compaction = undefined;
    compaction.go();
  }
}

const isReading = ({ state, stream }: Watcher): boolean =>
  state === WatcherState.waiting ||
  state === WatcherState.catchingUp ||
  (state === WatcherState.parked && stream.sink.awaitsTurn === true);
