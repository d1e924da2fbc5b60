// Loads the entries that one member has missed from the log's files, one read at a time.
import { assert, errorText, type Id64, type Job } from "../../../base/index.ts";
import type { Entry } from "../../../core/raft/index.ts";
import { type Cancel, type Clock, DiskError, drive } from "../../../io/host/index.ts";
import { type LogHistory, type SegmentName, WalError } from "../../../io/wal/index.ts";
import {
  type EntryNote,
  type LeaderFacts,
  type MissedRange,
  refusalOf,
  refusalToContinue,
} from "./rules.ts";

export interface LeaderState extends LeaderFacts {
  readonly applied: { readonly index: number; readonly term: number | undefined };
  /** The last entry in the database, which the facts describe. After a start it may not be applied yet. */
  readonly consistentIndex: number;
  /** Whether etcd would still have the entries in memory, so that no rule applies to them. */
  readonly isRecent: boolean;
}

export interface ReplayDeps {
  readonly member: Id64;
  readonly history: LogHistory<EntryNote>;
  readonly clock: Clock;
  readonly stateAfter: (index: number) => LeaderState;
  readonly began: (range: MissedRange) => void;
  /** Raft's last question can now be answered. */
  readonly loaded: () => void;
  readonly refused: (reason: string) => void;
  /** `damaged` is undefined if the error says nothing about a file's content. */
  readonly failed: (reason: string, damaged: SegmentName | undefined) => void;
}

export const filesAreGone = "the log files do not reach back that far";

export class Replay {
  /** The rules were checked for the entries after this index. */
  readonly fromIndex: number;
  readonly #deps: ReplayDeps;
  /** The outline's entries up to this index are committed. */
  #committedIndex = 0;
  #entries: Entry[] = [];
  #isLoading = false;
  #cancel: Cancel = () => {};
  #progress = { steps: -1, sinceMs: 0 };

  constructor(deps: ReplayDeps, fromIndex: number) {
    this.#deps = deps;
    this.fromIndex = fromIndex;
  }

  term(index: number): number | "loading" {
    assert(index >= this.fromIndex, "only a range that was checked is sent", index, this.fromIndex);
    if (index >= this.#committedIndex) return this.#load(this.#scanning(index));
    const term = this.#deps.history.outline.term(index);
    // A scan that has discarded this entry will end in a refusal.
    assert(term !== undefined || this.#isLoading, "a checked entry stays in the outline", index);
    return term ?? "loading";
  }

  entriesAfter(index: number): Entry[] | "loading" {
    const entries = this.#entries;
    this.#entries = [];
    return entries[0]?.index === index + 1 ? entries : this.#load(this.#reading(index + 1));
  }

  findConflictByTerm(index: number, term: number): number {
    if (index > this.#committedIndex) return index;
    return this.#deps.history.outline.findConflictByTerm(index, term);
  }

  /** For how long a read has not advanced. Call it regularly. */
  stalledMs(nowMs: number): number {
    const { steps } = this.#deps.history;
    if (!this.#isLoading || steps !== this.#progress.steps)
      this.#progress = { steps, sinceMs: nowMs };
    return nowMs - this.#progress.sinceMs;
  }

  stop(): void {
    this.#cancel();
  }

  #load(job: Job<string | undefined>): "loading" {
    if (this.#isLoading) return "loading";
    this.#isLoading = true;
    this.#cancel = drive(this.#deps.clock, this.#reporting(job));
    return "loading";
  }

  /** `job` returns the reason for a snapshot, if there is one. */
  *#reporting(job: Job<string | undefined>): Job {
    const { history, loaded, refused, failed } = this.#deps;
    // Raft is asking, and must not be changed meanwhile.
    yield;
    let refusal: string | undefined;
    try {
      refusal = yield* job;
    } catch (error) {
      if (!(error instanceof WalError || error instanceof DiskError)) throw error;
      const isDamage = error instanceof WalError && error.code !== "fileNotFound";
      return failed(errorText(error), isDamage ? history.segment : undefined);
    }
    if (refusal !== undefined) return refused(refusal);
    this.#isLoading = false;
    loaded();
  }

  *#scanning(index: number): Job<string | undefined> {
    const { member, history, stateAfter, began } = this.#deps;
    const { outline } = history;
    const isFirst = this.#committedIndex === 0;
    // The scan takes the synced position in this same step, so it covers all that is applied.
    const leader = stateAfter(index);
    yield* history.scanning();
    const { applied, consistentIndex } = leader;
    const previousTerm = outline.term(index);
    if (previousTerm === undefined || outline.firstIndex > this.fromIndex) return filesAreGone;
    const endsLikeMemory =
      applied.term !== undefined && outline.term(applied.index) === applied.term;
    if (!endsLikeMemory || outline.lastIndex < consistentIndex)
      return "the log files do not end with the applied entries";
    assert(applied.index > index, "entries that have left the memory are applied", index);
    const range = {
      member,
      previousTerm,
      entries: outline.lastIndex - index,
      bytes: outline.bytesAfter(index),
      notes: outline.notesAfter(index),
    };
    const rules = isFirst ? refusalOf : refusalToContinue;
    const refusal = leader.isRecent ? undefined : rules(range, leader);
    if (refusal !== undefined) return refusal;
    this.#committedIndex = applied.index;
    if (isFirst) began(range);
    return undefined;
  }

  *#reading(index: number): Job<undefined> {
    assert(index <= this.#committedIndex, "only committed entries are read", index);
    const entries = yield* this.#deps.history.reading(index);
    this.#entries = entries.slice(0, this.#committedIndex - index + 1);
    return undefined;
  }
}
