// What a member does about the alarm CORRUPT. The alarm may name the wrong member, because a damaged leader
// blames its followers. So each member compares its own hash with those of its peers.
import {
  AlarmAction,
  AlarmType,
  encodeAlarmRequest,
  makeAlarmRequest,
} from "../../core/proto/index.ts";
import type { AskPeer } from "../../io/rafthttp/index.ts";
import {
  DamageError,
  type EtcdMember,
  type HashAnswer,
  hashAt,
  type PeerHash,
  peerHashes,
} from "../member/index.ts";
import { otherVoters, quorumOf, type Roster } from "./records.ts";

export type Verdict = "all agree" | "outvoted" | "unclear";

/** Election timeouts between two comparisons. A peer that only lagged has caught up by then. */
const pauseTimeouts = 10;
/** A hash reads the whole database, so the pause doubles up to this factor while nothing follows from it. */
const pauseFactorMax = 64;

const textOf = ({ hash, revision, compactRevision }: HashAnswer): string =>
  `hash ${hash} at revision ${revision}, compacted at ${compactRevision}`;

/** Any voter may become the source of a repair. So all that answer must agree, and must be a quorum. */
export function verdictOf(roster: Roster, own: HashAnswer, peers: readonly PeerHash[]): Verdict {
  const texts = new Map(
    peers.flatMap(({ id, answer }) => (answer instanceof Error ? [] : [[id, textOf(answer)]])),
  );
  if (peers.every(({ id }) => texts.get(id) === textOf(own))) return "all agree";
  const votes = otherVoters(roster).flatMap(({ id }) => texts.get(id) ?? []);
  const isUnanimous = votes.length >= quorumOf(roster) && new Set(votes).size === 1;
  return isUnanimous && votes[0] !== textOf(own) ? "outvoted" : "unclear";
}

export interface AlarmCheckDeps {
  readonly server: EtcdMember;
  readonly ask: AskPeer | undefined;
  readonly roster: () => Roster;
  /** Only a member that was repaired for this alarm takes it back. */
  readonly mayDisarm: () => boolean;
  readonly fail: (error: Error) => void;
}

export class AlarmCheck {
  /** The last comparison found this member alone with its data. */
  #isOutvoted = false;
  readonly #deps: AlarmCheckDeps;
  /** When to compare again; 0 before the first comparison for this alarm. */
  #nextMs = 0;
  #pauseFactor = 1;
  #isComparing = false;

  constructor(deps: AlarmCheckDeps) {
    this.#deps = deps;
  }

  /** Its peers contradict this member, or the alarm names it and no comparison has ended yet. */
  get isDoubtful(): boolean {
    const { alarms, memberId } = this.#deps.server;
    if (!alarms.isRaised(AlarmType.CORRUPT)) return false;
    if (this.#nextMs > 0) return this.#isOutvoted;
    return alarms.list(AlarmType.CORRUPT).some(({ memberID }) => memberID === memberId);
  }

  /** Compares hashes if the alarm is raised and a comparison is due. Called at each heartbeat. */
  tick(): void {
    const { alarms, clock, options } = this.#deps.server;
    if (this.#isComparing) return;
    if (!alarms.isRaised(AlarmType.CORRUPT)) {
      [this.#isOutvoted, this.#nextMs, this.#pauseFactor] = [false, 0, 1];
      return;
    }
    if (clock.nowMs() < this.#nextMs) return;
    this.#isComparing = true;
    this.#compare(() => {
      this.#isComparing = false;
      if (this.#isOutvoted) this.#pauseFactor = 1;
      this.#nextMs = clock.nowMs() + this.#pauseFactor * pauseTimeouts * options.electionMs;
      this.#pauseFactor = Math.min(2 * this.#pauseFactor, pauseFactorMax);
    });
  }

  /** The alarm stops all writes, so the newest revisions of sound members are the same. */
  #compare(done: () => void): void {
    const { server, ask } = this.#deps;
    server.member.readIndex((error) => {
      if (error !== undefined) return done();
      hashAt(server, 0, (own) => {
        if (own instanceof Error) return done();
        peerHashes(server, ask)(0, (peers) => {
          if (!server.member.isStopped) this.#judge(own, peers);
          done();
        });
      });
    });
  }

  #judge(own: HashAnswer, peers: readonly PeerHash[]): void {
    const { roster, mayDisarm, fail } = this.#deps;
    const verdict = verdictOf(roster(), own, peers);
    if (verdict === "unclear") return;
    if (verdict === "outvoted" && this.#isOutvoted) {
      const what = `alarm CORRUPT: this member has ${textOf(own)}; its peers agree on other data`;
      return fail(new DamageError("content", what));
    }
    this.#isOutvoted = verdict === "outvoted";
    if (verdict === "all agree" && mayDisarm()) this.#disarm();
  }

  #disarm(): void {
    const { alarms, member } = this.#deps.server;
    for (const { memberID, alarm } of alarms.list(AlarmType.CORRUPT)) {
      const request = makeAlarmRequest({ action: AlarmAction.DEACTIVATE, memberID, alarm });
      member.propose("alarm", encodeAlarmRequest(request), () => {});
    }
  }
}
