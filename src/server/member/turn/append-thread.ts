// Handles Raft's MsgStorageAppend messages: it makes entries, hard states and snapshots durable, in
// order. etcd-io/raft calls this role the append thread, but here it runs on the main thread.
import type { Message, Snapshot } from "../../../core/raft/index.ts";
import type { ApplyThread } from "./apply-thread.ts";
import type { RaftLoopDeps } from "./raft-loop-deps.ts";
import type { TermGuard } from "./term-guard.ts";

interface Loop {
  readonly state: { readonly isStopped: boolean; readonly isLeader: boolean; turn(): void };
  readonly terms: TermGuard;
  readonly applying: ApplyThread;
  readonly install: (snapshot: Snapshot) => void;
  readonly deliver: (responses: readonly Message[]) => void;
  /** Stops the member. */
  readonly fail: (error: Error) => void;
  readonly orFail: (run: () => void) => void;
}

export class AppendThread {
  readonly #deps: RaftLoopDeps;
  readonly #loop: Loop;
  /** Appends that wait for a snapshot to be installed. */
  #behindSnapshot: Message[] | undefined;

  constructor(deps: RaftLoopDeps, loop: Loop) {
    this.#deps = deps;
    this.#loop = loop;
  }

  /**
   * Writes the message's entries and hard state to the log, and delivers its responses once they
   * are durable.
   */
  append(message: Message): void {
    if (this.#behindSnapshot !== undefined) this.#behindSnapshot.push(message);
    else if (message.snapshot !== undefined) this.#saveSnapshot(message, message.snapshot);
    else this.#save(message, undefined);
  }

  /**
   * Saves the snapshot's file and its log record before any later entries (etcdserver/raft.go,
   * `start`).
   */
  #saveSnapshot(message: Message, snapshot: Snapshot): void {
    this.#behindSnapshot = [];
    this.#deps.saveSnapshot(snapshot, (error) => {
      if (error !== undefined) return this.#loop.fail(error);
      // Earlier entries may still be waiting to be applied. Raft hands out no later ones until the
      // snapshot is installed.
      this.#loop.applying.whenIdle(() => {
        if (!this.#loop.state.isStopped) this.#loop.orFail(() => this.#save(message, snapshot));
      });
    });
  }

  #save(message: Message, snapshot: Snapshot | undefined): void {
    const { failpoint, raft, wal, storage } = this.#deps;
    const hasState = message.term > 0 || message.commit > 0;
    const state = hasState
      ? { term: message.term, vote: message.vote, commit: message.commit }
      : undefined;
    // With a new term or vote, outgoing messages are held back until it is on disk (term-guard.ts).
    const isNew = state !== undefined && this.#loop.terms.begin(state);
    const isCommitOnly =
      hasState && !isNew && message.entries.length === 0 && snapshot === undefined;
    const saved = (error: Error | undefined): void => {
      if (error !== undefined) return this.#loop.fail(error);
      if (this.#loop.state.isStopped) return;
      failpoint?.("raftAfterSave");
      if (!this.#loop.state.isLeader) failpoint?.("raftBeforeFollowerSend");
      failpoint?.("raftBeforeAdvance");
      this.#loop.orFail(() => {
        if (snapshot !== undefined) this.#loop.install(snapshot);
        storage.append(message.entries);
        if (isNew) this.#loop.terms.saved();
        this.#loop.deliver(message.responses);
        if (snapshot === undefined) return;
        const behind = this.#behindSnapshot ?? [];
        this.#behindSnapshot = undefined;
        for (const each of behind) this.append(each);
      });
      // Run a turn now to act on the durable entries. Saving only a commit index rarely needs one.
      if (!isCommitOnly || raft.hasReady()) this.#loop.state.turn();
    };
    if (snapshot === undefined) return wal.save(state, message.entries, saved);
    // The commit index must be synced before older log segments may be deleted (etcd issue 10219).
    wal.save(state, message.entries, () => {});
    wal.sync(saved);
  }
}
