// The rules by which one machine takes changes, as a pure function. These must always be true:
//
// I1  Among machines that take turns, a change that fails within `minHealthyMs` takes at most `--at-once` healthy
//     programs down. So a machine stores its attempt under its turn before it touches a healthy program, and keeps
//     the turn until that program is healthy again. An attempt that has failed, or has lost its turn, holds the change.
// I2  A machine never replaces its settings with a held change. One that has none takes the stored ones.
// I3  A fix always gets through. So a hold is about one version of the settings, a program that is down needs no turn,
//     newer settings replace those of a failing trial, and a canary makes way for the stored settings.
//     A program that never stays healthy says so in time, because canaries/readiness.ts then skips a canary.
// I4  Green means observed. A machine says "healthy" only of a program that has stayed healthy with those settings.
// I5  A failure is stored by the machine when it happens, and again until the cluster has it.
//
//   resting     leads to consulting if the program lacks the target, to clearing if it has stayed healthy with it,
//               to trying if it has no settings, and to going-back if it is down with a canary
//   consulting  leads to queueing, to claiming, to trying if the program is down, or to going-back during a hold
//   queueing    leads to resting, which the turn ends
//   claiming    leads to trying
//   trying      leads to clearing, to going-back, or to replacing
//   going-back  leads to resting, or to replacing
//   replacing   leads back, and from there to a trial of the newer settings if the next check fails too
//   clearing    leads to resting
//
// A change that has begun always ends, also while the cluster is down. Between two changes, a machine decides only
// from what it finds in the program and in the cluster, so a process that was killed needs no recovery.
import { assert, unreachable } from "../../base/index.ts";
import {
  afterGoingBack,
  afterGoingBackCheck,
  afterReplacingRead,
  afterTrialCheck,
  afterTrialDelivery,
  checkAgain,
} from "./changing.ts";
import { afterClearingRead } from "./clearing.ts";
import {
  afterClaim,
  afterClusterFailure,
  afterConsulting,
  afterLook,
  afterQueueing,
} from "./deciding.ts";
import { deferCanary, takeOffer } from "./offers.ts";
import type { Observation, Phase, Request, State, Transition, Trial } from "./state.ts";
import { Step } from "./step.ts";

export function next(state: State, observation: Observation): Transition {
  const step = new Step(state);
  const request = advance(step, observation) ?? undefined;
  return { state: step.state, notices: step.notices, writes: step.writes, request };
}

function phaseOf<Kind extends Phase["kind"]>(step: Step, kind: Kind): Phase & { kind: Kind } {
  const { phase } = step.state;
  assert(phase.kind === kind, "a result belongs to the request of the current phase");
  return phase as Phase & { kind: Kind };
}

function advance(step: Step, observation: Observation): Request | void {
  const { phase } = step.state;
  switch (observation.kind) {
    case "offered":
      return takeOffer(step, observation.target, observation.stateOfPatch);
    case "canary-deferred":
      return deferCanary(step, observation.canary);
    case "failure-stored":
      return noteStoredFailure(step, observation.trial, observation.revision);
    case "stop":
      step.notices.push({ kind: "wake" });
      return step.set({ isStopping: true });
    case "loaded":
      step.set({ lastGood: observation.lastGood });
      if (observation.lastGood.canary !== undefined) step.awaitOffer();
      return step.lookAfter(0);
    case "looked":
      return afterLook(step, observation);
    case "consulted":
      if (phase.kind === "clearing") return afterClearingRead(step, phase, observation.attempts);
      if (phase.kind === "replacing") return afterReplacingRead(step, phase, observation.attempts);
      return afterConsulting(step, phaseOf(step, "consulting"), observation);
    case "entered":
      return afterQueueing(step, phaseOf(step, "queueing").target, observation);
    case "begun":
      return afterClaim(step, phaseOf(step, "claiming"), observation);
    case "delivered":
      if (phase.kind === "trying") return afterTrialDelivery(step, phase, observation);
      return afterGoingBack(step, phaseOf(step, "going-back"), observation);
    case "checked":
      if (phase.kind === "trying") return afterTrialCheck(step, phase, observation);
      return afterGoingBackCheck(step, phaseOf(step, "going-back"), observation);
    case "removed":
      return afterClearingRead(step, phaseOf(step, "clearing"), []);
    case "cluster-failed":
      if (phase.kind === "replacing") return checkAgain(step, phase.from);
      return afterClusterFailure(step, observation);
    default:
      return unreachable(observation);
  }
}

/** "Went back" ends a wait, so a program that was down must first show that going back helps. */
function noteStoredFailure(step: Step, { target, wasDown }: Trial, attempt: number): void {
  step.update("cluster", { unstoredFailure: undefined });
  const isCurrent = step.state.shown?.target === target;
  if (isCurrent && target.canary === undefined && !wasDown)
    step.show(target, { step: "went-back", attempt });
}
