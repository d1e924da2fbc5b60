// RaftLoop drives Raft. Ticks, peers' messages and proposals are collected in an inbox. A turn
// steps them all into Raft, and then processes each resulting Ready: it sends messages, saves
// entries and applies the committed ones. Handling them in batches lets many writes share one disk
// sync (docs/adr/0002-pure-core-and-turn.md).
import { assert, type Id64 } from "../../../base/index.ts";
import type { AuthInfo } from "../../../core/auth/index.ts";
import { errors } from "../../../core/errors/index.ts";
import type { ConfState, InternalRaftRequestRequestCase } from "../../../core/proto/index.ts";
import {
  isConfChange,
  type Message,
  MessageType,
  type RawNode,
  type Snapshot,
  snapshotIndex,
} from "../../../core/raft/index.ts";
import { AppendThread } from "./append-thread.ts";
import { AppliedEntries } from "./applied-entries.ts";
import { ApplyThread } from "./apply-thread.ts";
import { SerializableReads } from "./serializable-reads.ts";
import { FlowControl } from "./flow-control.ts";
import { FreezeDetector } from "./freeze-detector.ts";
import type { Stepped } from "./held-messages.ts";
import { MemoryCompaction } from "./memory-compaction.ts";
import { MemberMeters } from "./meters.ts";
import { OpenProposals } from "./open-proposals.ts";
import type { Owner } from "./owner.ts";
import { PromisedReads } from "./promised-reads.ts";
import { Proposer } from "./proposer.ts";
import { QuorumContact } from "./quorum-contact.ts";
import { type ReadDone, ReadIndex } from "./read-index.ts";
import { slowReadLog } from "./slow-read-log.ts";
import type { RaftLoopDeps, MemberSettings, Settled } from "./raft-loop-deps.ts";
import { contextOf, RequestIds } from "./request-ids.ts";
import { TermGuard } from "./term-guard.ts";
import { Ticker } from "./ticker.ts";

export type { Settled } from "./raft-loop-deps.ts";

const isForStorage = ({ type }: Message): boolean =>
  type === MessageType.MsgStorageAppend || type === MessageType.MsgStorageApply;

/** Returns true if the message is part of a leadership transfer, whose vote requests have a context. */
const isOfTransfer = ({ type, context }: Message): boolean =>
  type === MessageType.MsgTimeoutNow || (type === MessageType.MsgVote && context.length > 0);

/** A leadership transfer counts as failed if its election takes this many heartbeat intervals. */
const transferHeartbeatsMax = 5;

export class RaftLoop {
  readonly settings: MemberSettings;
  readonly ids: RequestIds;
  readonly meters: MemberMeters;
  readonly proposer: Proposer;
  readonly memory: MemoryCompaction;
  readonly freezes: FreezeDetector;
  readonly serializableReads: SerializableReads;
  /** The heartbeat, which also runs the member's periodic checks. */
  readonly ticker: Ticker;
  readonly #deps: RaftLoopDeps;
  readonly #open = new OpenProposals();
  readonly #reads: ReadIndex;
  readonly #promisedReads: PromisedReads | undefined;
  // The inbox. Proposals wait in `#flow`.
  readonly #flow: FlowControl;
  #messages: Message[] = [];
  #stepped: (Stepped | undefined)[] = [];
  #requests: ((raft: RawNode) => void)[] = [];
  #ticks = 0;
  /** Messages that are sent at the end of this turn. Most only announce a commit. */
  #deferredMessages: Message[] = [];
  #turnIsDue = false;
  #stopped = false;
  /** False once the member is removed or stopped. */
  #takesRequests = true;
  /** True from the start until it is known whether this member is the only voter. */
  #mayCampaignAlone = false;
  #lead: Id64 = 0n;
  #hadLeader = false;
  /** When this member last heard of a leadership transfer. */
  #transferMs = -Infinity;
  #committedIndex = 0;
  readonly #applied: AppliedEntries;
  readonly #applying: ApplyThread;
  readonly #terms: TermGuard;
  readonly #appending: AppendThread;
  readonly #contact: QuorumContact;

  constructor(deps: RaftLoopDeps) {
    this.#deps = deps;
    this.#terms = new TermGuard(deps.storage.initialState().hardState, deps.send);
    this.settings = deps.settings;
    this.#contact = new QuorumContact(deps.settings.id);
    this.memory = new MemoryCompaction(deps);
    this.#flow = new FlowControl({
      ...deps,
      open: this.#open,
      applyGap: () => this.#committedIndex - this.#applied.index,
      appliedTerm: () => this.#applied.term,
      wasTransferred: () => deps.clock.nowMs() - this.#transferMs < deps.settings.requestTimeoutMs,
    });
    this.serializableReads = new SerializableReads(this, deps);
    this.meters = new MemberMeters(deps.log, deps.clock, deps.settings.warningApplyMs);
    this.#committedIndex = deps.appliedIndex;
    this.ids = new RequestIds(deps.settings.id, deps.clock.wallMs());
    this.#reads = new ReadIndex(
      {
        ask: (context) => {
          // A round can start before an election and be retried after it, when the commit index is
          // not current yet. It is retried again once the term's first entry is applied.
          if (this.#knowsCommit()) deps.raft.readIndex(context);
        },
        nextContext: () => contextOf(this.ids.next()),
        nowMs: () => deps.clock.nowMs(),
        onSlow: slowReadLog(deps.log, deps.settings.requestTimeoutMs),
      },
      { timeoutMs: deps.settings.requestTimeoutMs, counts: this.meters.reads },
    );
    if (deps.settings.commitsEarly) this.#promisedReads = new PromisedReads(this.#reads, deps);
    this.freezes = new FreezeDetector(deps.clock, deps.settings.heartbeatMs);
    this.ticker = new Ticker(deps.clock, deps.settings.heartbeatMs, () => {
      this.freezes.tick(deps.clock.nowMs());
      this.#ticks++;
      this.turn();
    });
    const { ids, meters } = this;
    this.proposer = new Proposer({
      ...deps,
      ids,
      meters,
      open: this.#open,
      flow: this.#flow,
      freezes: this.freezes,
      takesRequests: () => this.#takesRequests,
      lacksLeader: () => this.lacksLeader,
      wake: () => this.wake(),
    });
    this.#applied = new AppliedEntries({ deps, ids, meters, open: this.#open, reads: this.#reads });
    this.#applying = new ApplyThread({
      entries: this.#applied,
      reads: this.#reads,
      memory: this.memory,
      clock: deps.clock,
      pauseMs: deps.settings.applyPauseMs ?? 0,
      answerNow: (responses) => this.#deliver(responses),
      answerNextTurn: (response) => this.receive(response),
      wake: () => this.wake(),
    });
    this.#appending = new AppendThread(deps, {
      state: this,
      terms: this.#terms,
      applying: this.#applying,
      install: (snapshot) => this.#install(snapshot),
      deliver: (responses) => this.#deliver(responses),
      fail: (error) => this.#fail(error),
      orFail: (run) => this.#orFail(run),
    });
  }

  get lead(): Id64 {
    return this.#lead;
  }
  get isLeader(): boolean {
    return this.#lead === this.settings.id;
  }
  /**
   * True if clients should be told that there is no leader. The brief gap during a transfer is
   * hidden.
   */
  get lacksLeader(): boolean {
    if (this.#lead !== 0n) return false;
    const sinceMs = this.#deps.clock.nowMs() - this.#transferMs;
    return sinceMs > transferHeartbeatsMax * this.settings.heartbeatMs;
  }
  /** True if a quorum has responded to this leader within the last election timeout. */
  get hasRecentQuorum(): boolean {
    const sinceMs = this.#deps.clock.nowMs() - this.settings.electionMs;
    return this.#contact.hasQuorumSince(sinceMs, this.confState.voters);
  }
  /** Whether this member has applied an entry of the current term. */
  get hasTermBegun(): boolean {
    return this.#applied.term === this.term;
  }
  get term(): number {
    return this.#deps.raft.term;
  }
  get committedIndex(): number {
    return this.#committedIndex;
  }
  /** The highest index that this leader has promised to a follower, or 0. */
  get promisedIndex(): number {
    return this.#deps.raft.promised;
  }
  get appliedIndex(): number {
    return this.#applied.index;
  }
  /** The number of proposals that have not finished. */
  get pendingProposals(): number {
    return this.#open.size;
  }
  get isStopped(): boolean {
    return this.#stopped;
  }
  get confState(): ConfState {
    return this.#applied.confState;
  }

  /** Starts the ticker. If this member is the only voter, it campaigns immediately. */
  start(): void {
    this.#mayCampaignAlone = true;
    this.ticker.start();
    this.wake();
  }

  /**
   * Rejects all further proposals and reads. Call it when this member's removal is applied.
   *
   * Raft keeps running, so that the others learn of the commit. But it must not serve reads: if
   * only one voter remains, Raft confirms them without asking a quorum, although that voter is
   * another member.
   */
  refuseRequests(): void {
    this.#takesRequests = false;
    this.#reads.stop();
    this.#promisedReads?.stop();
  }

  stop(): void {
    if (this.#stopped) return;
    this.#stopped = true;
    this.ticker.stop();
    this.refuseRequests();
    this.serializableReads.settle();
    for (const proposal of this.#open.all()) proposal.finish(errors.stopped());
  }

  /** Opens and submits a proposal; see `Proposer`. */
  propose(
    owner: Owner,
    kind: InternalRaftRequestRequestCase,
    request: Uint8Array,
    settle: (outcome: Settled) => void,
    info?: AuthInfo,
  ): void {
    const proposal = this.proposer.open(owner, kind, settle);
    this.proposer.submit(proposal, request, info);
  }

  /**
   * Like `propose`, for a decision that this member made as the leader. The proposal never waits
   * behind other writes, and is never repeated for the next leader. If it is made within a
   * `request` callback, it reaches Raft in the same turn.
   */
  proposeAtOnce(
    kind: InternalRaftRequestRequestCase,
    request: Uint8Array,
    settle: (outcome: Settled) => void,
    info?: AuthInfo,
  ): void {
    const proposal = this.proposer.open("upkeep", kind, settle);
    proposal.isUrgent = true;
    proposal.isRepeatable = false;
    this.proposer.submit(proposal, request, info);
  }

  /** Reports that the stream to a peer was reopened, so messages sent before may have been lost. */
  reconnected(id: Id64): void {
    if (this.settings.commitsEarly === true) this.request((raft) => raft.reportReconnected(id));
    if (id !== this.#lead) return;
    this.#flow.forgetForwarded();
    this.request(() => this.#reads.askAgain());
  }

  /** Calls `done` once this member's state is recent enough for a linearizable read. */
  readIndex(done: ReadDone): void {
    if (!this.#takesRequests) return done(errors.stopped());
    if (this.#reads.isFull) return done(errors.requestTooManyRequests());
    this.#reads.join(done);
    this.wake();
  }

  /**
   * Calls `done` once this member has applied what followers may have acknowledged on its promise.
   * That is at once, unless it leads with --quorate-early-commit.
   */
  afterPromises(done: ReadDone): void {
    if (this.promisedIndex > this.#applied.index) this.readIndex(done);
    else done(undefined);
  }

  /**
   * Queues a peer's message. `stepped` is called when Raft has accepted it, or with the reason for
   * its rejection.
   */
  receive(message: Message, stepped?: Stepped): void {
    if (!this.#takesRequests && message.type === MessageType.MsgReadIndex)
      return stepped?.(undefined);
    if (isOfTransfer(message)) this.#transferMs = this.#deps.clock.nowMs();
    if (message.type === MessageType.MsgHeartbeatResp && message.term === this.term) {
      this.#contact.heard(message.from, this.#deps.clock.nowMs());
    }
    this.#messages.push(message);
    this.#stepped.push(stepped);
    this.wake();
  }

  /** Runs `ask` on raft in the next turn, after the messages and before the proposals. */
  request(ask: (raft: RawNode) => void): void {
    this.#requests.push(ask);
    this.wake();
  }

  /** Schedules a turn, even if the inbox is empty. */
  wake(): void {
    if (this.#turnIsDue || this.#stopped) return;
    this.#turnIsDue = true;
    this.#deps.clock.later(this.#dueTurn);
  }

  /**
   * Only a scheduled turn clears the flag. If a tick's turn cleared it too, each tick during a long
   * task would start another chain of turns, and all the chains would run in every iteration of the
   * event loop.
   */
  readonly #dueTurn = (): void => {
    this.#turnIsDue = false;
    this.turn();
  };

  /** Drains the inbox into raft, then processes each Ready. */
  turn(): void {
    if (this.#stopped || this.#deps.hold?.isHeld === true) return;
    this.#orFail(() => {
      this.#stepInbox();
      this.#applying.beginTurn();
      this.#processReady();
      if (this.#mayCampaignAlone) this.#campaignAlone();
      // Followers learn of a commit before clients do, because a client may read from one next.
      this.#sendLate();
      this.#reads.applied(this.#applied.index);
      this.#promisedReads?.applied(this.#applied);
      this.serializableReads.settle();
      this.#deps.endTurn();
      if (this.#flow.hasWork) this.wake();
    });
  }

  #orFail(run: () => void): void {
    try {
      run();
    } catch (error) {
      this.#fail(error as Error);
    }
  }

  /** A lone voter need not wait for an election timeout, because no other member can be the leader. */
  #campaignAlone(): void {
    const { raft, settings } = this.#deps;
    if (raft.lead !== 0n || raft.committed === 0 || raft.applied < raft.committed) return;
    this.#mayCampaignAlone = false;
    const { voters } = this.#applied.confState;
    if (voters.length !== 1 || voters[0] !== settings.id) return;
    raft.campaign();
    this.#processReady();
  }

  #fail(error: Error): void {
    if (this.#stopped) return;
    this.stop();
    // If applying an entry has failed, it is the one after this index.
    this.#deps.log.info("stopping after an error", { "applied-index": this.#applied.index });
    this.#deps.fail(error);
  }

  #stepInbox(): void {
    const { raft } = this.#deps;
    if (this.#ticks > 0) {
      for (; this.#ticks > 0; this.#ticks--) raft.tick();
      this.#reads.tick();
      this.#promisedReads?.expire(this.#committedIndex);
      this.#flow.expireHeld(this.#deps.clock.nowMs() - this.settings.requestTimeoutMs);
      this.proposer.expire();
    }
    if (this.#messages.length > 0) this.#stepMessages();
    if (this.#requests.length > 0) {
      const requests = this.#requests;
      this.#requests = [];
      for (const ask of requests) ask(raft);
    }
    this.#flow.release();
    if (this.#knowsCommit()) this.#reads.start();
  }

  #stepMessages(): void {
    const messages = this.#messages;
    const stepped = this.#stepped;
    this.#messages = [];
    this.#stepped = [];
    for (let at = 0; at < messages.length; at++) this.#flow.receive(messages[at]!, stepped[at]);
  }

  /**
   * Returns true if the commit index is current. On a new leader, that requires a committed entry
   * of its own term. Raft skips this check for a single voter, but ours may have lost its latest
   * commit index in a crash, because that is not synced.
   */
  #knowsCommit(): boolean {
    return !this.isLeader || this.hasTermBegun;
  }

  #processReady(): void {
    const { raft } = this.#deps;
    while (raft.hasReady()) {
      const ready = raft.ready();
      if (ready.softState !== undefined) this.#noteLeader(ready.softState.lead);
      if (ready.hardState !== undefined) this.#committedIndex = ready.hardState.commit;
      const local: Message[] = [];
      for (const message of ready.messages) {
        (isForStorage(message) ? local : this.#deferredMessages).push(message);
      }
      // Send new entries before saving them, so that the followers write in parallel with us. That
      // is not safe while our term is not on disk yet.
      if (this.isLeader) this.#deps.failpoint?.("raftBeforeLeaderSend");
      if (ready.entries.length > 0 && !this.#terms.isNew(ready.hardState)) this.#sendLate();
      this.#deps.failpoint?.("raftBeforeSave");
      for (const message of local) {
        if (message.type === MessageType.MsgStorageAppend) this.#appending.append(message);
        else this.#apply(message);
      }
      for (const state of ready.readStates) {
        if (this.#promisedReads?.confirm(state) === true) continue;
        this.#reads.confirm(state.index, state.requestContext);
      }
      // Start the next round now, so that reads that arrived during the last one need no further
      // turn.
      if (this.#knowsCommit()) this.#reads.start();
    }
  }

  #apply(message: Message): void {
    // Send pending messages first. A removed member must learn that its removal is committed, and
    // applying the removal closes the connection to it.
    if (message.entries.some(isConfChange)) this.#sendLate();
    this.#applying.apply(message);
  }

  #sendLate(): void {
    if (this.#deferredMessages.length === 0) return;
    const late = this.#deferredMessages;
    this.#deferredMessages = [];
    this.#terms.send(late);
  }

  #noteLeader(lead: Id64): void {
    if (lead === this.#lead) return;
    this.#lead = lead;
    if (this.isLeader) this.#contact.elected(this.#deps.clock.nowMs());
    this.#flow.forgetForwarded();
    if (this.lacksLeader) this.proposer.expire();
    if (lead !== 0n) {
      this.meters.leaderChangesSeen++;
      if (this.#hadLeader) this.#reads.leaderChanged();
      this.#hadLeader = true;
    }
    this.#deps.leaderChanged(this.isLeader);
  }

  /** Replaces this member's state with a snapshot that is already durable. */
  #install(snapshot: Snapshot): void {
    const { raft, storage, installSnapshot } = this.#deps;
    const index = snapshotIndex(snapshot);
    assert(
      index > this.#applied.index,
      "a snapshot is ahead of what is applied",
      index,
      this.#applied.index,
    );
    storage.applySnapshot(snapshot);
    const confState = installSnapshot(snapshot);
    raft.installedSnapshot(index, confState);
    this.#applied.installed(snapshot, confState);
    this.memory.installed(index);
    this.#reads.applied(index);
  }

  #deliver(responses: readonly Message[]): void {
    const outgoing: Message[] = [];
    for (const response of responses) {
      if (response.to === this.settings.id) this.#deps.raft.step(response);
      else outgoing.push(response);
    }
    if (outgoing.length > 0) this.#deps.send(outgoing);
  }
}
