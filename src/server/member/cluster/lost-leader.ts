// When a leader's process ends, the kernel closes its connections long before an election timeout. A
// follower that cannot reconnect soon then campaigns early; etcd does not. This is safe: raft does not
// depend on timing, and members that hear from a leader ignore pre-votes. If only this member lost the
// leader, the next heartbeat restores it.
import { type Id64, id64Hex, type RandomSource } from "../../../base/index.ts";
import type { Cancel, Clock, Log } from "../../../io/host/index.ts";
import type { RaftLoop } from "../turn/raft-loop.ts";

export interface LostLeaderDeps {
  readonly loop: Pick<RaftLoop, "lead" | "isLeader" | "isStopped" | "request">;
  readonly clock: Clock;
  readonly random: Pick<RandomSource, "bits32">;
  readonly log: Log;
  readonly electionMs: number;
  /** Without pre-vote an early campaign would disturb a leader that lives. */
  readonly preVote: boolean;
  /** Whether messages get through to a member, as far as the transport knows. */
  readonly isActive: (id: Id64) => boolean;
}

/** Shares of an election timeout. A live leader reconnects within the first. */
const confirmShare = 0.05;
/** Followers spread their campaigns over this span, to avoid split votes. */
const spreadShare = 0.15;
/**
 * A campaign fails when the others have not missed the leader yet, or when votes split. raft would wait
 * one to two election timeouts then; we campaign again after this span.
 */
const againShare = 0.2;
const campaignsMax = 4;

export class LostLeader {
  readonly #deps: LostLeaderDeps;
  #cancel: Cancel | undefined;

  constructor(deps: LostLeaderDeps) {
    this.#deps = deps;
  }

  /** See RaftPort.connectionLost. */
  connectionLost(id: Id64, isReset: boolean): void {
    const { loop, preVote } = this.#deps;
    if (!isReset || !preVote || this.#cancel !== undefined) return;
    if (loop.isLeader || loop.lead !== id) return;
    this.#later(confirmShare, () => this.#confirm(id));
  }

  stop(): void {
    this.#cancel?.();
    this.#cancel = undefined;
  }

  #confirm(id: Id64): void {
    const { loop, log, isActive } = this.#deps;
    if (loop.isStopped || loop.lead !== id || isActive(id)) return;
    log.info("lost the connections to the leader; campaigning early", {
      "leader-member-id": id64Hex(id),
    });
    // Free this member's vote for the first one that campaigns.
    loop.request((raft) => raft.forgetLeader());
    this.#later(this.#spread(), () => this.#campaign(id, campaignsMax));
  }

  #campaign(id: Id64, left: number): void {
    const { loop, isActive } = this.#deps;
    if (loop.isStopped || loop.lead !== 0n || isActive(id)) return;
    loop.request((raft) => {
      // Another may have begun a term since.
      if (raft.lead === 0n) raft.campaign();
    });
    if (left > 1) this.#later(againShare + this.#spread(), () => this.#campaign(id, left - 1));
  }

  #spread(): number {
    return (spreadShare * (this.#deps.random.bits32() >>> 0)) / 2 ** 32;
  }

  #later(share: number, then: () => void): void {
    const { clock, electionMs } = this.#deps;
    this.#cancel = clock.after(share * electionMs, () => {
      this.#cancel = undefined;
      then();
    });
  }
}
