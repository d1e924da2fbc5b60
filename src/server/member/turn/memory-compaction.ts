// Compacts Raft's in-memory log, keeping only the entries that a slow follower may still need.
import { emptyBytes } from "../../../base/index.ts";
import type { ConfState } from "../../../core/proto/index.ts";
import type { RaftLoopDeps } from "./raft-loop-deps.ts";

// Like etcd, we compact after this many applied entries, or as often as snapshots are written to
// disk if that is sooner (snapshotIfNeededAndCompactRaftLog).
const intervalEntriesMax = 100;
/** A member without followers drops all applied entries after this many bytes. */
const aloneBytesMax = 4 * 1024 * 1024;

type Deps = Pick<RaftLoopDeps, "storage" | "settings" | "logNeededAfter"> & {
  readonly raft: { readonly applied: number };
};

export class MemoryCompaction {
  readonly #deps: Deps;
  #doneAt = 0;
  /** Bytes applied since the log was last emptied. */
  #bytes = 0;

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  /** Records that a snapshot has replaced the log up to `index`. */
  installed(index: number): void {
    this.#doneAt = index;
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
    else if (index < this.#doneAt + interval) return;
    this.#doneAt = index;
    const kept = keepsNone ? 0 : settings.snapshotCatchUpEntries;
    // Raft may learn of applied entries a turn later, and reads them again if it campaigns before that.
    const upTo = Math.min(Math.min(index, logNeededAfter()) - kept, this.#deps.raft.applied);
    if (upTo < storage.firstIndex()) return;
    // Raft sends this snapshot to followers that lag further. Its data is added when it is sent.
    storage.createSnapshot(index, confState, emptyBytes);
    storage.compact(upTo);
  }
}
