// A follower whose leader is down campaigns before its election timeout; etcd does not
// (docs/adr/0020-followers-take-turns.md). Raft does not depend on timing, but leases do: the old leader may
// live on behind a firewall, and confirm renewals until it checks its quorum. So the winner of an early
// election extends the leases by the time that it saved, and only a candidate that will do so gets
// early votes.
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
  /** Without pre-vote an early campaign would disturb a leader that lives. */
  readonly preVote: boolean;
}

/** The context of an early pre-vote. Go's raft ignores it. */
const earlyContext = bytesFromLatin1("CampaignEarly");

interface EarlyElection {
  /** The term of the lost leader. */
  readonly term: number;
  /** When raft itself would have freed this member's vote. */
  readonly endMs: number;
  /** This member's last request for a pre-vote. */
  ownRequest: Message | undefined;
  /** The better candidates that have asked. If there is one, this member no longer competes. */
  readonly candidates: Set<Id64>;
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
   * The time that a leader who begins now must add to every lease. etcd adds one election timeout, because
   * one has passed and the old leader steps down after at most two.
   */
  get leaseExtensionMs(): number {
    const { clock, electionMs } = this.#deps;
    return Math.max(electionMs, this.#earlyMs + 2 * electionMs - clock.nowMs());
  }

  /** See RaftPort.reportDown. */
  peerDown(id: Id64): void {
    const { loop, clock, log, electionMs, heartbeatMs, preVote } = this.#deps;
    if (!preVote) return;
    loop.request((raft) => {
      if (raft.lead !== id) return;
      log.info("lost the connections to the leader; campaigning early", {
        "leader-member-id": id64Hex(id),
      });
      const endMs = clock.nowMs() + electionMs - raft.electionElapsed * heartbeatMs;
      this.#election = { term: raft.term, endMs, ownRequest: undefined, candidates: new Set() };
      raft.forgetLeader();
      raft.campaign();
    });
  }

  /** Call it with each outgoing pre-vote request. It marks those of an early election. */
  sending(request: Message): void {
    const election = this.#current();
    if (election === undefined) return;
    request.context = earlyContext;
    election.ownRequest = request;
    this.#earlyMs = this.#deps.clock.nowMs();
  }

  /** Whether raft may have this message. Only votes are ever dropped, and only during an early election. */
  admits(message: Message): boolean {
    switch (message.type) {
      case MessageType.MsgPreVote:
        return this.#admitsPreVote(message);
      case MessageType.MsgPreVoteResp:
        return (this.#current()?.candidates.size ?? 0) === 0;
      case MessageType.MsgVote:
        // Only the votes of a leadership transfer have a context.
        return (
          message.context.length > 0 || (this.#current()?.candidates.has(message.from) ?? true)
        );
      default:
        return true;
    }
  }

  /** All followers campaign at once. Each supports only a better candidate, so the votes do not split. */
  #admitsPreVote(request: Message): boolean {
    const isEarly = equalBytes(request.context, earlyContext);
    if (isEarly) this.#earlyMs = this.#deps.clock.nowMs();
    const election = this.#current();
    if (election === undefined) return true;
    const { ownRequest, candidates } = election;
    if (isEarly && (ownRequest === undefined || isBetter(request, ownRequest))) {
      candidates.add(request.from);
      return true;
    }
    // The sender may have ignored our request, because it had not missed the leader yet.
    this.#deps.loop.request((raft) => {
      if (this.#current()?.candidates.size === 0) raft.campaign();
    });
    return false;
  }

  /** An early election ends with a leader, with a new term, or at the election timeout. */
  #current(): EarlyElection | undefined {
    const { raft, clock } = this.#deps;
    const election = this.#election;
    if (election === undefined || raft.lead !== zeroId || raft.term !== election.term)
      return undefined;
    return clock.nowMs() < election.endMs ? election : undefined;
  }
}

/** Orders candidates by their logs, as raft does, and then by id. */
const isBetter = (one: Message, other: Message): boolean =>
  (one.logTerm - other.logTerm || one.index - other.index || other.from - one.from) > 0;
