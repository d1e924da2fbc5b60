// Starts an early election when a follower sees that its leader is down, whereas etcd waits for the
// election timeout (docs/adr/0020-followers-take-turns.md).
//
// Raft's safety does not depend on timing, but that of leases does. The old leader may still be
// running behind a firewall, and keep confirming renewals until its next quorum check. The winner
// of an early election therefore extends all leases by the time that the election has saved. Early
// votes go only to a candidate that marks its request as early, and so is known to do that.
import { bytesFromLatin1, equalBytes, type Id64, id64Hex, zeroId } from "../../../base/index.ts";
import { type Message, MessageType, type RawNode } from "../../../core/raft/index.ts";
import type { Clock, Log } from "../../../io/host/index.ts";
import type { RaftLoop } from "../turn/raft-loop.ts";

export interface LostLeaderDeps {
  readonly loop: Pick<RaftLoop, "request">;
  readonly raft: Pick<RawNode, "lead" | "term">;
  readonly clock: Pick<Clock, "nowMs">;
  readonly log: Log;
  readonly electionMs: number;
  readonly heartbeatMs: number;
  /**
   * Early elections need pre-vote. Without it, a campaign would disrupt a leader that is still
   * running.
   */
  readonly preVote: boolean;
}

/** The context of an early pre-vote. Go's raft ignores it. */
const earlyContext = bytesFromLatin1("CampaignEarly");

interface EarlyElection {
  /** The term of the lost leader. */
  readonly term: number;
  /** When the normal election timeout expires, after which Raft's own rules apply again. */
  readonly endMs: number;
  /** This member's last request for a pre-vote. */
  ownRequest: Message | undefined;
  /** The other members' early requests for a pre-vote. */
  readonly requests: Map<Id64, Message>;
  /** True once a better candidate has requested a pre-vote. This member then stops competing. */
  hasYielded: boolean;
}

export class LostLeader {
  readonly #deps: LostLeaderDeps;
  #election: EarlyElection | undefined;
  /** When this member last sent or received an early pre-vote. */
  #earlyMs = -Infinity;

  constructor(deps: LostLeaderDeps) {
    this.#deps = deps;
  }

  /**
   * The time by which a leader that takes office now must extend every lease. The old leader can
   * keep renewing leases for up to two election timeouts after it has lost contact. Normally one of
   * them has passed before the election, so etcd adds one. After an early election, we add whatever
   * is left of both.
   */
  get leaseExtensionMs(): number {
    const { clock, electionMs } = this.#deps;
    return Math.max(electionMs, this.#earlyMs + 2 * electionMs - clock.nowMs());
  }

  /** Campaigns early if the peer that is down is the leader. See RaftPort.reportDown. */
  peerDown(id: Id64): void {
    const { loop, clock, log, electionMs, heartbeatMs, preVote } = this.#deps;
    if (!preVote) return;
    loop.request((raft) => {
      if (raft.lead !== id) return;
      log.info("lost the connections to the leader; campaigning early", {
        "leader-member-id": id64Hex(id),
      });
      const endMs = clock.nowMs() + electionMs - raft.electionElapsed * heartbeatMs;
      this.#election = {
        term: raft.term,
        endMs,
        ownRequest: undefined,
        requests: new Map(),
        hasYielded: false,
      };
      raft.forgetLeader();
      raft.campaign();
    });
  }

  /**
   * Must be called with each outgoing pre-vote request. During an early election, it sets the
   * request's context to say so.
   */
  sending(request: Message): void {
    const election = this.#current();
    if (election === undefined) return;
    request.context = earlyContext;
    election.ownRequest = request;
    this.#earlyMs = this.#deps.clock.nowMs();
  }

  /**
   * Returns true if the message may be passed to Raft. Only vote messages are ever dropped, and
   * only during an early election.
   */
  admits(message: Message): boolean {
    switch (message.type) {
      case MessageType.MsgPreVote:
        return this.#admitsPreVote(message);
      case MessageType.MsgPreVoteResp:
        return this.#current()?.hasYielded !== true;
      case MessageType.MsgVote:
        // Only the votes of a leadership transfer have a context.
        return message.context.length > 0 || this.#admitsVote(message);
      default:
        return true;
    }
  }

  /**
   * All followers campaign at the same time. Each supports only a candidate that is better than
   * itself, so normally only the best one wins its pre-vote.
   */
  #admitsPreVote(request: Message): boolean {
    const isEarly = equalBytes(request.context, earlyContext);
    if (isEarly) this.#earlyMs = this.#deps.clock.nowMs();
    const election = this.#current();
    if (election === undefined) return true;
    const { ownRequest, requests } = election;
    if (isEarly) requests.set(request.from, request);
    if (isEarly && (ownRequest === undefined || isBetter(request, ownRequest))) {
      election.hasYielded = true;
      return true;
    }
    // Repeat our own request. The sender may have ignored it, before it noticed that the leader is
    // down.
    this.#deps.loop.request((raft) => {
      if (this.#current()?.hasYielded === false) raft.campaign();
    });
    return false;
  }

  /**
   * Among five members, the second best can win its pre-vote before it hears of the best. If the best
   * wins too, its supporters must agree on it. If it does not, its own vote replaces the one that a
   * supporter has withheld. It can give that vote only if their logs are equal.
   */
  #admitsVote(request: Message): boolean {
    const requests = this.#current()?.requests;
    if (requests === undefined) return true;
    const isPreferred = (other: Message): boolean =>
      compareLogs(other, request) === 0 && isBetter(other, request);
    return requests.has(request.from) && ![...requests.values()].some(isPreferred);
  }

  /**
   * Returns the early election in progress. It ends with a leader, a new term, or the election
   * timeout.
   */
  #current(): EarlyElection | undefined {
    const { raft, clock } = this.#deps;
    const election = this.#election;
    if (election === undefined || raft.lead !== zeroId || raft.term !== election.term)
      return undefined;
    return clock.nowMs() < election.endMs ? election : undefined;
  }
}

const compareLogs = (one: Message, other: Message): number =>
  one.logTerm - other.logTerm || one.index - other.index;

/** Orders candidates by their logs, as raft does, and then by id. */
const isBetter = (one: Message, other: Message): boolean =>
  (compareLogs(one, other) || other.from - one.from) > 0;
