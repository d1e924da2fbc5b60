// The phases in which the program gets other settings: trying a target, and going back. A machine keeps its turn
// through both, until its program runs again, or has failed with the last good settings too (I1). It does no I/O.
import { equalBytes } from "../../base/index.ts";
import { holdAmong, type StoredAttempt, type Target } from "./attempts.ts";
import { confirm, withdraw } from "./clearing.ts";
import { isHealthy } from "./health.ts";
import { contentOf } from "./last-good.ts";
import { type Health, responds } from "./program.ts";
import {
  type Changing,
  type Checked,
  type Delivered,
  doubtMs,
  type GoingBack,
  type Replacing,
  type Request,
  startingMs,
  type Trial,
  type Trying,
} from "./state.ts";
import type { Step } from "./step.ts";

/** How often newer settings may replace those of a running change. Without a limit, it might never end. */
const replacementsMax = 3;

type Failure = Exclude<Health, { kind: "healthy" }>;

function deliver(step: Step, phase: Changing, content: Uint8Array): Request {
  step.update("program", { confirmed: undefined });
  step.save("last-good", step.state.lastGood.stored);
  return step.enter(phase, { kind: "deliver", content, isLastGood: phase.kind === "going-back" });
}

const showTrial = (step: Step, { trial, hasAttempt }: Trying): void =>
  step.show(trial.target, { step: hasAttempt ? "trying" : "starting" });

function beginTrial(step: Step, fields: Omit<Trying, "kind" | "known" | "probation">): Request {
  const { target } = fields.trial;
  const phase: Trying = { kind: "trying", ...fields, known: target, probation: undefined };
  const { shown } = step.state;
  step.reviewLastGood();
  step.log(`trying the settings of revision ${target.revision}`);
  // A refusal stays on display while it is retried.
  if (shown?.target !== target || shown.is.step !== "refused") showTrial(step, phase);
  return deliver(step, phase, target.content);
}

export const tryWithAttempt = (step: Step, trial: Trial): Request =>
  beginTrial(step, { trial, hasAttempt: true, replacements: 0 });

/** For a program that is new or down, because the change may be its cure (I3). */
export function tryWithoutTurn(step: Step, target: Target): Request {
  step.writes.push({ kind: "leave" });
  return beginTrial(step, { trial: { target, wasDown: true }, hasAttempt: false, replacements: 0 });
}

export function goBack(step: Step, cause?: GoingBack["cause"], replacements = 0): Request {
  step.reviewLastGood();
  const content = contentOf(step.state.lastGood);
  if (content === undefined) {
    step.update("program", { given: undefined });
    return cause === "withdrawn" ? withdraw(step, 0) : step.rest(doubtMs);
  }
  step.log("going back to the last good settings");
  const known = step.state.offer.target;
  const phase = { content, known, cause, replacements, probation: undefined };
  return deliver(step, { kind: "going-back", ...phase }, content);
}

/** I5. */
export function fail(step: Step, trial: Trial, reason: string): void {
  const { target } = trial;
  step.log(`the settings of revision ${target.revision} have failed: ${reason}`);
  step.storeAttempt(trial, "failed");
  if (target.canary !== undefined) step.refuse(target, "went-back", reason);
}

function noteDelivery(step: Step, given: Target | undefined): void {
  const { health } = step.state.program;
  step.update("program", { given, health: { ...health, healthySinceMs: undefined } });
}

function beginProbation(step: Step, phase: Changing, nowMs: number): Request {
  const probation = { untilMs: nowMs + step.state.config.timeoutMs, relapses: 0 };
  return step.enter({ ...phase, probation }, { kind: "check", afterMs: 0 });
}

/** Returns the failure if this check ends the probation. */
function failureAt(step: Step, phase: Changing, { health, nowMs }: Checked): Failure | undefined {
  if (health.kind === "healthy") return undefined;
  if (health.kind === "exited") return health;
  if (nowMs < phase.probation!.untilMs) return undefined;
  return { ...health, reason: `after ${step.state.config.timeoutMs / 1000} s, ${health.reason}` };
}

export const checkAgain = (step: Step, phase: Changing): Request =>
  step.enter(phase, { kind: "check", afterMs: startingMs });

/** While a program is not healthy, newer settings are tried at once, because they may be the fix (I3). */
function replaceOrCheck(step: Step, from: Changing): Request {
  const { offer, program } = step.state;
  const { target } = offer;
  const { content } = from.kind === "trying" ? from.trial.target : from;
  if (target === undefined || target === from.known || equalBytes(target.content, content))
    return checkAgain(step, from);
  if (isHealthy(program.health) || from.replacements >= replacementsMax)
    return checkAgain(step, from);
  if (from.kind === "trying" && !from.hasAttempt) return step.lookAfter(0);
  if (from.successor === target) {
    const trial = { target, wasDown: true };
    step.storeAttempt(trial);
    return beginTrial(step, { trial, hasAttempt: true, replacements: from.replacements + 1 });
  }
  return step.enter(
    { kind: "replacing", target, from },
    { kind: "consult", isOptional: true, readsSources: false },
  );
}

export function afterReplacingRead(
  step: Step,
  { target, from }: Replacing,
  attempts: readonly StoredAttempt[],
): Request {
  const { config, program } = step.state;
  const hold = holdAmong(attempts, target, { place: config.place, proven: program.proven });
  if (hold !== undefined) return checkAgain(step, { ...from, known: target });
  // The program may have become healthy during the read.
  return step.enter({ ...from, successor: target }, { kind: "check", afterMs: 0 });
}

export function afterTrialDelivery(step: Step, phase: Trying, delivered: Delivered): Request {
  const { failure, nowMs } = delivered;
  const { trial, hasAttempt, replacements } = phase;
  const { target } = trial;
  const wasUntouched = hasAttempt && replacements === 0 && !step.isDown;
  if (failure?.outcome === "stopped") return wasUntouched ? withdraw(step, 0) : step.end();
  if (failure !== undefined && failure.outcome !== "reload-failed") {
    step.refuse(target, failure.outcome, failure.reason);
    if (!hasAttempt) return step.rest(step.backOffMs());
    return wasUntouched ? withdraw(step, step.backOffMs()) : goBack(step, undefined, replacements);
  }
  noteDelivery(step, target);
  showTrial(step, phase);
  const isFirst = !hasAttempt && target.canary === undefined && !step.state.lastGood.stored;
  if (isFirst) step.update("lastGood", { stored: target.content });
  if (failure === undefined) return beginProbation(step, phase, nowMs);
  return failTrial(step, phase, { kind: "unhealthy", reason: failure.reason });
}

export function afterTrialCheck(step: Step, phase: Trying, checked: Checked): Request {
  if (step.state.isStopping) return interruptTrial(step, phase);
  const { health, nowMs } = checked;
  const probation = phase.probation!;
  const isRelapse = isHealthy(step.state.program.health) && health.kind !== "healthy";
  const relapses = probation.relapses + Number(isRelapse);
  step.noteCheck(health, nowMs);
  if (step.hasStayedHealthy(relapses)) return confirm(step, phase.trial.target);
  const failure = failureAt(step, phase, checked);
  if (failure !== undefined) return failTrial(step, phase, failure);
  return replaceOrCheck(step, { ...phase, probation: { ...probation, relapses } });
}

/** A program that was down goes back only if the settings make it worse: it exits, or no longer responds. */
function failTrial(step: Step, phase: Trying, failure: Failure): Request {
  const { trial, hasAttempt, replacements } = phase;
  const { respondedBefore } = step.state.program;
  const isWorse = failure.kind === "exited" || (respondedBefore && !responds(failure));
  if (hasAttempt || isWorse) {
    fail(step, trial, failure.reason);
    return goBack(step, trial, replacements);
  }
  step.show(trial.target, { step: "unhealthy" });
  step.log(`the program is not healthy: ${failure.reason}`);
  return step.rest(step.backOffMs());
}

/**
 * A machine that is stopped goes back, because nobody would watch its program. Its attempt holds the change, unless
 * a real check has passed with it, and none has failed since. The checks after the stop say nothing about the change.
 */
function interruptTrial(step: Step, phase: Trying): Request {
  const { trial, hasAttempt, probation } = phase;
  if (!hasAttempt) return step.end();
  const { config, program } = step.state;
  if (config.hasHealthCheck && isHealthy(program.health) && probation!.relapses === 0)
    return goBack(step, "withdrawn");
  step.storeAttempt(trial, "interrupted");
  return goBack(step);
}

const stopGoingBack = (step: Step, { cause }: GoingBack): Request =>
  cause === "withdrawn" ? withdraw(step, 0) : step.end();

export function afterGoingBack(step: Step, phase: GoingBack, delivered: Delivered): Request {
  const { failure, nowMs } = delivered;
  if (failure?.outcome === "stopped") return stopGoingBack(step, phase);
  if (failure !== undefined && failure.outcome !== "reload-failed") {
    step.log(`cannot go back: ${failure.reason}`);
    return step.rest(step.backOffMs());
  }
  noteDelivery(step, step.state.lastGood.canary);
  if (failure === undefined) return beginProbation(step, phase, nowMs);
  return failGoingBack(step, { kind: "unhealthy", reason: failure.reason });
}

export function afterGoingBackCheck(step: Step, phase: GoingBack, checked: Checked): Request {
  if (step.state.isStopping) return stopGoingBack(step, phase);
  step.noteCheck(checked.health, checked.nowMs);
  const failure = failureAt(step, phase, checked);
  if (failure !== undefined) return failGoingBack(step, failure);
  if (checked.health.kind !== "healthy") return replaceOrCheck(step, phase);
  const { cause } = phase;
  // Going back has helped, so the settings were the cause after all.
  if (typeof cause === "object" && cause.wasDown)
    step.storeAttempt({ ...cause, wasDown: false }, "failed");
  step.log("the program is healthy with its last good settings");
  return step.lookAfter(0);
}

function failGoingBack(step: Step, { kind, reason }: Failure): Request {
  step.log(`the last good settings have failed too: ${reason}`);
  return kind === "exited" ? step.lookAfter(0) : step.rest(step.backOffMs());
}
