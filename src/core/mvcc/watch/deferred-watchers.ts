// Watchers that were synced, and read a revision from history only because it is very large, has a
// cold previous value, or came in a busy round. In etcd they would have it already, so their
// clients must not notice: a progress request waits for them, and a compaction cancels none of
// them.
//
// For example, revision 7 deletes 50,000 keys, and revision 8 is compacted at once. The compaction
// is accepted, and writes continue. A new watcher from revision 7 is refused, as in etcd. But the
// records are deleted only when the deferred watchers are past revision 8, or their clients have
// stopped reading.
import type { WatchSource } from "./source.ts";
import type { WatchStream } from "./stream.ts";
import { type Watcher, WatcherState } from "./watcher.ts";

export class DeferredWatchers {
  readonly #watchers = new Set<Watcher>();
  readonly #progressWanted = new Set<WatchStream>();
  /** The compactions that may not delete yet. */
  readonly #held = new Set<{ readonly revision: number; readonly release: () => void }>();

  add(watchers: readonly Watcher[]): void {
    for (const watcher of watchers) this.#watchers.add(watcher);
  }

  remove(watcher: Watcher): void {
    this.#watchers.delete(watcher);
  }

  has(watcher: Watcher): boolean {
    return this.#watchers.has(watcher);
  }

  /**
   * Holds the history before a compaction at `revision`, if a watcher needs it. `settle` releases
   * it.
   */
  keepHistory(source: WatchSource, revision: number): void {
    const isValid = revision > source.compactedRevision && revision <= source.currentRevision;
    if (isValid && this.#need(revision))
      this.#held.add({ revision, release: source.keepHistory() });
  }

  /** Repeats a stream's progress request later, if deferred watchers may be why it is behind. */
  keepProgressRequest(stream: WatchStream): void {
    if (this.#need(Infinity)) this.#progressWanted.add(stream);
  }

  /**
   * Repeats the progress requests and releases the history that no longer have to wait. It must be
   * called in each turn.
   */
  settle(): void {
    const isAnyLeft = this.#watchers.size > 0 && this.#need(Infinity);
    for (const stream of this.#progressWanted) {
      if (isAnyLeft && stream.behindCount > 0) continue;
      this.#progressWanted.delete(stream);
      stream.requestProgress();
    }
    for (const held of this.#held) {
      if (this.#need(held.revision)) continue;
      this.#held.delete(held);
      held.release();
    }
  }

  /**
   * Returns true if a deferred watcher has yet to read this revision or an older one. Watchers
   * whose clients have stopped reading are dropped, so that nothing waits for them.
   */
  #need(revision: number): boolean {
    for (const watcher of this.#watchers) {
      if (!isReading(watcher)) this.#watchers.delete(watcher);
      else if (watcher.nextRevision <= revision) return true;
    }
    return false;
  }
}

const isReading = ({ state, stream }: Watcher): boolean =>
  state === WatcherState.waiting ||
  state === WatcherState.catchingUp ||
  (state === WatcherState.parked && stream.sink.awaitsTurn === true);
