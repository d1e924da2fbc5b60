// A "deferred" watcher was synced, but has to read a revision from history for reasons of our own:
// the revision is very large, a previous value is not in memory, or the member was too busy to send
// it. In etcd the watcher would already have those events, so its client must not notice a
// difference. A progress request therefore waits for such watchers, and a compaction does not
// cancel them.
//
// For example, revision 7 deletes 50,000 keys, and revision 8 is compacted at once. The compaction
// is accepted, and writes continue. A new watcher from revision 7 is refused, as in etcd. But the
// records are deleted only when the deferred watchers are past revision 8, or their clients have
// stopped reading.
//
// A watcher also falls behind when a burst of large events fills its stream's buffer. etcd queues
// far more events, so its watcher would survive a compaction right after the burst. We call such a
// watcher "backlogged". Its client decides how long it takes to catch up, so a compaction waits for
// it only for a limited time.
import type { WatchSource } from "./source.ts";
import type { WatchStream } from "./stream.ts";
import { type Watcher, WatcherState } from "./watcher.ts";

/**
 * The longest time that backlogged watchers delay a compaction. It is below etcdctl's timeout of 5
 * s, because a physical compaction and a defragmentation wait too.
 */
export const backlogWaitMsMax = 3000;

/** A compaction that may not delete yet. */
interface HeldCompaction {
  readonly revision: number;
  readonly sinceMs: number;
  readonly release: () => void;
}

export class DeferredWatchers {
  readonly #watchers = new Set<Watcher>();
  /** The backlogged watchers, with the last time that each filled its stream's buffer. */
  readonly #backlogged = new Map<Watcher, number>();
  readonly #progressWanted = new Set<WatchStream>();
  readonly #held = new Set<HeldCompaction>();
  #nowMs = 0;

  add(watchers: readonly Watcher[]): void {
    for (const watcher of watchers) this.#watchers.add(watcher);
  }

  /**
   * Call it before a watcher is parked. One that is replaying old history does not count as
   * backlogged.
   */
  beforePark(watcher: Watcher): void {
    const wasSynced = watcher.state === WatcherState.synced;
    if (wasSynced && watcher.stream.sink.awaitsTurn === true) this.#watchers.add(watcher);
    if (wasSynced || this.has(watcher)) this.#backlogged.set(watcher, this.#nowMs);
  }

  remove(watcher: Watcher): void {
    this.#watchers.delete(watcher);
    this.#backlogged.delete(watcher);
  }

  has(watcher: Watcher): boolean {
    return this.#watchers.has(watcher) || this.#backlogged.has(watcher);
  }

  /**
   * Holds the history before a compaction at `revision`, if a watcher needs it. `settle` releases
   * it.
   */
  keepHistory(source: WatchSource, revision: number): void {
    const isValid = revision > source.compactedRevision && revision <= source.currentRevision;
    if (!isValid || !(this.#need(revision) || this.#backlogNeeds(revision))) return;
    this.#held.add({ revision, sinceMs: this.#nowMs, release: source.keepHistory() });
  }

  /** Repeats a stream's progress request later, if deferred watchers may be why it is behind. */
  keepProgressRequest(stream: WatchStream): void {
    if (this.#need(Infinity)) this.#progressWanted.add(stream);
  }

  /**
   * Repeats the progress requests and releases the history that no longer have to wait. It must be
   * called in each turn.
   */
  settle(nowMs: number): void {
    this.#nowMs = nowMs;
    const isAnyLeft = this.#watchers.size > 0 && this.#need(Infinity);
    for (const stream of this.#progressWanted) {
      if (isAnyLeft && stream.behindCount > 0) continue;
      this.#progressWanted.delete(stream);
      stream.requestProgress();
    }
    for (const held of this.#held) {
      if (this.#need(held.revision)) continue;
      if (nowMs - held.sinceMs < backlogWaitMsMax && this.#backlogNeeds(held.revision)) continue;
      this.#held.delete(held);
      held.release();
    }
  }

  /**
   * Returns true if a backlogged watcher has yet to read this revision or an older one. A watcher
   * stops counting when it has caught up, or when its buffer has stayed full for the whole waiting
   * time.
   */
  #backlogNeeds(revision: number): boolean {
    for (const [watcher, parkedMs] of this.#backlogged) {
      const isStalled = this.#nowMs - parkedMs >= backlogWaitMsMax;
      const isPending = isReading(watcher) || (watcher.state === WatcherState.parked && !isStalled);
      if (!isPending) this.#backlogged.delete(watcher);
      else if (watcher.nextRevision <= revision) return true;
    }
    return false;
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
