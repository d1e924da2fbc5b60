// The first stage of a repair. The damaged member finds the last term in which it can have voted or
// acknowledged an entry, and has its peers elect a leader in a later term. Whatever it has
// forgotten then no longer matters to any leader.
//
// The member runs no Raft node for this. It sends a ReadIndex request through each voter, and takes
// the highest term in the responses. It then asks the leader to transfer the leadership, and is
// done when it sees a heartbeat from a later term. It never grants a vote or acknowledges an entry.
import {
  assert,
  bytesFromLatin1,
  hexOf,
  type Id64,
  id64Hex,
  latin1FromBytes,
} from "../../../base/index.ts";
import type { Member } from "../../../core/membership/index.ts";
import {
  EntryType,
  type Message,
  MessageType,
  newEntry,
  newMessage,
} from "../../../core/raft/index.ts";
import { type Cancel, every } from "../../../io/host/index.ts";
import type { RaftPort } from "../../../io/rafthttp/index.ts";
import type { PeerTransport } from "../../member/index.ts";
import { foundingOf } from "./founding.ts";
import type { HealingOptions, RepairLink } from "./ports.ts";
import { otherVoters, type Repair, type Roster } from "./records.ts";

export type InquiryResult = Pick<Repair, "roster" | "forgottenTerm"> | "removed" | "founded anew";

export interface InquiryDeps {
  readonly options: Pick<HealingOptions, "clock" | "random" | "heartbeatMs" | "electionMs">;
  readonly link: RepairLink;
  readonly roster: Roster;
  /**
   * The member's own last term, if its log is intact. Without it, every other voter must respond.
   */
  readonly loggedTerm: number | undefined;
  readonly done: (outcome: InquiryResult) => void;
}

/**
 * How many leadership transfers to request. After that, the leader is forced to step down, which
 * costs an election.
 */
const transfersMax = 2;

export class Inquiry implements RaftPort {
  readonly #deps: InquiryDeps;
  readonly #transport: PeerTransport;
  readonly #stopTicks: Cancel;
  /**
   * Identifies the reads of this inquiry, because a response to an earlier process proves nothing.
   */
  readonly #nonce: string;
  #roster: Roster;
  #isRosterCurrent = false;
  /** When each peer may next be asked for the members. */
  readonly #askAtMs = new Map<Id64, number>();
  /** For each voter, the term in which a quorum confirmed the read that went through it. */
  readonly #confirmed = new Map<Id64, number>();
  #forgottenTerm: number | undefined;
  #requests = 0;
  #requestAtMs = -Infinity;
  #isOver = false;

  constructor(deps: InquiryDeps) {
    const { options, link, roster } = deps;
    this.#deps = deps;
    this.#roster = roster;
    const nonce = new Uint8Array(12);
    options.random.fill(nonce);
    this.#nonce = hexOf(nonce);
    this.#transport = link.connect(this);
    for (const { id, peerUrls } of this.#peers) this.#transport.addPeer(id, peerUrls);
    this.#stopTicks = every(options.clock, options.heartbeatMs, () => this.#tick());
  }

  /** The voters that have not shown yet that they follow a working leader. */
  get awaited(): Member[] {
    return otherVoters(this.#roster).filter(({ id }) => !this.#confirmed.has(id));
  }

  process(message: Message, settled: (error: undefined) => void): void {
    settled(undefined);
    if (this.#isOver || message.to !== this.#roster.id) return;
    if (message.type === MessageType.MsgReadIndexResp) this.#readConfirmed(message);
    else if (message.type === MessageType.MsgHeartbeat) this.#leaderHeard(message);
  }

  localMemberRemoved(): void {
    this.#finish("removed");
  }

  isIdRemoved(): boolean {
    return false;
  }
  reportUnreachable(): void {}
  reportSnapshot(): void {}

  get #peers(): Member[] {
    return this.#roster.members.filter(({ id }) => id !== this.#roster.id);
  }

  #tick(): void {
    for (const peer of this.#peers) this.#askMembers(peer);
    if (!this.#isRosterCurrent || this.#forgottenTerm !== undefined) return;
    for (const { id } of this.awaited) {
      const entries = [newEntry(EntryType.EntryNormal, bytesFromLatin1(this.#contextFor(id)))];
      this.#send(MessageType.MsgReadIndex, id, { entries });
    }
  }

  #askMembers(peer: Member): void {
    const { clock, electionMs } = this.#deps.options;
    if (clock.nowMs() < (this.#askAtMs.get(peer.id) ?? -Infinity)) return;
    this.#askAtMs.set(peer.id, Infinity);
    this.#deps.link.askMembers(peer, (members) => {
      this.#askAtMs.set(peer.id, clock.nowMs() + electionMs);
      if (members !== undefined && !this.#isOver) this.#membersLearned(members);
    });
  }

  #membersLearned(members: readonly Member[]): void {
    if (!members.some(({ id }) => id === this.#roster.id)) return this.#finish("removed");
    if (foundingOf(this.#deps.roster, members) === "anew") return this.#finish("founded anew");
    const known = new Map(this.#peers.map(({ id, peerUrls }) => [id, String(peerUrls)]));
    this.#roster = { ...this.#roster, members };
    this.#isRosterCurrent = true;
    for (const { id, peerUrls } of this.#peers) {
      if (!known.has(id)) this.#transport.addPeer(id, peerUrls);
      else if (known.get(id) !== String(peerUrls)) this.#transport.updatePeer(id, peerUrls);
    }
  }

  #contextFor(voter: Id64): string {
    return `${this.#nonce} ${id64Hex(voter)}`;
  }

  /**
   * Records a confirmed read. A candidate does not forward reads, so this also proves that the
   * voter is not a candidate which could still win with a vote that this member has forgotten.
   */
  #readConfirmed({ entries: [entry], term }: Message): void {
    const context = entry && latin1FromBytes(entry.data);
    const voter = this.awaited.find(({ id }) => this.#contextFor(id) === context);
    if (voter !== undefined) this.#confirmed.set(voter.id, term);
  }

  #leaderHeard(heartbeat: Message): void {
    const forgottenTerm = (this.#forgottenTerm ??= this.#lastPromisedTerm());
    if (forgottenTerm === undefined) return;
    if (heartbeat.term > forgottenTerm) this.#finish({ roster: this.#roster, forgottenTerm });
    else this.#requestNewTerm(heartbeat, forgottenTerm);
  }

  #lastPromisedTerm(): number | undefined {
    const { loggedTerm } = this.#deps;
    if (this.#confirmed.size === 0) return undefined;
    assert(
      this.#isRosterCurrent,
      "reads are confirmed by the voters of a linearizable member list",
    );
    if (loggedTerm === undefined && this.awaited.length > 0) return undefined;
    return Math.max(loggedTerm ?? 0, ...this.#confirmed.values());
  }

  /**
   * Asks for a new term. Until its term ends, a leader relies on the entries that this member
   * acknowledged, and never sends them again.
   */
  #requestNewTerm({ from: leader, term }: Message, forgottenTerm: number): void {
    const { clock, electionMs } = this.#deps.options;
    if (clock.nowMs() < this.#requestAtMs) return;
    this.#requestAtMs = clock.nowMs() + 2 * electionMs;
    const followers = otherVoters(this.#roster).filter(({ id }) => id !== leader);
    const answering = followers.filter(({ id }) => this.#confirmed.has(id));
    const successors = answering.length > 0 ? answering : followers;
    const successor = successors[this.#requests % successors.length];
    if (this.#requests++ < transfersMax && successor !== undefined) {
      // Raft names the successor in `from`, also where a follower forwards the request.
      this.#send(MessageType.MsgTransferLeader, leader, { from: successor.id, term });
    } else this.#send(MessageType.MsgAppResp, leader, { term: forgottenTerm + 1 });
  }

  #send(type: MessageType, to: Id64, fields: Partial<Message>): void {
    assert(
      type === MessageType.MsgReadIndex ||
        type === MessageType.MsgTransferLeader ||
        type === MessageType.MsgAppResp,
      "a damaged member neither votes nor campaigns",
    );
    assert((fields.index ?? 0) === 0, "a damaged member acknowledges no entry");
    this.#transport.send([{ ...newMessage(type, to), from: this.#roster.id, ...fields }]);
  }

  #finish(outcome: InquiryResult): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#stopTicks();
    // Defer this, because it may have been called from within the transport that it stops.
    this.#deps.options.clock.later(() => {
      this.#transport.stop();
      this.#deps.done(outcome);
    });
  }
}
