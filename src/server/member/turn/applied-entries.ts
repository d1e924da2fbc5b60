// Applies committed entries in order, and finishes the proposals that this member made for them.
import { assert, type Id64 } from "../../../base/index.ts";
import type { EntryOutcome } from "../../../core/apply/index.ts";
import { errors } from "../../../core/errors/index.ts";
import {
  type ConfState,
  type Entry,
  EntryType,
  type RawNode,
  type Snapshot,
  snapshotIndex,
  snapshotTerm,
} from "../../../core/raft/index.ts";
import type { RaftLoopDeps } from "./raft-loop-deps.ts";
import type { MemberMeters } from "./meters.ts";
import type { ReadIndex } from "./read-index.ts";
import type { RequestIds } from "./request-ids.ts";
import type { OpenProposals } from "./open-proposals.ts";
import { Proposal } from "./proposal.ts";

/** The parts that are notified of applied entries. */
export interface AppliedEntriesDeps {
  readonly deps: RaftLoopDeps;
  readonly ids: RequestIds;
  readonly meters: MemberMeters;
  readonly open: OpenProposals;
  readonly reads: ReadIndex;
}

const noEntries: readonly Entry[] = [];

export class AppliedEntries {
  readonly #deps: RaftLoopDeps;
  readonly #ids: RequestIds;
  readonly #meters: MemberMeters;
  readonly #open: OpenProposals;
  readonly #reads: ReadIndex;
  #index: number;
  #term = 0;
  #confState: ConfState;
  /**
   * The batch being applied. `#at` is the position of the current entry, which began at
   * `#startedMs`.
   */
  #entries = noEntries;
  #at = 0;
  #startedMs = 0;

  constructor({ deps, ids, meters, open, reads }: AppliedEntriesDeps) {
    this.#deps = deps;
    this.#ids = ids;
    this.#meters = meters;
    this.#open = open;
    this.#reads = reads;
    this.#index = deps.appliedIndex;
    this.#confState = confStateOf(deps.raft);
  }

  /** Index of the last applied entry. */
  get index(): number {
    return this.#index;
  }
  /** The term of the last applied entry, or 0 if none has been applied since startup. */
  get term(): number {
    return this.#term;
  }
  get confState(): ConfState {
    return this.#confState;
  }

  /**
   * Applies a batch. Returns false if an entry needs several steps; call `step` until it returns
   * true.
   */
  apply(entries: readonly Entry[]): boolean {
    assert(this.#entries === noEntries, "entries are applied one after another");
    this.#entries = entries;
    return this.#resume();
  }

  /**
   * Continues a large entry for a few milliseconds. Returns true when it and all later entries are
   * applied.
   */
  step(): boolean {
    const outcome = this.#deps.applier.step();
    if (outcome === undefined) return false;
    this.#applied(this.#entries[this.#at]!, outcome);
    return this.#resume();
  }

  /** See `Applier.whenLoaded`. */
  whenLoaded(go: () => void): void {
    this.#deps.applier.whenLoaded(go);
  }

  #resume(): boolean {
    while (this.#at < this.#entries.length) {
      const entry = this.#entries[this.#at]!;
      assert(
        entry.index === this.#index + 1,
        "entries are applied in order, once",
        entry.index,
        this.#index + 1,
      );
      if (!this.#applyEntry(entry)) return false;
    }
    this.#entries = noEntries;
    this.#at = 0;
    return true;
  }

  #advance({ index, term }: Entry): true {
    this.#index = index;
    this.#term = term;
    this.#at++;
    return true;
  }

  /** Continues from an installed snapshot. */
  installed(snapshot: Snapshot, confState: ConfState): void {
    this.#index = snapshotIndex(snapshot);
    this.#term = snapshotTerm(snapshot);
    this.#confState = confState;
    // The snapshot may contain any of these proposals, so none of them may be proposed again.
    for (const proposal of this.#open.inRaft()) proposal.isRepeatable = false;
  }

  /** Returns false if the entry needs more steps. */
  #applyEntry(entry: Entry): boolean {
    const { applier, raft, clock } = this.#deps;
    switch (entry.type) {
      case EntryType.EntryNormal: {
        this.#deps.failpoint?.("beforeApplyOneEntryNormal");
        if (entry.data.length === 0) {
          applier.applyEmpty(entry.index, entry.term);
          this.#deps.termBegan();
          this.#advance(entry);
          // An empty entry starts a leader's term. Read index requests sent before it may have been
          // dropped, so repeat them.
          this.#reads.askAgain();
          return true;
        }
        this.#startedMs = clock.nowMs();
        const outcome = applier.apply(entry.index, entry.term, entry.data);
        return outcome !== undefined && this.#applied(entry, outcome);
      }
      case EntryType.EntryConfChange: {
        this.#deps.failpoint?.("beforeApplyOneConfChange");
        this.#settle(entry, applier.applyConfChange(entry.index, entry.term, entry.data, raft));
        this.#confState = confStateOf(raft);
        return this.#advance(entry);
      }
      default:
        throw new Error(`unknown entry type ${entry.type}`);
    }
  }

  #applied(entry: Entry, outcome: EntryOutcome): true {
    this.#meters.applied(entry, outcome, this.#startedMs, this.#deps.clock.nowMs());
    this.#settle(entry, outcome);
    return this.#advance(entry);
  }

  /** Passes an entry's outcome to its proposal, if this member made it. */
  #settle(entry: Entry, { requestId, outcome }: EntryOutcome): void {
    const proposal = this.#proposalOf(entry, requestId);
    proposal?.applied();
    if (outcome === errors.noSpace()) this.#deps.raiseNoSpace(() => proposal?.finish(outcome));
    // Without an outcome the caller times out, as in etcd.
    else if (outcome !== undefined) proposal?.finish(outcome);
  }

  /**
   * Finds this member's proposal for an entry. On the leader, the entry's tag points to it. An
   * entry that came over the network or from disk has no tag, so it is looked up by its request ID.
   */
  #proposalOf(entry: Entry, requestId: Id64): Proposal | undefined {
    const { tag } = entry;
    if (tag instanceof Proposal) {
      // Clear the tag, because the in-memory log keeps the entry and would keep the proposal alive.
      entry.tag = undefined;
      return tag;
    }
    const suffix = this.#open.size === 0 ? undefined : this.#ids.suffixOf(requestId);
    const found = suffix === undefined ? undefined : this.#open.find(suffix);
    // Check the state, because request IDs can repeat after a restart if the clock was set back.
    return found?.state === "inRaft" ? found : undefined;
  }
}

/** Returns Raft's current configuration, in the form in which snapshots record it. */
function confStateOf(raft: RawNode): ConfState {
  const { config } = raft.status();
  return {
    voters: [...config.incoming],
    learners: [...config.learners],
    votersOutgoing: [...config.outgoing],
    learnersNext: [...config.learnersNext],
    autoLeave: config.autoLeave,
  };
}
