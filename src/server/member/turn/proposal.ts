// The state of one write on the member that received it, from the request to the response (etcd's
// processInternalRaftRequestOnce).
import { assert } from "../../../base/index.ts";
import { errors } from "../../../core/errors/index.ts";
import type { InternalRaftRequestRequestCase } from "../../../core/proto/index.ts";
import { type Entry, type EntryType, newEntry } from "../../../core/raft/index.ts";
import type { Purpose } from "./owner.ts";
import type { Settled } from "./raft-loop-deps.ts";

/**
 * A proposal moves through these states in order, and can finish from any of them.
 *
 * - queued: it is waiting for the scheduler, for cold records, or for a write permit.
 * - waiting: its entry is encoded, and is waiting for `FlowControl` to pass it to Raft.
 * - inRaft: Raft has accepted it, so it may be committed. It returns to "waiting" if a later term
 *   shows that it was lost.
 * - applied: it has been applied, but its response may be delayed, as while an alarm is raised.
 * - finished: its callback has been called, and its resources have been released.
 */
export type ProposalState = "queued" | "waiting" | "inRaft" | "applied" | "finished";

export type ProposalKind = InternalRaftRequestRequestCase | "confChange";

export interface Releasable {
  release(): void;
}

export interface ProposalHost {
  /** Called once, before the proposal's callback. `from` is the state in which it finished. */
  finished(proposal: Proposal, from: ProposalState, outcome: Settled): void;
}

/**
 * After this long, a client may have moved on to another member, so its old write is no longer safe
 * to apply.
 */
export const lateWriteMs = 1000;

export class Proposal {
  readonly kind: ProposalKind;
  /** The part of the request id that counts up. */
  readonly suffix: number;
  /** When the whole request had arrived. The request timeout counts from this time in every state. */
  readonly sinceMs: number;
  /** An urgent proposal waits only for a leader, and overtakes those that flow control holds back. */
  isUrgent = false;
  /** Whether it may go to the next leader if this one loses it. */
  isRepeatable = true;
  purpose: Purpose | undefined = undefined;
  /** Whether it must be dropped if its client had already hung up when the member read the request. */
  needsLiveClient = false;
  readonly #host: ProposalHost;
  #state: ProposalState = "queued";
  #settle: ((outcome: Settled) => void) | undefined;
  #entry: Entry | undefined;
  #term = 0;
  /**
   * The last time and the last term in which it may be passed to Raft. Both are Infinity until it
   * is abandoned.
   */
  #wantedUntilMs = Infinity;
  #wantedUntilTerm = Infinity;
  #permit: Releasable | undefined;
  #held: Releasable[] | undefined;

  constructor(
    host: ProposalHost,
    { kind, suffix, sinceMs }: Pick<Proposal, "kind" | "suffix" | "sinceMs">,
    settle: (outcome: Settled) => void,
  ) {
    this.#host = host;
    this.kind = kind;
    this.suffix = suffix;
    this.sinceMs = sinceMs;
    this.#settle = settle;
  }

  get state(): ProposalState {
    return this.#state;
  }
  /** True if Raft does not have it, so that finishing it now guarantees that it is never applied. */
  get isBeforeRaft(): boolean {
    return this.#state === "queued" || this.#state === "waiting";
  }
  /** The term in which raft took it. */
  get term(): number {
    return this.#term;
  }
  /** The size of its entry; 0 without one. */
  get bytes(): number {
    return this.#entry?.data.length ?? 0;
  }
  get isAbandoned(): boolean {
    return this.#wantedUntilTerm !== Infinity;
  }

  isWanted({ nowMs, term }: { nowMs: number; term: number }): boolean {
    return nowMs <= this.#wantedUntilMs && term <= this.#wantedUntilTerm;
  }

  /** Holds a write permit until the proposal finishes, or until `releasePermit` is called. */
  holdPermit(permit: Releasable): void {
    assert(
      this.#state === "queued" && this.#permit === undefined,
      "a proposal passes the gate once",
    );
    this.#permit = permit;
  }

  /**
   * Releases the permit early. A proposal that may be lost must not block others until it times
   * out.
   */
  releasePermit(): void {
    this.#permit?.release();
    this.#permit = undefined;
  }

  /** Holds a resource until the proposal finishes. */
  hold(resource: Releasable): void {
    if (this.#state === "finished") resource.release();
    else (this.#held ??= []).push(resource);
  }

  /**
   * Attaches the encoded Raft entry, and moves the proposal from queued to waiting. The entry carries the
   * proposal as raft's `tag`.
   */
  wait(type: EntryType, data: Uint8Array): void {
    this.#move("queued", "waiting");
    this.#entry = newEntry(type, data, this);
  }

  /** Moves to "inRaft" and returns the entry, which Raft appends either in this term or not at all. */
  enterRaft(term: number): Entry {
    this.#move("waiting", "inRaft");
    this.#term = term;
    return this.#entry!;
  }

  /** Moves back to "waiting". Only for a proposal that is known to be lost. */
  waitAgain(): void {
    this.#move("inRaft", "waiting");
    this.#entry = { ...this.#entry!, term: 0, index: 0, tag: this };
  }

  applied(): void {
    if (this.#state !== "finished") this.#move("inRaft", "applied");
  }

  /**
   * Records that the client has left. Raft may still get the proposal until `untilMs`, but only in
   * this term.
   */
  abandon({ untilMs, term }: { untilMs: number; term: number }): void {
    this.#wantedUntilMs = untilMs;
    // If it was in Raft before, use that term, so that it is not repeated for a later leader.
    this.#wantedUntilTerm = this.#term === 0 ? term : this.#term;
  }

  /** Drops an abandoned proposal, unless raft has taken it. */
  drop(): void {
    if (this.isBeforeRaft) this.finish(errors.contextCanceled());
  }

  /** Releases the proposal's resources and calls its callback. Further calls do nothing. */
  finish(outcome: Settled): void {
    const [settle, held, from] = [this.#settle, this.#held, this.#state];
    if (settle === undefined) return;
    this.#state = "finished";
    this.#settle = this.#entry = this.#held = undefined;
    this.releasePermit();
    if (held !== undefined) for (const resource of held) resource.release();
    this.#host.finished(this, from, outcome);
    settle(outcome);
  }

  #move(from: ProposalState, to: ProposalState): void {
    assert(this.#state === from, "a proposal goes through its states in order");
    this.#state = to;
  }
}
