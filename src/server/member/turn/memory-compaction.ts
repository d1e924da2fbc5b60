// Cuts the log in memory: it keeps only the entries a slow follower may still ask for.
import { emptyBytes } from "../../../base/index.ts";
import type { ConfState } from "../../../core/proto/index.ts";
import type { RaftLoopDeps } from "./raft-loop-deps.ts";

// A snapshot in memory lets the log be cut; etcd makes one every so many applied entries, and with each
// one on disk (snapshotIfNeededAndCompactRaftLog).
const intervalEntriesMax = 100;

type Deps = Pick<RaftLoopDeps, "storage" | "settings" | "logNeededAfter">;

export class MemoryCompaction {
  readonly #deps: Deps;
  #doneAt = 0;

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  /** A snapshot took the place of everything up to `index`. */
  installed(index: number): void {
    this.#doneAt = index;
  }

  applied(index: number, confState: ConfState): void {
    const { storage, settings, logNeededAfter } = this.#deps;
    const interval = Math.min(intervalEntriesMax, settings.snapshotCount + 1);
    if (index < this.#doneAt + interval) return;
    this.#doneAt = index;
    const upTo = Math.min(index, logNeededAfter()) - settings.snapshotCatchUpEntries;
    if (upTo < storage.firstIndex()) return;
    // Raft sends this to followers that lag further. Its data is made at sending.
    storage.createSnapshot(index, confState, emptyBytes);
    storage.compact(upTo);
  }
}
