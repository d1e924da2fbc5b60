// Decides when raft gets proposals and appends. A member that is behind with its writes lets them wait,
// so its memory stays bounded and nobody is refused. Heartbeats, votes and reads always pass.
//
// A proposal is bound to the term in which raft takes it. When an entry of a later term is applied, an
// unapplied proposal is therefore lost for certain, and is proposed again (docs/adr/0035-orderly-stop.md).
import { assert } from "../../../base/index.ts";
import { Code, EtcdError, errors } from "../../../core/errors/index.ts";
import { type Entry, type Message, MessageType, payloadSize } from "../../../core/raft/index.ts";
import { turnBytesMax } from "./apply-thread.ts";
import { HeldMessages, proposalDropped, type Stepped } from "./held-messages.ts";
import type { RaftLoopDeps, Settled } from "./raft-loop-deps.ts";
import { forwardable, ProposalQueue } from "./proposal-queue.ts";
import { isAwaited, type Wait, type Waiting } from "./wait.ts";

/** Committed entries that may be unapplied. etcd refuses proposals here (exceedsRequestLimit). */
const applyGapMax = 5000;
/** Bytes that a leader has in its log, or a follower has forwarded, and that are not applied yet. */
const unappliedBytesMax = 16 * 1024 * 1024;

/** After a failover, an older write is not proposed again: its client may have written elsewhere since. */
const repeatedAgeMsMax = 1000;

const isAbandoned = ({ tag }: Entry): boolean =>
  (tag as Waiting<Settled>).origin?.isAbandoned === true;

export interface FlowControlDeps extends Pick<
  RaftLoopDeps,
  "raft" | "clock" | "isBacklogged" | "timeoutError"
> {
  readonly wait: Wait<Settled>;
  /** Returns the number of committed entries that are not applied. */
  readonly applyGap: () => number;
  /** Returns the term of the last applied entry. */
  readonly appliedTerm: () => number;
  /** Whether a leadership transfer may be what has dropped a proposal. */
  readonly wasTransferred: () => boolean;
}

/** A message of proposals that went to the leader. It is done when its last caller is answered. */
interface Forwarded {
  readonly last: unknown;
  readonly bytes: number;
}

export class FlowControl {
  readonly own = new ProposalQueue();
  readonly #deps: FlowControlDeps;
  readonly #proposals = new HeldMessages();
  readonly #appends = new HeldMessages();
  #forwarded: Forwarded[] = [];
  #forwardedBytes = 0;
  /** Whether own proposals were left waiting by the last turn. Those of others must not overtake them. */
  #hasOlderOwn = false;
  /** No own proposal that raft has taken, and that is still unapplied, has an earlier term. */
  #oldestTerm = Infinity;

  constructor(deps: FlowControlDeps) {
    this.#deps = deps;
  }

  /** Whether something waits that raft would now take. */
  get hasWork(): boolean {
    if (!this.#appends.isEmpty && !this.#deps.isBacklogged()) return true;
    if (this.#oldestTerm < this.#deps.appliedTerm()) return true;
    if (this.own.isEmpty && this.#proposals.isEmpty) return false;
    return this.#mayPropose && (this.own.hasUrgent || !this.#isBehind());
  }

  /** A leader that is handing over takes nothing. The next leader, or this one again, does. */
  get #hasLeader(): boolean {
    const { raft } = this.#deps;
    return raft.lead !== 0n && (raft.lead !== raft.id || raft.takesProposals);
  }

  /** Newer writes wait until the lost ones are known, so that an old value cannot overwrite theirs. */
  get #mayPropose(): boolean {
    return this.#hasLeader && this.#oldestTerm >= this.#deps.raft.term;
  }

  /** Steps a message of another member into raft, or holds it. */
  receive(message: Message, stepped: Stepped | undefined): void {
    const { raft, clock, isBacklogged } = this.#deps;
    if (message.type === MessageType.MsgApp) {
      if (this.#appends.isEmpty && !isBacklogged()) return this.#step(message, stepped);
      // The leader sends an append again if it does not fit here.
      this.#appends.hold(message, undefined, clock.nowMs());
      return stepped?.(undefined);
    }
    if (message.type !== MessageType.MsgProp) return this.#step(message, stepped);
    const isNext = this.#proposals.isEmpty && !this.#hasOlderOwn;
    if (this.#mayPropose && isNext && !this.#isBehind()) return this.#step(message, stepped);
    // The transport limits the number of unanswered messages. Under load, the limit in bytes must decide.
    const deferred = raft.lead === 0n ? stepped : undefined;
    if (!this.#proposals.hold(message, deferred, clock.nowMs())) stepped?.(proposalDropped());
    else if (deferred === undefined) stepped?.(undefined);
  }

  /** Gives raft as much of what waits as it may have in this turn. */
  release(): void {
    if (!this.#appends.isEmpty && !this.#deps.isBacklogged()) this.#stepAll(this.#appends);
    const appliedTerm = this.#deps.appliedTerm();
    if (this.#oldestTerm < appliedTerm) this.#recoverLost(appliedTerm);
    const isIdle = this.own.isEmpty && this.#proposals.isEmpty;
    if (!isIdle && this.#mayPropose) this.#releaseProposals();
    this.#hasOlderOwn = !this.own.isEmpty;
  }

  /** Queues the proposals again that an earlier leader has dropped. */
  #recoverLost(appliedTerm: number): void {
    const { wait, clock, wasTransferred } = this.#deps;
    const oldestMs = wasTransferred() ? -Infinity : clock.nowMs() - repeatedAgeMsMax;
    const again: Entry[] = [];
    this.#oldestTerm = Infinity;
    for (const waiting of wait.proposed()) {
      const { entry, term } = waiting;
      if (term >= appliedTerm) this.#oldestTerm = Math.min(this.#oldestTerm, term);
      // Raft empties a change of the configuration that it refuses.
      else if (entry === undefined || entry.data.length === 0 || waiting.sinceMs < oldestMs) {
        wait.settle(waiting, errors.timeoutDueToLeaderFail());
      } else {
        waiting.term = 0;
        waiting.entry = { ...entry, term: 0, index: 0, tag: waiting };
        again.push(waiting.entry);
      }
    }
    this.own.putBack(again);
  }

  /** Releases the oldest first, whichever member they came from. */
  #releaseProposals(): void {
    if (!this.#proposals.isEmpty && !this.#isBehind()) {
      const oldest = this.own.entries[0]?.tag as Waiting<Settled> | undefined;
      this.#stepAll(this.#proposals, oldest?.sinceMs);
    }
    if (!this.own.isEmpty && !this.#isBehind()) this.#propose(this.own.take(turnBytesMax));
    if (this.own.hasUrgent) this.#propose(this.own.takeUrgent());
  }

  /** What went to the old leader may be lost, and must not hold up new proposals. */
  leaderChanged(): void {
    this.#forwarded = [];
    this.#forwardedBytes = 0;
  }

  /** Drops what has waited since `limitMs` or earlier. Returns how many own callers it failed. */
  expire(limitMs: number): number {
    this.#proposals.expire(limitMs);
    let [expired, failed] = [0, 0];
    for (const { tag } of this.own.entries) {
      const waiting = tag as Waiting<Settled>;
      if (waiting.sinceMs > limitMs) continue;
      expired++;
      if (isAwaited(waiting)) failed++;
      this.#deps.wait.settle(waiting, this.timeoutError(waiting.sinceMs));
    }
    if (expired > 0) this.own.dropSettled();
    return failed;
  }

  /** The error of a proposal that raft never got. Without a leader, etcd returns that of the context. */
  timeoutError(sinceMs: number): EtcdError {
    return this.#hasLeader ? this.#deps.timeoutError(sinceMs) : errors.contextDeadlineExceeded();
  }

  #isBehind(): boolean {
    const { raft, applyGap, isBacklogged } = this.#deps;
    if (applyGap() > applyGapMax || raft.uncommittedBytes >= unappliedBytesMax) return true;
    if (this.#forwardedBytes >= unappliedBytesMax) {
      this.#forwarded = this.#forwarded.filter(({ last }) => isAwaited(last));
      this.#forwardedBytes = this.#forwarded.reduce((sum, { bytes }) => sum + bytes, 0);
    }
    return this.#forwardedBytes >= unappliedBytesMax || isBacklogged();
  }

  #step(message: Message, stepped: Stepped | undefined): void {
    const refusal = this.#deps.raft.step(message);
    stepped?.(refusal === undefined ? undefined : new Error(refusal.message));
  }

  #stepAll(held: HeldMessages, limitMs?: number): void {
    for (const { message, stepped } of held.release(limitMs)) this.#step(message, stepped);
  }

  /** Fails the proposals whose clients have given up, and returns the others. */
  #withoutAbandoned(entries: Entry[]): Entry[] {
    if (!entries.some(isAbandoned)) return entries;
    const wanted = entries.filter((entry) => !isAbandoned(entry));
    for (const { tag } of entries.filter(isAbandoned))
      this.#deps.wait.settle(tag as Waiting<Settled>, errors.contextCanceled());
    return wanted;
  }

  #propose(taken: Entry[]): void {
    const { raft } = this.#deps;
    const entries = this.#withoutAbandoned(taken);
    if (entries.length === 0) return;
    if (raft.lead === raft.id) return this.#proposeOrFail(entries);
    while (this.#forwarded.length > 0 && !isAwaited(this.#forwarded[0]!.last)) {
      this.#forwardedBytes -= this.#forwarded.shift()!.bytes;
    }
    assert(this.#forwardedBytes >= 0, "no more bytes are answered than were forwarded");
    for (const part of forwardable(entries)) {
      const bytes = payloadSize(part);
      this.#forwarded.push({ last: part.at(-1)!.tag, bytes });
      this.#forwardedBytes += bytes;
      this.#proposeOrFail(part);
    }
  }

  #proposeOrFail(entries: Entry[]): void {
    const { raft } = this.#deps;
    const { term } = raft;
    this.#oldestTerm = Math.min(this.#oldestTerm, term);
    for (const { tag } of entries) (tag as Waiting<Settled>).term = term;
    const refusal = raft.proposeEntries(entries, term);
    if (refusal === undefined) return;
    const outcome = new EtcdError(Code.Unknown, refusal.message);
    for (const { tag } of entries) this.#deps.wait.settle(tag as Waiting<Settled>, outcome);
  }
}
