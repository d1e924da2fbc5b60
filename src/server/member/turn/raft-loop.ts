// The loop that drives raft. Everything that may happen to a member gathers in its inbox; a turn takes all of
// it, steps raft once and carries out what raft asks for (docs/adr/0002-pure-core-and-turn.md).
import { assert, type Id64 } from "../../../base/index.ts";
import type { AuthInfo } from "../../../core/auth/index.ts";
import { Code, EtcdError, errors } from "../../../core/errors/index.ts";
import {
  type ConfChange,
  type ConfState,
  encodeConfChange,
  encodeInternalRaftRequest,
  type InternalRaftRequestRequestCase,
  makeInternalRaftRequest,
  makeRequestHeader,
} from "../../../core/proto/index.ts";
import {
  type Entry,
  EntryType,
  type Message,
  MessageType,
  newEntry,
  type RawNode,
  type Snapshot,
  snapshotIndex,
} from "../../../core/raft/index.ts";
import { AppendThread } from "./append-thread.ts";
import { AppliedEntries } from "./applied-entries.ts";
import { ApplyThread, turnBytesMax } from "./apply-thread.ts";
import { CurrentReads } from "./current-reads.ts";
import { exceedsApplyGap, forwardable, HeldProposals, type Stepped } from "./held-proposals.ts";
import { MemoryCompaction } from "./memory-compaction.ts";
import { MemberMeters } from "./meters.ts";
import { ReadIndex, type ReadDone } from "./read-index.ts";
import type { MemberParts, MemberSettings, Settled } from "./member-parts.ts";
import { slowReadLog } from "./slow-read-log.ts";
import { contextOf, RequestIds } from "./request-ids.ts";
import { TermGuard } from "./term-guard.ts";
import { Ticker } from "./ticker.ts";
import { isAwaited, Wait, type Waiting } from "./wait.ts";

// What may wait for a turn, or for a leader. etcd has no such limit: there each waiting call costs a
// goroutine, here nothing but these bytes would stop it.
const waitingProposalBytesMax = 64 * 1024 * 1024;

export type { Settled } from "./member-parts.ts";

const isForStorage = ({ type }: Message): boolean =>
  type === MessageType.MsgStorageAppend || type === MessageType.MsgStorageApply;

export class RaftLoop {
  readonly settings: MemberSettings;
  readonly ids: RequestIds;
  readonly meters: MemberMeters;
  readonly current: CurrentReads;
  readonly #parts: MemberParts;
  readonly #wait = new Wait<Settled>();
  readonly #reads: ReadIndex;
  // The inbox.
  #proposals: Entry[] = [];
  #proposalBytes = 0;
  #messages: Message[] = [];
  #stepped: (Stepped | undefined)[] = [];
  #requests: ((raft: RawNode) => void)[] = [];
  readonly #forwarded = new HeldProposals();
  #ticks = 0;
  /** What goes to others at the end of this turn: most of it only says what is committed. */
  #late: Message[] = [];
  #turnIsDue = false;
  #stopped = false;
  #isAlone = false;
  readonly #ticker: Ticker;
  #lead: Id64 = 0n;
  #hadLeader = false;
  #committedIndex = 0;
  readonly #applied: AppliedEntries;
  readonly #applying: ApplyThread;
  readonly #memory: MemoryCompaction;
  readonly #terms: TermGuard;
  readonly #appending: AppendThread;

  constructor(parts: MemberParts) {
    this.#parts = parts;
    this.#terms = new TermGuard(parts.storage.initialState().hardState, parts.send);
    this.settings = parts.settings;
    this.#memory = new MemoryCompaction(parts);
    this.current = new CurrentReads(this, parts);
    this.meters = new MemberMeters(parts.log, parts.settings.warningApplyMs);
    this.#committedIndex = parts.appliedIndex;
    this.ids = new RequestIds(parts.settings.id, parts.clock.wallMs());
    this.#reads = new ReadIndex(
      {
        ask: (context) => parts.raft.readIndex(context),
        nextContext: () => contextOf(this.ids.next()),
        nowMs: () => parts.clock.nowMs(),
        onSlow: slowReadLog(parts.log, parts.settings.requestTimeoutMs),
      },
      { timeoutMs: parts.settings.requestTimeoutMs, counts: this.meters.reads },
    );
    this.#ticker = new Ticker(parts.clock, parts.settings.heartbeatMs, () => {
      this.#ticks++;
      this.turn();
    });
    const { ids, meters } = this;
    this.#applied = new AppliedEntries({
      parts,
      ids,
      meters,
      wait: this.#wait,
      reads: this.#reads,
    });
    this.#applying = new ApplyThread({
      entries: this.#applied,
      reads: this.#reads,
      memory: this.#memory,
      clock: parts.clock,
      pauseMs: parts.settings.applyPauseMs ?? 0,
      answerNow: (responses) => this.#deliver(responses),
      answerNextTurn: (response) => this.receive(response),
      wake: () => this.wake(),
    });
    this.#appending = new AppendThread(parts, {
      state: this,
      terms: this.#terms,
      applying: this.#applying,
      install: (snapshot) => this.#install(snapshot),
      deliver: (responses) => this.#deliver(responses),
      giveUp: (error) => this.#giveUp(error),
      orGiveUp: (run) => this.#orGiveUp(run),
    });
  }

  get lead(): Id64 {
    return this.#lead;
  }
  get isLeader(): boolean {
    return this.#lead === this.settings.id;
  }
  get term(): number {
    return this.#parts.raft.term;
  }
  get committedIndex(): number {
    return this.#committedIndex;
  }
  get appliedIndex(): number {
    return this.#applied.index;
  }
  /** Proposals that wait for their answer. */
  get pendingProposals(): number {
    return this.#wait.size;
  }
  get isStopped(): boolean {
    return this.#stopped;
  }
  get confState(): ConfState {
    return this.#applied.confState;
  }

  /** Begins to tick. A member that is the only voter begins its first term at once. */
  start(): void {
    this.#isAlone = true;
    this.#ticker.start();
    this.wake();
  }

  stop(): void {
    if (this.#stopped) return;
    this.#stopped = true;
    this.#ticker.stop();
    this.#reads.stop();
    this.current.settle();
    this.#wait.settleAll(errors.stopped());
  }

  /**
   * Proposes a request. `settle` is called once: after the entry is applied here, or with a refusal or
   * timeout. `request` is copied before return. `info` identifies the user while auth is on.
   */
  propose(
    kind: InternalRaftRequestRequestCase,
    request: Uint8Array,
    settle: (outcome: Settled) => void,
    info?: AuthInfo,
  ): void {
    if (this.#stopped) return settle(errors.stopped());
    const gap = this.#committedIndex - this.#applied.index;
    if (exceedsApplyGap(gap, kind, this.settings.prioritizesRevokes)) {
      return settle(errors.requestTooManyRequests());
    }
    const suffix = this.ids.nextSuffix();
    const header = makeRequestHeader({ ID: this.ids.whole(suffix) });
    if (info !== undefined) {
      header.username = info.username;
      header.authRevision = info.revision;
    }
    const data = encodeInternalRaftRequest(
      makeInternalRaftRequest({ header, request: { case: kind, value: request } }),
    );
    if (data.length > this.settings.maxRequestBytes) return settle(errors.requestTooLarge());
    if (this.#proposalBytes + data.length > waitingProposalBytesMax) {
      return settle(errors.requestTooManyRequests());
    }
    this.#proposalBytes += data.length;
    const waiting = this.#wait.open(suffix, this.#parts.clock.nowMs(), settle);
    this.#proposals.push(newEntry(EntryType.EntryNormal, data, waiting));
    this.wake();
  }

  /** Puts a change of the configuration into the log; its id is set here. As `propose`. */
  proposeConfChange(change: ConfChange, settle: (outcome: Settled) => void): void {
    if (this.#stopped) return settle(errors.stopped());
    const suffix = this.ids.nextSuffix();
    const data = encodeConfChange({ ...change, id: this.ids.whole(suffix) });
    this.#proposalBytes += data.length;
    const waiting = this.#wait.open(suffix, this.#parts.clock.nowMs(), settle);
    this.#proposals.push(newEntry(EntryType.EntryConfChange, data, waiting));
    this.wake();
  }

  /** Calls back when a read of this member's state is linearizable. */
  readIndex(done: ReadDone): void {
    if (this.#stopped) return done(errors.stopped());
    if (this.#reads.isFull) return done(errors.requestTooManyRequests());
    this.#reads.join(done);
    this.wake();
  }

  /** A message of a peer. `stepped` is called when raft has taken it, or with why it has not. */
  receive(message: Message, stepped?: Stepped): void {
    this.#messages.push(message);
    this.#stepped.push(stepped);
    this.wake();
  }

  /** Asks raft itself in the next turn, between messages and proposals: a transfer, a report. */
  request(ask: (raft: RawNode) => void): void {
    this.#requests.push(ask);
    this.wake();
  }

  /** Asks for a turn, also when nothing is in the inbox. */
  wake(): void {
    if (this.#turnIsDue || this.#stopped) return;
    this.#turnIsDue = true;
    this.#parts.clock.later(this.#dueTurn);
  }

  /** Only this turn clears the flag. Otherwise each tick would add a chain of turns to every round. */
  readonly #dueTurn = (): void => {
    this.#turnIsDue = false;
    this.turn();
  };

  /** Takes all that has come, steps once, hands out once. */
  turn(): void {
    if (this.#stopped || this.#parts.hold?.isHeld === true) return;
    this.#orGiveUp(() => {
      this.#stepInbox();
      this.#applying.beginTurn();
      this.#carryOutAll();
      if (this.#isAlone) this.#campaignAlone();
      // Followers learn of a commit before clients do, because a client may read from one next.
      this.#sendLate();
      this.#reads.applied(this.#applied.index);
      this.current.settle();
      this.#parts.endTurn();
    });
  }

  #orGiveUp(run: () => void): void {
    try {
      run();
    } catch (error) {
      this.#giveUp(error as Error);
    }
  }

  /** A member alone need not wait for an election timeout: nobody else can be leading. */
  #campaignAlone(): void {
    const { raft, settings } = this.#parts;
    if (raft.lead !== 0n || raft.committed === 0 || raft.applied < raft.committed) return;
    this.#isAlone = false;
    const { voters } = this.#applied.confState;
    if (voters.length !== 1 || voters[0] !== settings.id) return;
    raft.campaign();
    this.#carryOutAll();
  }

  #giveUp(error: Error): void {
    if (this.#stopped) return;
    this.stop();
    this.#parts.fail(error);
  }

  #stepInbox(): void {
    const { raft } = this.#parts;
    if (this.#ticks > 0) {
      for (; this.#ticks > 0; this.#ticks--) raft.tick();
      this.#reads.tick();
      const limitMs = this.#parts.clock.nowMs() - this.settings.requestTimeoutMs;
      if (this.#proposals.length > 0) this.#expireHeld(limitMs);
      this.meters.proposalsFailed += this.#wait.expire(limitMs, this.#parts.timeoutError);
      this.#forwarded.expire(limitMs);
    }
    if (this.#messages.length > 0) this.#stepMessages();
    if (this.#requests.length > 0) {
      const requests = this.#requests;
      this.#requests = [];
      for (const ask of requests) ask(raft);
    }
    if (this.#proposals.length > 0) this.#stepProposals();
    if (this.#knowsCommit()) this.#reads.start();
  }

  #stepMessages(): void {
    const { raft, clock } = this.#parts;
    const messages = this.#messages;
    const stepped = this.#stepped;
    this.#messages = [];
    this.#stepped = [];
    for (let at = 0; at < messages.length; at++) {
      const message = messages[at]!;
      const told = stepped[at];
      if (message.type === MessageType.MsgProp && raft.lead === 0n) {
        this.#forwarded.hold(message, told, clock.nowMs());
        continue;
      }
      const refusal = raft.step(message);
      told?.(refusal === undefined ? undefined : new Error(refusal.message));
    }
  }

  /** Without a leader proposals wait here, as etcd's Propose does; their callers time out. */
  #stepProposals(): void {
    const { raft } = this.#parts;
    if (raft.lead === 0n) return;
    const [proposals, bytes] = this.#takeProposals();
    const left = this.#proposals.length;
    if (raft.lead !== this.settings.id) {
      for (const part of forwardable(proposals)) this.#propose(part, 0);
    } else this.#propose(proposals, bytes);
    // More are left when a transfer of the leadership gave them back: those wait for its end.
    if (left > 0 && this.#proposals.length === left) this.wake();
  }

  /** What one turn proposes, and its bytes; for the rest there is another turn. */
  #takeProposals(): [proposals: Entry[], bytes: number] {
    const [all, allBytes] = [this.#proposals, this.#proposalBytes];
    let [count, bytes] = [all.length, allBytes];
    if (allBytes > turnBytesMax) {
      [count, bytes] = [0, 0];
      do bytes += all[count++]!.data.length;
      while (count < all.length && bytes + all[count]!.data.length <= turnBytesMax);
    }
    this.#proposals = count === all.length ? [] : all.slice(count);
    this.#proposalBytes = allBytes - bytes;
    return [count === all.length ? all : all.slice(0, count), bytes];
  }

  #propose(proposals: Entry[], bytes: number): void {
    const refusal = this.#parts.raft.proposeEntries(proposals);
    if (refusal === undefined) return;
    if (
      refusal.kind === "proposal dropped" &&
      refusal.reason === "leadership transfer in progress"
    ) {
      // The next leader gets these proposals. If the transfer fails, this member takes them.
      this.#proposals = [...proposals, ...this.#proposals];
      this.#proposalBytes += bytes;
      return;
    }
    const outcome = new EtcdError(Code.Unknown, refusal.message);
    for (const { tag } of proposals) this.#wait.settle(tag as Waiting<Settled>, outcome);
  }

  /**
   * Expires proposals that wait for a leader, as etcd's Propose ends with its context. Those whose
   * caller has left are dropped, so that a later leader does not run them.
   */
  #expireHeld(limitMs: number): void {
    for (const { tag } of this.#proposals) {
      const waiting = tag as Waiting<Settled>;
      if (waiting.sinceMs > limitMs) break;
      if (isAwaited(waiting)) this.meters.proposalsFailed++;
      this.#wait.settle(waiting, errors.contextDeadlineExceeded());
    }
    this.#proposals = this.#proposals.filter(({ tag }) => isAwaited(tag));
    this.#proposalBytes = this.#proposals.reduce((sum, { data }) => sum + data.length, 0);
  }

  /**
   * A leader knows what is committed once an entry of its own term is. raft waits for that itself,
   * except where it leads alone: it then answers from a commit index that a crash has set back, since
   * commits are not synced, and a read would miss what was acknowledged before the crash.
   */
  #knowsCommit(): boolean {
    return !this.isLeader || this.#applied.term === this.#parts.raft.term;
  }

  #carryOutAll(): void {
    const { raft } = this.#parts;
    while (raft.hasReady()) {
      const ready = raft.ready();
      if (ready.softState !== undefined) this.#noteLeader(ready.softState.lead);
      if (ready.hardState !== undefined) this.#committedIndex = ready.hardState.commit;
      const local: Message[] = [];
      for (const message of ready.messages) {
        (isForStorage(message) ? local : this.#late).push(message);
      }
      // The others write what is new while this disk does, unless it is of a term not yet on disk.
      if (this.isLeader) this.#parts.failpoint?.("raftBeforeLeaderSend");
      if (ready.entries.length > 0 && !this.#terms.isNew(ready.hardState)) this.#sendLate();
      this.#parts.failpoint?.("raftBeforeSave");
      for (const message of local) {
        if (message.type === MessageType.MsgStorageAppend) this.#appending.append(message);
        else this.#applying.apply(message);
      }
      for (const { index, requestContext } of ready.readStates) {
        this.#reads.confirm(index, requestContext);
      }
      // Reads that came during a round must not wait for some later turn.
      if (this.#knowsCommit()) this.#reads.start();
    }
  }

  #sendLate(): void {
    if (this.#late.length === 0) return;
    const late = this.#late;
    this.#late = [];
    this.#terms.send(late);
  }

  #noteLeader(lead: Id64): void {
    if (lead === this.#lead) return;
    this.#lead = lead;
    if (lead !== 0n) {
      this.meters.leaderChangesSeen++;
      if (this.#hadLeader) this.#reads.leaderChanged();
      this.#hadLeader = true;
      for (const { message, stepped } of this.#forwarded.release()) this.receive(message, stepped);
    }
    this.#parts.leaderChanged(this.isLeader);
  }

  /** The snapshot is durable. Its state now replaces ours, and raft continues from it. */
  #install(snapshot: Snapshot): void {
    const { storage, installSnapshot } = this.#parts;
    const index = snapshotIndex(snapshot);
    assert(index > this.#applied.index, "a snapshot is ahead of what is applied");
    storage.applySnapshot(snapshot);
    installSnapshot(snapshot);
    this.#applied.installed(snapshot);
    this.#memory.installed(index);
    this.#reads.applied(index);
  }

  #deliver(responses: readonly Message[]): void {
    const outgoing: Message[] = [];
    for (const response of responses) {
      if (response.to === this.settings.id) this.#parts.raft.step(response);
      else outgoing.push(response);
    }
    if (outgoing.length > 0) this.#parts.send(outgoing);
  }
}
