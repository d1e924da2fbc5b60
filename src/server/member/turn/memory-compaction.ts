// Compacts Raft's in-memory log, keeping only the entries that a slow follower may still need. Beyond
// a size, even those leave early, and are sent from the log's files instead.
import { emptyBytes } from "../../../base/index.ts";
import type { ConfState } from "../../../core/proto/index.ts";
import type { RaftLoopDeps } from "./raft-loop-deps.ts";

// Like etcd, we compact after this many applied entries, or as often as snapshots are written to
// disk if that is sooner (snapshotIfNeededAndCompactRaftLog).
const intervalEntriesMax = 100;
/** A member without followers drops all applied entries after this many bytes. */
const aloneBytesMax = 4 * 1024 * 1024;
/** The size limit is kept in this many steps. */
const sizeSteps = 8;

type Deps = Pick<RaftLoopDeps, "storage" | "settings" | "logNeededAfter" | "releasableIndex"> & {
  readonly raft: { readonly applied: number };
};

export class MemoryCompaction {
  /** The entries after this index would be in memory if there were no size limit. */
  recentAfter: number;
  readonly #deps: Deps;
  #doneAt = 0;
  /** Bytes applied since the log was last emptied. */
  #bytes = 0;
  /** The last steps of the size limit, oldest first, and the bytes applied since the newest. */
  readonly #steps: { readonly lastIndex: number; readonly bytes: number }[] = [];
  #stepBytes = 0;
  /** The entries up to this index are beyond the size limit. */
  #surplusIndex = 0;

  constructor(deps: Deps) {
    this.#deps = deps;
    this.recentAfter = deps.storage.firstIndex() - 1;
  }

  /** Records that a snapshot has replaced the log up to `index`. */
  installed(index: number): void {
    this.#doneAt = index;
    this.recentAfter = index;
  }

  /** `bytes` is the payload of the entries that were applied since the last call. */
  applied(index: number, confState: ConfState, bytes = 0): void {
    const { storage, settings, logNeededAfter } = this.#deps;
    const interval = Math.min(intervalEntriesMax, settings.snapshotCount + 1);
    this.#bytes += bytes;
    const isAlone = confState.voters.length === 1 && confState.learners.length === 0;
    // A lone member needs no old entries, because a member that joins later is sent a snapshot.
    const keepsNone = isAlone && this.#bytes >= aloneBytesMax;
    if (keepsNone) this.#bytes = 0;
    const isDue = keepsNone || index >= this.#doneAt + interval;
    if (!this.#endsStep(index, bytes) && !isDue) return;
    // Raft may learn of applied entries a turn later, and reads them again if it campaigns before that.
    const { applied } = this.#deps.raft;
    if (isDue) {
      this.#doneAt = index;
      const kept = keepsNone ? 0 : settings.snapshotCatchUpEntries;
      const neededAfter = Math.min(index, logNeededAfter()) - kept;
      this.recentAfter = Math.max(this.recentAfter, Math.min(neededAfter, applied));
    }
    const upTo = Math.max(this.recentAfter, Math.min(this.#earlyIndex(), applied));
    if (upTo < storage.firstIndex()) return;
    // Raft sends this snapshot to followers that lag further. Its data is added when it is sent.
    storage.createSnapshot(index, confState, emptyBytes);
    storage.compact(upTo);
  }

  /** Counts applied bytes, and returns true if they complete a step of the size limit. */
  #endsStep(index: number, bytes: number): boolean {
    const { memoryBytesMax = Infinity } = this.#deps.settings;
    this.#stepBytes += bytes;
    if (this.#stepBytes < memoryBytesMax / sizeSteps) return false;
    this.#steps.push({ lastIndex: index, bytes: this.#stepBytes });
    this.#stepBytes = 0;
    while (this.#steps.reduce((sum, step) => sum + step.bytes, 0) > memoryBytesMax) {
      this.#surplusIndex = this.#steps.shift()!.lastIndex;
    }
    return true;
  }

  #earlyIndex(): number {
    const { storage, releasableIndex } = this.#deps;
    if (this.#surplusIndex <= Math.max(this.recentAfter, storage.firstIndex() - 1)) return 0;
    return Math.min(this.#surplusIndex, releasableIndex?.() ?? 0);
  }
}
