// One raft node without threads, clocks or disks: the host steps it and does what each Ready says.
//
// A host must:
// - save snapshot, entries and hard state before messages go out, durably if `mustSync`. A leader may send meanwhile;
// - apply committed entries in order, call `applyConfChange` for each change among them, and then `advance`;
// - with storage threads, deliver each thread's responses in order, and finish applying before it steps a snapshot;
// - report every snapshot that it sent, and every failed send;
// - compact only what is applied and in a snapshot.
import { type Id64, zeroId } from "../../base/index.ts";
import { type AnyConfChange, changeEntry } from "./conf-change/change.ts";
import { bootstrap, type Peer } from "./bootstrap.ts";
import { type Config, settingsOf } from "./host/config.ts";
import { HandOut } from "./host/hand-out.ts";
import type { Ready } from "./host/ready.ts";
import { type Refusal, refusals } from "./host/refusal.ts";
import { type BasicStatus, basicStatusOf, type Status, statusOf } from "./host/status.ts";
import { applyChange, restoreMembership } from "./membership.ts";
import {
  type ConfState,
  type Entry,
  EntryType,
  isLocalTarget,
  isLocalType,
  isResponseType,
  type Message,
  MessageType,
  newEntry,
  newMessage,
} from "./messages.ts";
import { readMark } from "./read-mark.ts";
import { resumeSending } from "./replication.ts";
import { becomeFollower } from "./roles.ts";
import { adoptInstalled } from "./snapshot.ts";
import { isSound } from "./soundness.ts";
import { RaftState } from "./state.ts";
import { step } from "./step.ts";
import { tick } from "./tick.ts";
import type { Role } from "./host/events.ts";

/** Exposes a node's internal state to tests and the simulator. index.ts does not export it. */
export let stateOf: (node: RawNode) => RaftState;

export class RawNode {
  static {
    stateOf = (node) => node.#raft;
  }

  readonly #raft: RaftState;
  readonly #handOut: HandOut;

  constructor(config: Config) {
    this.#raft = startRaft(config);
    this.#handOut = new HandOut(this.#raft);
  }

  get id(): Id64 {
    return this.#raft.id;
  }
  get role(): Role {
    return this.#raft.role;
  }
  /** The leader of this term as far as known, or zero. */
  get lead(): Id64 {
    return this.#raft.lead;
  }
  get term(): number {
    return this.#raft.term;
  }
  /** On a follower, the ticks since its leader's last message. */
  get electionElapsed(): number {
    return this.#raft.electionElapsed;
  }
  /** Whether this node leads with no transfer under way, so a proposal enters its own log. */
  get takesProposals(): boolean {
    return this.#raft.lead === this.#raft.id && this.#raft.leadTransferee === zeroId;
  }
  /** The payload bytes that this leader has appended and not applied yet; 0 in other roles. */
  get uncommittedBytes(): number {
    return this.#raft.uncommittedSize;
  }
  get committed(): number {
    return this.#raft.log.committed;
  }
  /** The highest index that this leader has promised to a follower, or 0. */
  get promised(): number {
    return this.#raft.earlyCommit?.given.highest ?? 0;
  }
  get applied(): number {
    return this.#raft.log.applied;
  }

  /** A node that abstains follows a leader, but it neither campaigns nor votes. */
  get abstains(): boolean {
    return this.#raft.abstains;
  }
  set abstains(abstains: boolean) {
    this.#raft.abstains = abstains;
  }

  /** Starts a new cluster on an empty storage: the peers become the first, committed entries. */
  bootstrap(peers: readonly Peer[]): void {
    bootstrap(this.#raft, peers);
    this.#handOut.forgetHardState();
  }

  /** Advances the logical clock by one tick. */
  tick(): void {
    tick(this.#raft);
  }

  /** Advances the clock of an idle node without triggering an election. */
  tickQuiesced(): void {
    this.#raft.electionElapsed++;
  }

  /** Handles a message from another node or from a storage thread. */
  step(message: Message): Refusal | undefined {
    const isFromThread = isLocalTarget(message.from);
    if (!isFromThread && isLocalType(message.type)) return refusals.localMessage;
    if (!isFromThread && isResponseType(message.type)) {
      if (this.#raft.tracker.get(message.from) === undefined) return refusals.peerNotFound;
    }
    if (!isSound(message)) return refusals.malformedMessage;
    return step(this.#raft, message.type === MessageType.MsgProp ? ownCopy(message) : message);
  }

  campaign(): void {
    this.#request(MessageType.MsgHup);
  }

  /** Proposes one entry. `tag` comes back on the committed entry, if this node appends it. */
  propose(data: Uint8Array, tag?: unknown): Refusal | undefined {
    return this.proposeEntries([newEntry(EntryType.EntryNormal, data, tag)]);
  }

  /**
   * Proposes a batch of entries, all or none, which costs one append per follower. Create them with
   * `newEntry`. Raft takes ownership and returns the same objects when they are committed.
   *
   * With the current `term`, the entries are appended in that term or never. A proposal without a term
   * may be passed on from one leader to the next.
   */
  proposeEntries(entries: Entry[], term = 0): Refusal | undefined {
    const message = this.#newRequest(MessageType.MsgProp);
    message.term = term;
    message.entries = entries;
    return step(this.#raft, message);
  }

  /**
   * Proposes a configuration change. A change that is not allowed now becomes an empty entry. Pass
   * undefined to leave a joint configuration.
   */
  proposeConfChange(change: AnyConfChange | undefined, tag?: unknown): Refusal | undefined {
    return this.proposeEntries([changeEntry(change, tag)]);
  }

  /**
   * Applies a committed configuration change and returns the configuration to store. The host must
   * call this for every change, with node id zero for one that it rejects.
   */
  applyConfChange(change: AnyConfChange): ConfState {
    return applyChange(this.#raft, change);
  }

  /**
   * Sets the configuration of the state that the host has installed for the snapshot at `index`. That
   * state may be newer than the snapshot. The host must then not reapply the changes that produced it.
   * Call this before the storage thread's response is delivered.
   */
  installedSnapshot(index: number, confState: ConfState): void {
    adoptInstalled(this.#raft, index, confState);
  }

  /** Requests the index for a linearizable read. It arrives as a ReadState, unless the request is lost. */
  readIndex(requestContext: Uint8Array): void {
    const message = newMessage(MessageType.MsgReadIndex, zeroId);
    message.entries = [newEntry(EntryType.EntryNormal, requestContext)];
    message.context = readMark(this.#raft);
    step(this.#raft, message);
  }

  /** Asks for leadership to be handed over to `transferee`. */
  transferLeader(transferee: Id64): void {
    this.#request(MessageType.MsgTransferLeader, transferee);
  }

  /** Lets a follower forget its leader, so that it may vote for another at once. */
  forgetLeader(): void {
    this.#request(MessageType.MsgForgetLeader);
  }

  /** Changes `inflightBytesMax`. It takes effect with the next append or acknowledgement. */
  limitInflightBytes(bytesMax: number): void {
    this.#raft.tracker.limitInflightBytes(bytesMax);
  }

  /** The last messages to `id` did not arrive. */
  reportUnreachable(id: Id64): void {
    this.#request(MessageType.MsgUnreachable, id);
  }

  /** The connection to `id` was replaced, so another program may be at its other end. */
  reportReconnected(id: Id64): void {
    this.#raft.earlyCommit?.given.forgetOffer(id);
  }

  /** Reports the result of sending a snapshot to `id`. Every snapshot must be reported. */
  reportSnapshot(id: Id64, outcome: "finished" | "failed"): void {
    const message = newMessage(MessageType.MsgSnapStatus, zeroId);
    message.from = id;
    message.reject = outcome === "failed";
    step(this.#raft, message);
  }

  /** The `OlderLog` has finished loading for `id`. */
  resumeSending(id: Id64): void {
    const progress = this.#raft.tracker.get(id);
    if (this.#raft.role === "leader" && progress !== undefined) resumeSending(this.#raft, progress);
  }

  status(): Status {
    return statusOf(this.#raft);
  }

  basicStatus(): BasicStatus {
    return basicStatusOf(this.#raft);
  }

  hasReady(): boolean {
    return this.#handOut.hasReady();
  }

  /**
   * Takes the pending work. In the synchronous form `advance` must follow before the next one; messages
   * may be stepped in between.
   */
  ready(): Ready {
    return this.#handOut.ready();
  }

  /** The last Ready is saved and applied. Synchronous form only. */
  advance(): void {
    for (const message of this.#handOut.takeAnswers()) step(this.#raft, message);
  }

  /** Steps a local message, with `about` as its sender if given. */
  #request(type: MessageType, about = zeroId): void {
    const message = newMessage(type, zeroId);
    message.from = about;
    step(this.#raft, message);
  }

  #newRequest(type: MessageType): Message {
    const message = newMessage(type, zeroId);
    message.from = this.#raft.id;
    return message;
  }
}

/**
 * Copies a received proposal, and clears the terms and indexes of its entries. The same proposal
 * may be delivered twice, and its sender may already have numbered the entries. That is true even
 * of a proposal from this node, which a former leader can forward back to it.
 */
const ownCopy = (proposal: Message): Message => ({
  ...proposal,
  entries: proposal.entries.map(({ type, data }) => ({ term: 0, index: 0, type, data })),
});

/** Restores configuration, hard state and applied index, and starts as a follower without a leader. */
function startRaft(config: Config): RaftState {
  const settings = settingsOf(config);
  const raft = new RaftState(settings);
  const { hardState, confState } = settings.storage.initialState();
  restoreMembership(raft, confState);
  if (hardState !== undefined) {
    raft.log.restoreCommitted(hardState.commit);
    raft.term = hardState.term;
    raft.vote = hardState.vote;
  }
  if (settings.applied > 0) raft.log.appliedTo(settings.applied, 0);
  becomeFollower(raft, raft.term, zeroId);
  return raft;
}
