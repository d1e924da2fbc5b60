// Runs the check of founding.ts before a member joins Raft, under each new leader, and on each
// snapshot.
import type { Member } from "../../../core/membership/index.ts";
import type { Synced } from "../../../io/host/index.ts";
import type { AskPeer } from "../../../io/rafthttp/index.ts";
import type { EtcdMember } from "../../member/index.ts";
import { askMembersByHttp, askStaleMembersByHttp } from "./ask-members.ts";
import { quorumOf, type Roster } from "./records.ts";
import { logUnawarePeers } from "./reports.ts";
import {
  checkFounding,
  FoundedAnewError,
  type Founding,
  foundingOf,
  type MemberLists,
} from "./founding.ts";

/**
 * If the peers have not responded after this many election timeouts under a leader, the member
 * publishes itself anyway.
 */
const unansweredTimeoutsMax = 3;
/**
 * If nothing commits for this many election timeouts, peers that lack our record are assumed not to
 * be merely lagging.
 */
const stalledTimeoutsMax = 5;
const logIntervalMs = 60_000;

export class FoundingMonitor {
  readonly #member: EtcdMember;
  readonly #lists: MemberLists;
  #isConfirmed = false;
  #isAsking = false;
  /** The peers that had no record of this member at the last check, if that check proved nothing. */
  #unaware: readonly Member[] = [];
  /** The leader, term, commit index and number of such peers, and since when these are unchanged. */
  #stall: { state: string; sinceMs: number } | undefined;
  #loggedAtMs = -Infinity;

  constructor(member: EtcdMember, ask: AskPeer) {
    const { clusterId, options } = member;
    this.#member = member;
    this.#lists = {
      stale: askStaleMembersByHttp(ask, clusterId, options.electionMs),
      linearizable: askMembersByHttp(ask, clusterId),
    };
    // A snapshot can arrive before the peers respond. It is newer than our state, so its member
    // list is proof enough.
    member.checkSnapshotsWith((members) =>
      foundingOf(this.#own(), members) === "anew" ? new FoundedAnewError() : undefined,
    );
  }

  /**
   * Checks with the peers that are up, and fails with a `FoundedAnewError` if they have
   * bootstrapped the cluster again. Peers that lack our record can prove nothing while they have no
   * leader, and this member could win their election. So it gives them time to elect a leader
   * first.
   */
  checkBeforeStart(done: Synced): void {
    const { clock, log, options } = this.#member;
    const isFirstCheck = this.#stall === undefined;
    this.#check((founding) => {
      if (founding === "anew") return done(new FoundedAnewError());
      if (this.#unaware.length === 0 || this.#isStalled) return done(undefined);
      if (isFirstCheck)
        log.warn("waiting for peers that have no record of this member to elect a leader");
      clock.after(options.heartbeatMs, () => this.checkBeforeStart(done));
    });
  }

  /**
   * Delays `publish` until the peers have responded, because publishing would erase the evidence.
   */
  start(publish: () => void, fail: (error: Error) => void): void {
    if (this.#isConfirmed) return this.#publish(publish, fail);
    const { log, loop, options } = this.#member;
    let unansweredMs = 0;
    const cancel = loop.ticker.every(options.heartbeatMs, () => {
      if (loop.lead !== 0n) unansweredMs += options.heartbeatMs;
      if (this.#isAsking) return;
      this.#check((founding) => {
        const isOverdue =
          unansweredMs >= unansweredTimeoutsMax * options.electionMs && !this.#isQuorumUnaware;
        if (loop.isStopped || (founding === "unknown" && !isOverdue)) return;
        cancel();
        if (founding === "anew") return fail(new FoundedAnewError());
        if (founding === "unknown")
          log.warn(
            "could not check whether the other members have bootstrapped this cluster again",
          );
        this.#publish(publish, fail);
      });
    });
  }

  /**
   * Publishes, and then checks again under each new leader. From now on, the peers can be replaced
   * only while this member is cut off, in which case it loses its leader.
   */
  #publish(publish: () => void, fail: (error: Error) => void): void {
    const { loop, options } = this.#member;
    let checkedLeader = loop.lead;
    loop.ticker.every(options.heartbeatMs, () => {
      if (this.#isAsking || (loop.lead === checkedLeader && this.#unaware.length === 0)) return;
      checkedLeader = loop.lead;
      if (checkedLeader === 0n) return;
      this.#check((founding) => {
        if (founding === "anew" && !loop.isStopped) fail(new FoundedAnewError());
      });
    });
    publish();
  }

  #own(): Roster {
    const { memberId: id, clusterId, cluster } = this.#member;
    return { id, clusterId, members: cluster.members() };
  }

  #check(done: (founding: Founding) => void): void {
    this.#isAsking = true;
    checkFounding(this.#own(), this.#lists, (founding, unaware = []) => {
      this.#isAsking = false;
      this.#isConfirmed = founding === "same";
      this.#unaware = unaware;
      const { loop, clock, log } = this.#member;
      this.#updateStall();
      if (!this.#isStalled) return done(founding);
      // Peers that lack our record may elect this member and then reject its entries, so that no
      // linearizable member list ever arrives. Exiting costs nothing, because no write can commit
      // under this leader, and the peers form a quorum without it.
      if (loop.isLeader && this.#isQuorumUnaware) return done("anew");
      if (clock.nowMs() - this.#loggedAtMs >= logIntervalMs) {
        this.#loggedAtMs = clock.nowMs();
        logUnawarePeers(log, unaware);
      }
      done(founding);
    });
  }

  get #isQuorumUnaware(): boolean {
    return this.#unaware.length >= quorumOf(this.#own());
  }

  /** Whether peers have lacked this member's record for long, with nothing committed. */
  get #isStalled(): boolean {
    const { clock, options } = this.#member;
    if (this.#stall === undefined || this.#unaware.length === 0) return false;
    return clock.nowMs() - this.#stall.sinceMs >= stalledTimeoutsMax * options.electionMs;
  }

  #updateStall(): void {
    const { loop, clock } = this.#member;
    const state = `${loop.lead} ${loop.term} ${loop.committedIndex} ${this.#unaware.length}`;
    if (this.#stall?.state !== state) this.#stall = { state, sinceMs: clock.nowMs() };
  }
}
