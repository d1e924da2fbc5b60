// Handles the CORRUPT alarm on one member. The alarm may name the wrong member, because a damaged
// leader blames its followers. So each member compares its own hash with those of its peers.
import {
  AlarmAction,
  AlarmType,
  encodeAlarmRequest,
  makeAlarmRequest,
} from "../../../core/proto/index.ts";
import type { AskPeer } from "../../../io/rafthttp/index.ts";
import {
  DamageError,
  type EtcdMember,
  type HashAnswer,
  hashAt,
  type PeerHash,
  peerHashes,
} from "../../member/index.ts";
import { otherVoters, quorumOf, type Roster } from "./records.ts";
import { logNotReplaced } from "./reports.ts";

export type Verdict = "all agree" | "outvoted" | "diverged" | "unclear";

/** Election timeouts between two comparisons. A peer that only lagged has caught up by then. */
const pauseTimeouts = 10;
/**
 * A hash reads the whole database, so the pause doubles up to this factor while comparisons are
 * inconclusive.
 */
const pauseFactorMax = 64;

const haveSameRevisions = (a: HashAnswer, b: HashAnswer): boolean =>
  a.revision === b.revision && a.compactRevision === b.compactRevision;

const agree = (a: HashAnswer, b: HashAnswer): boolean =>
  a.hash === b.hash && haveSameRevisions(a, b);

const textOf = ({ hash, revision, compactRevision }: HashAnswer): string =>
  `hash ${hash} at revision ${revision}, compacted at ${compactRevision}`;

/**
 * Decides from the hashes whether this member is damaged. Any voter may become the source of a
 * repair, so all voters that respond must agree, and must form a quorum.
 *
 * Damage changes values, but not revisions. A member at a different revision has applied different
 * requests than its peers. It has "diverged", and a majority does not show who is right.
 */
export function verdictOf(roster: Roster, own: HashAnswer, peers: readonly PeerHash[]): Verdict {
  if (peers.every(({ answer }) => !(answer instanceof Error) && agree(answer, own)))
    return "all agree";
  const voters = new Set(otherVoters(roster).map(({ id }) => id));
  const votes = peers.flatMap(({ id, answer }) =>
    voters.has(id) && !(answer instanceof Error) ? [answer] : [],
  );
  const [first] = votes;
  if (first === undefined || votes.length < quorumOf(roster)) return "unclear";
  if (agree(first, own) || !votes.every((vote) => agree(vote, first))) return "unclear";
  return haveSameRevisions(first, own) ? "outvoted" : "diverged";
}

export interface AlarmCheckDeps {
  readonly member: EtcdMember;
  readonly ask: AskPeer | undefined;
  readonly roster: () => Roster;
  /** Only a member that was repaired because of this alarm may disarm it. */
  readonly mayDisarm: () => boolean;
  /** Whether the disk has space for both the current database and a new one. */
  readonly canKeepFiles: () => boolean;
  readonly fail: (error: Error) => void;
}

export class AlarmCheck {
  /** The result of the last comparison that had one. */
  #verdict: Verdict = "unclear";
  readonly #deps: AlarmCheckDeps;
  /** When to compare again; 0 before the first comparison for this alarm. */
  #nextMs = 0;
  #pauseFactor = 1;
  #isComparing = false;

  constructor(deps: AlarmCheckDeps) {
    this.#deps = deps;
  }

  /**
   * True if the peers agree on different data than this member's, or if the alarm names this member
   * and the first comparison has not finished.
   */
  get isDoubtful(): boolean {
    const { alarms, memberId } = this.#deps.member;
    if (!alarms.isRaised(AlarmType.CORRUPT)) return false;
    if (this.#nextMs > 0) return this.#verdict === "outvoted" || this.#verdict === "diverged";
    return alarms.list(AlarmType.CORRUPT).some(({ memberID }) => memberID === memberId);
  }

  /** Compares hashes if the alarm is raised and a comparison is due. Called at each heartbeat. */
  tick(): void {
    const { alarms, clock, options } = this.#deps.member;
    if (this.#isComparing) return;
    if (!alarms.isRaised(AlarmType.CORRUPT)) {
      this.#verdict = "unclear";
      this.#nextMs = 0;
      this.#pauseFactor = 1;
      return;
    }
    if (clock.nowMs() < this.#nextMs) return;
    this.#isComparing = true;
    const before = this.#verdict;
    this.#compare(() => {
      this.#isComparing = false;
      if (this.#verdict !== before) this.#pauseFactor = 1;
      this.#nextMs = clock.nowMs() + this.#pauseFactor * pauseTimeouts * options.electionMs;
      this.#pauseFactor = Math.min(2 * this.#pauseFactor, pauseFactorMax);
    });
  }

  /**
   * Compares the hashes at each member's newest revision. The alarm stops all writes, so that
   * revision is the same on all healthy members.
   */
  #compare(done: () => void): void {
    const { member, ask } = this.#deps;
    member.loop.readIndex((error) => {
      if (error !== undefined) return done();
      hashAt(member, 0, (own) => {
        if (own instanceof Error) return done();
        peerHashes(member, ask)(0, (peers) => {
          if (!member.loop.isStopped) this.#judge(own, peers);
          done();
        });
      });
    });
  }

  #judge(own: HashAnswer, peers: readonly PeerHash[]): void {
    const { member, roster, mayDisarm, canKeepFiles, fail } = this.#deps;
    const verdict = verdictOf(roster(), own, peers);
    if (verdict === "unclear") return;
    const isRepeated = verdict === this.#verdict;
    this.#verdict = verdict;
    if (verdict === "all agree") return mayDisarm() ? this.#disarm() : undefined;
    if (!isRepeated) return;
    const damage = `alarm CORRUPT: this member has ${textOf(own)}; its peers agree on different data`;
    if (verdict === "diverged") logNotReplaced(member.log, damage, "diverged");
    else if (canKeepFiles()) fail(new DamageError("content", damage));
    else logNotReplaced(member.log, damage, "no space");
  }

  #disarm(): void {
    const { alarms, loop } = this.#deps.member;
    for (const { memberID, alarm } of alarms.list(AlarmType.CORRUPT)) {
      const request = makeAlarmRequest({ action: AlarmAction.DEACTIVATE, memberID, alarm });
      loop.propose("upkeep", "alarm", encodeAlarmRequest(request), () => {});
    }
  }
}
