// Decides the next change of a running cluster's members. It is a pure function.
//
// The leader calls it after every poll. It compares the membership with the members' reports, and
// returns at most one change. It keeps no plan from one call to the next, so a new leader simply
// continues from the state that it finds.
import { assert, formatDuration, type Id64, unreachable } from "../../../base/index.ts";
import { quorumOf } from "../../../core/membership/index.ts";
import { Lists, refusalOf } from "./lists.ts";
import { findProblems } from "./problems.ts";
import { type Rules, timeouts } from "./options.ts";
import { isListedAt, type Report } from "./report.ts";
import { type Answers, reportsOf } from "./survey.ts";
import {
  isAddedFor,
  isVoter,
  type MemberObservation,
  namesOf,
  observeMembers,
} from "./member-observations.ts";
import { namesakeWait, wait, type Wait } from "./waits.ts";

export interface Change {
  /** "transfer" hands the leadership to the member. */
  readonly kind: "add" | "promote" | "remove" | "update" | "transfer";
  readonly id: Id64;
  readonly name: string;
  readonly peerUrls: readonly string[];
  readonly reason: string;
}

export interface Decision {
  readonly change: Change | undefined;
  readonly waits: readonly Wait[];
}

export interface MemberView {
  /** Its `cluster` is set and has a leader. */
  readonly self: Report;
  readonly answers: Answers;
  readonly rules: Rules;
  /** The members to which Raft has a connection. */
  readonly connected: ReadonlySet<Id64>;
  /** The learners that have kept up with the leader for long enough. */
  readonly caughtUp: ReadonlySet<Id64>;
}

export const reconcile = (view: MemberView): Decision => new Reconciliation(view).decide();

const changeOf = (
  kind: Change["kind"],
  { member, name }: MemberObservation,
  reason: string,
): Change => ({
  kind,
  id: member.id,
  name,
  peerUrls: member.peerUrls,
  reason,
});

class Reconciliation {
  readonly #view: MemberView;
  readonly #members: readonly MemberObservation[];
  readonly #voters: readonly MemberObservation[];
  readonly #lists: Lists;
  /** The voters that are not surplus. */
  readonly #staying: readonly MemberObservation[];
  readonly #waits: Wait[] = [];

  constructor(view: MemberView) {
    const { self, answers, rules } = view;
    this.#view = view;
    this.#members = observeMembers(self.cluster!, self, answers, rules.deadAfterMs);
    this.#voters = this.#members.filter(isVoter);
    this.#lists = new Lists(this.#members, rules);
    this.#staying = this.#voters.filter((one) => this.#lists.surplusReason(one) === undefined);
  }

  /** Removes dead members first and working ones last, so that no change weakens the cluster. */
  decide(): Decision {
    const changes = [
      this.#move(),
      this.#removeUseless(),
      this.#useLearner(),
      this.#admit(),
      this.#shrink(),
    ];
    const all = [
      ...this.#waits,
      ...findProblems(this.#view.self, this.#view.answers, this.#members),
    ];
    // Two rules may wait for the same thing.
    const waits = [...new Map(all.map((one) => [one.what, one])).values()];
    const change = changes.find((one) => one !== undefined);
    if (change !== undefined) this.#assertIsSafe(change);
    return { change, waits };
  }

  /** Checks the rules' result against the view that they were given. It holds whatever the peers report. */
  #assertIsSafe({ kind, id }: Change): void {
    const target = this.#members.find(({ member }) => member.id === id);
    if (kind === "add") return assert(target === undefined, "an added ID is not a member yet", id);
    assert(target !== undefined, "a change is about a member", id);
    switch (kind) {
      case "update":
        return;
      case "promote":
        assert(!isVoter(target), "only a learner is promoted", id);
        return assert(this.#isHealthy(target), "a promoted learner is healthy", id);
      case "transfer":
        assert(isVoter(target), "the leadership goes to a voter", id);
        return assert(this.#isHealthy(target), "the next leader is healthy", id);
      case "remove": {
        if (!isVoter(target)) return;
        const healthy = this.#voters.filter((one) => one !== target && this.#isHealthy(one)).length;
        const quorum = quorumOf(this.#voters.length - 1);
        return assert(healthy >= quorum, "a removal leaves a healthy quorum", healthy, quorum);
      }
      default:
        return unreachable(kind);
    }
  }

  #isHealthy({ member, presence, report }: MemberObservation): boolean {
    const { self, connected } = this.#view;
    if (member.id === self.id) return true;
    if (!connected.has(member.id)) return false;
    if (presence === "withoutAutopilot") return true;
    return report?.cluster?.isReady === true && report.cluster.leaderId === self.cluster!.leaderId;
  }

  /** Returns the removal, unless the remaining healthy voters would not be a quorum. */
  #removal(target: MemberObservation, reason: string): Change | undefined {
    const rest = this.#voters.filter((one) => one !== target);
    const unhealthy = rest.filter((one) => !this.#isHealthy(one));
    if (!isVoter(target) || rest.length - unhealthy.length >= quorumOf(rest.length)) {
      return changeOf("remove", target, reason);
    }
    const what = `${target.name} cannot be removed yet, because the cluster would lose its quorum`;
    this.#waits.push(wait("member-absent", what, `start ${namesOf(unhealthy)}`));
    return undefined;
  }

  /**
   * Returns the peer URLs to record for a member. etcd rejects a URL that another member already
   * has, so such a URL gets a query. That makes it differ, and dialers ignore it.
   */
  #freeUrls({ id, peerUrls }: Report): string[] {
    const isTaken = (url: string): boolean =>
      this.#members.some(({ member }) => member.id !== id && member.peerUrls.includes(url));
    return peerUrls.map((url) => (isTaken(url) ? `${url}?moved` : url));
  }

  /** Records the new address of a member that has moved. */
  #move(): Change | undefined {
    for (const one of this.#members) {
      if (one.presence !== "reports") continue;
      const peerUrls = this.#freeUrls(one.report!);
      if (String(peerUrls.toSorted()) === String(one.member.peerUrls.toSorted())) continue;
      return { ...changeOf("update", one, "it is running at a new address"), peerUrls };
    }
    return undefined;
  }

  /**
   * Removes a member that has lost its data or is surplus, unless it is a working voter. Those are
   * left to `#shrink`.
   */
  #removeUseless(): Change | undefined {
    const joined = this.#members.filter((one) => isVoter(one) || this.#lists.isWanted(one));
    for (const one of this.#members) {
      const isConnected = this.#view.connected.has(one.member.id);
      if (isVoter(one) && (isConnected || this.#isHealthy(one))) continue;
      const isWiped = one.presence === "wiped" && !isConnected;
      const reason = isWiped ? "it has lost its data" : this.#lists.surplusReason(one);
      if (reason === undefined) continue;
      if (!isWiped && isVoter(one) && this.#awaitsSuccessor(one, joined)) continue;
      const change = this.#removal(one, reason);
      if (change) return change;
    }
    return undefined;
  }

  /** Whether a surplus member must stay until a listed member has joined. If so, it adds a wait. */
  #awaitsSuccessor(surplus: MemberObservation, joined: readonly MemberObservation[]): boolean {
    const missing = this.#lists.successorsOf(surplus, joined);
    if (missing.length === 0) return false;
    const what = `${surplus.name} will be removed when a listed member takes its place`;
    this.#waits.push(
      wait("surplus", what, `start ${namesOf(missing)}, or correct --initial-cluster`),
    );
    return true;
  }

  /**
   * Promotes a learner that has caught up. If there are enough voters already, it removes a dead
   * one instead, so that a later call can promote the learner in its place.
   */
  #useLearner(): Change | undefined {
    const { caughtUp, rules, connected } = this.#view;
    const learners = this.#members.filter((one) => !isVoter(one) && this.#lists.isWanted(one));
    const ready = learners.find((one) => this.#isHealthy(one) && caughtUp.has(one.member.id));
    if (this.#staying.length < this.#lists.votersMax) {
      if (ready) return changeOf("promote", ready, "it has caught up and stayed healthy");
      if (learners.length > 0) {
        const what = `these learners will be promoted when they have caught up: ${namesOf(learners)}`;
        this.#waits.push(wait("catching-up", what, "if this persists, check their logs"));
      }
      return undefined;
    }
    const dead = this.#voters.find(
      ({ silentMs, member }) => silentMs >= rules.deadAfterMs && !connected.has(member.id),
    );
    if (ready === undefined || dead === undefined) return undefined;
    const silence = formatDuration(rules.deadAfterMs);
    return this.#removal(dead, `it has not responded for ${silence}, and ${ready.name} is a spare`);
  }

  /** The empty processes that should become members. */
  #newcomers(): Report[] {
    const { self, answers } = this.#view;
    return reportsOf(answers).filter((report) => {
      const { id, name, isEmpty } = report;
      const hasPlace = ({ member }: MemberObservation): boolean =>
        member.id === id || isAddedFor(member, report);
      if (!isEmpty || this.#members.some(hasPlace)) return false;
      const namesake = this.#members.find((one) => one.name === name);
      if (namesake !== undefined && namesake.presence !== "wiped")
        this.#waits.push(namesakeWait(report, namesake));
      const refusal = refusalOf(report, [self, ...this.#lists.reports]);
      if (refusal !== undefined) this.#waits.push(refusal);
      return refusal === undefined && namesake === undefined;
    });
  }

  /**
   * Adds an empty process as a learner. If the limit on learners is reached, it first removes a
   * learner that is silent or unwanted.
   */
  #admit(): Change | undefined {
    const { maxLearners, electionMs } = this.#view.rules;
    const newcomers = this.#newcomers();
    const newcomer = newcomers.find((one) => isListedAt(this.#view.self.list, one)) ?? newcomers[0];
    if (newcomer === undefined) return undefined;
    const { id, name } = newcomer;
    const learners = this.#members.filter((one) => !isVoter(one));
    if (learners.length < maxLearners) {
      const reason = "it is listed and has no data";
      return { kind: "add", id, name, peerUrls: this.#freeUrls(newcomer), reason };
    }
    const gone = learners.find(({ silentMs }) => silentMs >= timeouts.gone * electionMs);
    if (gone) return this.#removal(gone, `it is not responding, and ${name} needs a learner slot`);
    const unlisted = learners.find((one) => one.report !== undefined && !this.#lists.isWanted(one));
    if (unlisted)
      return this.#removal(
        unlisted,
        `it is not in its own --initial-cluster, and ${name} is waiting to join`,
      );
    const what = `${name} cannot be added yet, because --max-learners is ${maxLearners}`;
    const advice = `raise the limit, or wait until a learner is promoted or removed: ${namesOf(learners)}`;
    this.#waits.push(wait("admission", what, advice));
    return undefined;
  }

  /** Removes a working voter that is surplus, or that exceeds --quorate-autopilot-voters. */
  #shrink(): Change | undefined {
    const { self } = this.#view;
    const { agreed, votersMax } = this.#lists;
    const isOther = ({ member }: MemberObservation): boolean =>
      member.id !== self.cluster!.leaderId;
    const surplus = this.#voters.filter(
      (one) => !this.#staying.includes(one) && (agreed !== undefined || one.report?.isStopping),
    );
    const target = surplus.findLast(isOther) ?? surplus[0];
    if (target === undefined) {
      const isCalm = agreed !== undefined && this.#members.every((one) => this.#isHealthy(one));
      if (!isCalm || this.#voters.length <= votersMax) return undefined;
      const reason = `only ${votersMax} members should vote, so it becomes a spare`;
      return this.#removal(this.#voters.findLast(isOther)!, reason);
    }
    if (this.#awaitsSuccessor(target, this.#voters)) return undefined;
    const removal = this.#removal(target, this.#lists.surplusReason(target)!);
    if (removal === undefined || isOther(target)) return removal;
    const successor = this.#staying.find((one) => this.#isHealthy(one));
    return (
      successor && changeOf("transfer", successor, `the leader ${target.name} needs to be removed`)
    );
  }
}
