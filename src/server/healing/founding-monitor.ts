// Runs the check below before a member joins Raft, under each new leader, and on each snapshot.
import type { Id64 } from "../../base/index.ts";
import type { Member } from "../../core/membership/index.ts";
import type { Synced } from "../../io/host/index.ts";
import type { AskPeer } from "../../io/rafthttp/index.ts";
import type { EtcdMember } from "../member/index.ts";
import { askMembersByHttp, askStaleMembersByHttp } from "./ask-members.ts";
import type { AskMembers } from "./ports.ts";
import { otherVoters, quorumOf, type Roster } from "./records.ts";
import { logUnawarePeers } from "./reports.ts";

/** Election timeouts under a leader after which a member publishes itself without an answer. */
const unansweredTimeoutsMax = 3;
/** Election timeouts without a commit after which peers that lack our record are not merely behind. */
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
    // A snapshot can come before the peers' answers. It is newer than our state, and so proof enough.
    member.checkSnapshotsWith((members) =>
      foundingOf(this.#own(), members) === "anew" ? new FoundedAnewError() : undefined,
    );
  }

  /** Asks the peers that are up. Fails with a `FoundedAnewError`. */
  checkBeforeStart(done: Synced): void {
    this.#check((founding) => done(founding === "anew" ? new FoundedAnewError() : undefined));
  }

  /** Delays `publish` until the peers have answered, because publishing would erase the evidence. */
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

  /** From now on the peers can be replaced only while this member is cut off, and so loses its leader. */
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
      if (!this.#updateStall()) return done(founding);
      // Such peers may elect this member, and then reject its entries, so no linearizable list ever comes.
      // Ending costs nothing: no write commits under this leader, and they are a quorum without it.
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

  /** Returns whether peers have lacked this member's record for long, with nothing committed. */
  #updateStall(): boolean {
    const { loop, clock, options } = this.#member;
    const count = this.#unaware.length;
    const state = `${loop.lead} ${loop.term} ${loop.committedIndex} ${count}`;
    if (this.#stall?.state !== state) this.#stall = { state, sinceMs: clock.nowMs() };
    const stalledMs = clock.nowMs() - this.#stall.sinceMs;
    return count > 0 && stalledMs >= stalledTimeoutsMax * options.electionMs;
  }
}

// Detects peers that have founded the cluster anew, for example on empty volumes. The same flags give the
// same ids, so Raft takes their log for a continuation of this member's.
//
// Every member publishes its client URLs through the log, and they are never unset. A linearizable member
// list without them therefore comes from another history.
export type Founding = "same" | "anew" | "unknown";

/** The peers hold another history under this cluster's id. No file of this member was replaced. */
export class FoundedAnewError extends Error {
  override readonly name = "FoundedAnewError";

  constructor() {
    super(
      "the other members have bootstrapped this cluster again, or were restored without this one: they " +
        "have no record that it ever ran. Its data directory may be the only copy of the earlier " +
        "data, so copy it first. To keep the earlier data, stop the others and start this member " +
        "with --force-new-cluster. To keep theirs, start it on an empty data directory",
    );
  }
}

/** Undefined when the list does not have the member at all. */
function hasPublished(members: readonly Member[] | undefined, id: Id64): boolean | undefined {
  const member = members?.find((one) => one.id === id);
  return member && member.clientUrls.length > 0;
}

/** Compares this member's own record with a linearizable member list of its peers. */
export function foundingOf(own: Roster, current: readonly Member[] | undefined): Founding {
  if (hasPublished(own.members, own.id) !== true) return "same";
  const isKnown = hasPublished(current, own.id);
  if (isKnown === undefined) return "unknown";
  return isKnown ? "same" : "anew";
}

interface MemberLists {
  readonly stale: AskMembers;
  readonly linearizable: AskMembers;
}

/**
 * Asks every other voter once. A stale list can prove "same", so a normal start needs no quorum and
 * waits only for the fastest peers. Only a linearizable list proves "anew". With "unknown", `unaware` has
 * the voters whose stale list has their own client URLs and lacks this member's.
 */
export function checkFounding(
  own: Roster,
  lists: MemberLists,
  done: (founding: Founding, unaware?: readonly Member[]) => void,
): void {
  const voters = otherVoters(own);
  // Peers that remember this member are subtracted. The rest can do harm only as a quorum.
  let suspects = voters.length;
  const isSame = (): boolean => suspects < quorumOf(own);
  if (isSame() || hasPublished(own.members, own.id) !== true) return done("same");
  let pending = voters.length;
  let unknownMember: Member | undefined;
  const unaware: Member[] = [];
  for (const voter of voters) {
    lists.stale(voter, (members) => {
      if (isSame()) return;
      const isKnown = hasPublished(members, own.id);
      if (isKnown === true) suspects--;
      else if (isKnown === false) unknownMember = voter;
      // A peer that has not even applied its own URLs may be waiting for this member's snapshot.
      if (isKnown === false && hasPublished(members, voter.id) === true) unaware.push(voter);
      if (isSame()) return done("same");
      if (--pending > 0) return;
      if (unknownMember === undefined) return done("unknown");
      lists.linearizable(unknownMember, (current) => {
        const founding = foundingOf(own, current);
        done(founding, founding === "unknown" ? unaware : []);
      });
    });
  }
}
