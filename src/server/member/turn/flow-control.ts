// FlowControl decides when proposals and appends are passed to Raft. When the member falls behind
// with its writes, they wait here, which bounds its memory without rejecting requests. Heartbeats,
// votes and reads are never held back.
//
// It also recovers the proposals that a leader change has lost. Each proposal is bound to the term
// in which Raft accepted it. If an entry of a later term is applied while the proposal is still
// unapplied, the proposal can never be committed, so it is safe to propose it again
// (docs/adr/0035-orderly-stop.md).
import { assert } from "../../../base/index.ts";
import { Code, EtcdError, errors } from "../../../core/errors/index.ts";
import { type Message, MessageType } from "../../../core/raft/index.ts";
import { turnBytesMax } from "./apply-thread.ts";
import { HeldMessages, proposalDropped, type Stepped } from "./held-messages.ts";
import { MissedAppends } from "./missed-appends.ts";
import type { RaftLoopDeps } from "./raft-loop-deps.ts";
import type { OpenProposals } from "./open-proposals.ts";
import { lateWriteMs, type Proposal } from "./proposal.ts";
import { firstWithin, ProposalQueue } from "./proposal-queue.ts";

/**
 * Proposals wait while more committed entries than this are unapplied. At the same limit, etcd
 * rejects them (exceedsRequestLimit).
 */
const applyGapMax = 5000;
/**
 * The limit on the bytes that a leader has appended, or a follower has forwarded, but not yet
 * applied.
 */
const unappliedBytesMax = 16 * 1024 * 1024;

/**
 * The maximum size of a message of forwarded proposals. It is about the size of an append message,
 * and well below the 64 MiB that a peer accepts in one POST.
 */
const messageBytesMax = 1024 * 1024;

export interface FlowControlDeps extends Pick<RaftLoopDeps, "raft" | "clock" | "isBacklogged"> {
  readonly open: OpenProposals;
  /** Returns the number of committed entries that are not applied. */
  readonly applyGap: () => number;
  /** Returns the term of the last applied entry. */
  readonly appliedTerm: () => number;
  /** Returns true if a recent leadership transfer may be the reason why a proposal was dropped. */
  readonly wasTransferred: () => boolean;
}

/**
 * A message of proposals that was sent to the leader. It is outstanding while its last proposal is
 * in Raft.
 */
interface Forwarded {
  readonly last: Proposal;
  readonly bytes: number;
}

export class FlowControl {
  /** This member's waiting proposals. `#proposals` has those that followers have forwarded. */
  readonly own = new ProposalQueue();
  readonly #deps: FlowControlDeps;
  readonly #proposals = new HeldMessages();
  readonly #appends = new HeldMessages();
  readonly #missed = new MissedAppends();
  #forwarded: Forwarded[] = [];
  #forwardedBytes = 0;
  /** True if the last turn left local proposals waiting, which forwarded ones must not overtake. */
  #hasOlderOwn = false;
  /** A lower bound on the terms of this member's proposals that are in Raft and not yet applied. */
  #oldestTerm = Infinity;
  /** The last term in which this member proposed as the leader. */
  #ledTerm = 0;

  constructor(deps: FlowControlDeps) {
    this.#deps = deps;
  }

  /** True if another turn could make progress with something that is waiting. */
  get hasWork(): boolean {
    if (!this.#appends.isEmpty && this.#takesAppends()) return true;
    if (this.#oldestTerm < this.#deps.appliedTerm()) return true;
    if (this.own.isEmpty && this.#proposals.isEmpty) return false;
    return this.#mayPropose && (this.own.hasUrgent || !this.#isBehind());
  }

  /**
   * True if there is a leader to propose to. It is false on a leader that is transferring its
   * leadership, so proposals wait for the next leader, or for the transfer to fail.
   */
  get hasLeader(): boolean {
    const { raft } = this.#deps;
    return raft.lead !== 0n && (raft.lead !== raft.id || raft.takesProposals);
  }

  /**
   * True if proposals may be passed to Raft. After a term change, they wait until all proposals of
   * earlier terms are applied or known to be lost. Otherwise a repeated old write could overwrite a
   * newer one.
   */
  get #mayPropose(): boolean {
    return this.hasLeader && this.#oldestTerm >= this.#deps.raft.term;
  }

  /** Steps a peer's message into Raft, or holds it back. */
  receive(message: Message, stepped: Stepped | undefined): void {
    const { raft, clock } = this.#deps;
    if (message.type === MessageType.MsgApp) {
      if (this.#appends.isEmpty && this.#takesAppends()) return this.#step(message, stepped);
      // If there is no room to hold the append, it is dropped, and the leader sends it again.
      this.#appends.hold(message, undefined, clock.nowMs());
      return stepped?.(undefined);
    }
    if (message.type !== MessageType.MsgProp) return this.#step(message, stepped);
    const isNext = this.#proposals.isEmpty && !this.#hasOlderOwn;
    if (this.#mayPropose && isNext && !this.#isBehind()) return this.#step(message, stepped);
    // The transport limits the number of unsettled messages. Under load, only our limit in bytes
    // should apply, so settle a held message at once, unless it is waiting for a leader.
    const deferred = raft.lead === 0n ? stepped : undefined;
    if (!this.#proposals.hold(message, deferred, clock.nowMs())) stepped?.(proposalDropped());
    else if (deferred === undefined) stepped?.(undefined);
  }

  /** Passes waiting appends and proposals to Raft, as far as the limits allow in this turn. */
  release(): void {
    while (!this.#appends.isEmpty && this.#takesAppends())
      this.#step(this.#appends.takeOldest(), undefined);
    const appliedTerm = this.#deps.appliedTerm();
    if (this.#oldestTerm < appliedTerm) this.#recoverLost(appliedTerm);
    const isIdle = this.own.isEmpty && this.#proposals.isEmpty;
    if (!isIdle && this.#mayPropose) this.#releaseProposals();
    this.#hasOlderOwn = !this.own.isEmpty;
  }

  /**
   * Requeues the proposals that an earlier leader has lost, or fails those that are not safe to
   * repeat. Those whose clients have left are dropped later, by `#propose`.
   */
  #recoverLost(appliedTerm: number): void {
    const { open, clock, wasTransferred } = this.#deps;
    // Two kinds of proposal are not repeated once they are older than `lateWriteMs`, unless the
    // cause was a leadership transfer:
    //
    // - One that this member made as the leader. It may have been partitioned together with its
    //   client, which has since written elsewhere. etcd drops such a write too. (A forwarded write
    //   is repeated, since in etcd it also survives a leader that has only stalled.)
    // - An Unlock, because some clients give up on it without cancelling the call.
    const oldestMs = wasTransferred() ? -Infinity : clock.nowMs() - lateWriteMs;
    const again: Proposal[] = [];
    this.#oldestTerm = Infinity;
    for (const proposal of open.inRaft()) {
      const { term, isRepeatable, purpose, bytes, sinceMs } = proposal;
      const mayDoHarm =
        purpose === "unlock" || (term === this.#ledTerm && purpose !== "safeCleanUp");
      const isLate = mayDoHarm && sinceMs < oldestMs;
      if (term >= appliedTerm) this.#oldestTerm = Math.min(this.#oldestTerm, term);
      // Raft rejects a configuration change by emptying its entry, so one without bytes is not
      // repeated.
      else if (!isRepeatable || bytes === 0 || isLate) {
        proposal.finish(errors.timeoutDueToLeaderFail());
      } else {
        proposal.waitAgain();
        again.push(proposal);
      }
    }
    this.own.putBack(again);
  }

  /** Passes local and forwarded proposals to Raft, oldest first. */
  #releaseProposals(): void {
    if (!this.#proposals.isEmpty && !this.#isBehind()) {
      for (const { message, stepped } of this.#proposals.release(this.own.oldest?.sinceMs))
        this.#step(message, stepped);
    }
    if (!this.own.isEmpty && !this.#isBehind()) this.#propose(this.own.take(turnBytesMax));
    if (this.own.hasUrgent) this.#propose(this.own.takeUrgent());
  }

  /**
   * Stops counting the proposals that are in Raft against the limits. They may have been lost, and
   * must not block new ones until they time out. They may also still be applied, so they are not
   * sent again in this term.
   */
  forgetForwarded(): void {
    this.#forwarded = [];
    this.#forwardedBytes = 0;
    for (const proposal of this.#deps.open.inRaft()) proposal.releasePermit();
  }

  /** Drops the proposals of other members that have waited since `limitMs` or earlier. */
  expireHeld(limitMs: number): void {
    this.#proposals.expire(limitMs);
  }

  /** True if so much is uncommitted, unapplied or unwritten that further proposals must wait. */
  #isBehind(): boolean {
    const { raft, applyGap, isBacklogged } = this.#deps;
    if (applyGap() > applyGapMax || raft.uncommittedBytes >= unappliedBytesMax) return true;
    if (this.#forwardedBytes >= unappliedBytesMax) {
      this.#forwarded = this.#forwarded.filter(({ last }) => last.state === "inRaft");
      this.#forwardedBytes = this.#forwarded.reduce((sum, { bytes }) => sum + bytes, 0);
    }
    return this.#forwardedBytes >= unappliedBytesMax || isBacklogged();
  }

  #takesAppends(): boolean {
    return !this.#missed.isFull(this.#deps.raft) && !this.#deps.isBacklogged();
  }

  #step(message: Message, stepped: Stepped | undefined): void {
    if (message.type === MessageType.MsgApp) this.#missed.accepted(message);
    const refusal = this.#deps.raft.step(message);
    stepped?.(refusal === undefined ? undefined : new Error(refusal.message));
  }

  #propose(taken: Proposal[]): void {
    const { raft, clock } = this.#deps;
    const now = { nowMs: clock.nowMs(), term: raft.term };
    for (const proposal of taken) if (!proposal.isWanted(now)) proposal.drop();
    let left = taken.filter(({ state }) => state === "waiting");
    while (left.length > 0) {
      const part = raft.lead === raft.id ? left : this.#nextToForward(left);
      this.#proposeOrFail(part);
      // The callback of a rejected proposal may have cancelled another one.
      left = left.filter(({ state }) => state === "waiting");
    }
  }

  /** Returns the proposals of one message to the leader, and counts them as forwarded. */
  #nextToForward(proposals: Proposal[]): Proposal[] {
    while (this.#forwarded.length > 0 && this.#forwarded[0]!.last.state !== "inRaft") {
      this.#forwardedBytes -= this.#forwarded.shift()!.bytes;
    }
    assert(
      this.#forwardedBytes >= 0,
      "no more bytes are answered than were forwarded",
      this.#forwardedBytes,
    );
    const part = firstWithin(proposals, messageBytesMax);
    const bytes = part.reduce((sum, proposal) => sum + proposal.bytes, 0);
    this.#forwarded.push({ last: part.at(-1)!, bytes });
    this.#forwardedBytes += bytes;
    return part;
  }

  #proposeOrFail(proposals: Proposal[]): void {
    const { raft } = this.#deps;
    const { term } = raft;
    this.#oldestTerm = Math.min(this.#oldestTerm, term);
    if (raft.lead === raft.id) this.#ledTerm = term;
    const entries = proposals.map((proposal) => proposal.enterRaft(term));
    const refusal = raft.proposeEntries(entries, term);
    if (refusal === undefined) return;
    const outcome = new EtcdError(Code.Unknown, refusal.message);
    for (const proposal of proposals) proposal.finish(outcome);
  }
}
