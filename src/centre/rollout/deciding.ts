// The phases between two changes: whether the program needs one, and whether it may have it now. It does no I/O.
import { escapeForTerminal } from "../../base/index.ts";
import { attemptKeyOf } from "../../settings/index.ts";
import { holdAmong, isOnTrial, isSameTarget, type StoredAttempt, type Target } from "./attempts.ts";
import { fail, goBack, tryWithAttempt, tryWithoutTurn } from "./changing.ts";
import { confirm, withdraw } from "./clearing.ts";
import { contentOf } from "./last-good.ts";
import { type Found, has, responds } from "./program.ts";
import {
  type Claiming,
  type ClusterFailed,
  type Consulted,
  type Consulting,
  doubtMs,
  idleMs,
  type Looked,
  type Request,
  startingMs,
} from "./state.ts";
import type { Step } from "./step.ts";

/** A machine whose requests keep failing leaves the queue, which its lease alone might block forever. */
const failedRequestsMax = 3;

export function afterLook(step: Step, looked: Looked): Request {
  const { health, nowMs } = looked;
  if (step.state.isStopping) return step.end();
  step.noteCheck(health, nowMs);
  const { program, cluster, offer } = step.state;
  if (cluster.unstoredFailure) step.storeAttempt(cluster.unstoredFailure, "failed");
  const canary = program.given?.canary === undefined ? undefined : program.given;
  if (health.kind === "exited" && canary === undefined) return step.end();
  step.reviewLastGood();
  if (health.kind !== "healthy" && step.isDown && canary !== undefined) {
    fail(step, { target: canary, wasDown: false }, health.reason);
    return goBack(step);
  }
  if (offer.target === undefined) return step.rest(idleMs);
  notePresentSettings(step, offer.target, looked);
  if (health.kind !== "healthy")
    return decideForUnhealthy(step, offer.target, looked, health.reason);
  return decideForHealthy(step, offer.target, looked.found);
}

function notePresentSettings(step: Step, target: Target, { found, health }: Looked): void {
  const { stored, canary } = step.state.lastGood;
  if (has(found, stored)) step.update("program", { respondedBefore: responds(health) });
  const given = [target, canary].find((each) => has(found, each?.content));
  if (given !== undefined) step.update("program", { given });
}

/** A machine that has no settings has nothing to lose (I2). */
const isNew = ({ state }: Step, found: Found): boolean =>
  (found.content?.length ?? 0) === 0 && contentOf(state.lastGood) === undefined;

function decideForHealthy(step: Step, target: Target, found: Found): Request {
  if (!has(found, target.content))
    return isNew(step, found) ? tryWithoutTurn(step, target) : consult(step, target, found);
  if (step.hasStayedHealthy() || step.state.program.confirmed === target)
    return confirm(step, target);
  // A program that its own supervisor keeps restarting is never down, and never stays healthy.
  const { timeoutMs, minHealthyMs } = step.state.config;
  const isOverdue = (step.startingMs ?? 0) > timeoutMs + minHealthyMs;
  step.show(target, { step: isOverdue ? "unhealthy" : "starting" });
  return step.lookAfter(startingMs);
}

function decideForUnhealthy(
  step: Step,
  target: Target,
  { found }: Looked,
  reason: string,
): Request {
  if (isNew(step, found)) return tryWithoutTurn(step, target);
  // One failed check neither lets a machine skip the queue, nor may the change be blamed for it.
  if (!step.isDown) return step.lookAfter(doubtMs);
  if (!has(found, target.content)) return consult(step, target, found);
  step.log(`the program is not healthy: ${reason}`);
  if (!has(found, step.state.lastGood.stored)) return consult(step, target, found);
  return stayUnhealthy(step, target);
}

/** A pipeline skips its canary for a program that is unhealthy, so one that is slow to start is not called that (I4). */
function stayUnhealthy(step: Step, target: Target): Request {
  const isStarting = (step.startingMs ?? Infinity) < step.state.config.timeoutMs;
  step.show(target, { step: isStarting ? "starting" : "unhealthy" });
  return step.rest(doubtMs);
}

/** A program that is down gets a change also without the grant, because the change may be its cure (I3). */
const consult = (
  step: Step,
  target: Target,
  found: Found,
  { readsSources = false } = {},
): Request =>
  step.enter(
    { kind: "consulting", target, found },
    { kind: "consult", isOptional: step.isDown, readsSources },
  );

/** A machine's own failure holds it back even before the cluster has it. */
function withUnstoredFailure(
  step: Step,
  stored: readonly StoredAttempt[],
): readonly StoredAttempt[] {
  const { unstoredFailure } = step.state.cluster;
  if (unstoredFailure === undefined) return stored;
  const attempt = { ...step.attemptOf(unstoredFailure, "failed"), turn: "" };
  const key = attemptKeyOf("", attempt);
  const others = stored.filter((each) => attemptKeyOf("", each) !== key);
  return [{ ...attempt, key, modRevision: 0, isLive: false }, ...others];
}

export function afterConsulting(step: Step, phase: Consulting, consulted: Consulted): Request {
  const { target, found } = phase;
  const { config, program, offer, isStopping } = step.state;
  if (isStopping || offer.target !== target) return step.lookAfter(0);
  const attempts = withUnstoredFailure(step, consulted.attempts);
  const own = attempts.filter(({ place }) => place === config.place);
  const changedEarlier = own.find(({ canary }) => canary === undefined)?.changed ?? [];
  step.update("cluster", { changedEarlier });
  const machine = { place: config.place, proven: program.proven };
  const hold = holdAmong(attempts, target, machine);
  if (hold !== undefined) return holdBack(step, phase, hold, consulted);
  // The change that ends a hold also has its attempt deleted, maybe before this machine has read that change.
  if (offer.mayBeOutdated) {
    const { sources } = consulted;
    if (sources === "not-read") return consult(step, target, found, { readsSources: true });
    if (sources === "unreadable" || !isSameTarget({ ...target, sources }, target))
      return step.rest(doubtMs);
    step.update("offer", { mayBeOutdated: false });
  }
  const unfinished = own.find(({ failed }) => !failed);
  const isResumed = unfinished !== undefined;
  const wasDown = isResumed && isSameTarget(target, unfinished) ? unfinished.wasDown : step.isDown;
  const trial = { target, wasDown };
  if (step.isDown) {
    if (isResumed) return tryWithAttempt(step, trial);
    if (has(found, target.content) || target.canary !== undefined)
      return stayUnhealthy(step, target);
    if (!isOnTrial(attempts, target, machine)) return tryWithoutTurn(step, target);
  }
  if (!consulted.hasTurn) return step.enter({ kind: "queueing", target }, { kind: "enter" });
  const attempt = step.attemptOf(trial);
  return step.enter({ kind: "claiming", trial, isResumed }, { kind: "begin", attempt });
}

/** The machine keeps its last good settings, or returns to them (I2). */
function holdBack(
  step: Step,
  { target, found }: Consulting,
  hold: StoredAttempt,
  { hasTurn }: Consulted,
): Request {
  const { config, lastGood } = step.state;
  const isOwn = hold.place === config.place;
  const cause = hold.failed ? "has failed with them" : "has vanished while it tried them";
  const reason = `${escapeForTerminal(hold.name)} ${cause}`;
  step.update("offer", { mayBeOutdated: true });
  step.update("cluster", { failedRequests: 0 });
  if (target.canary !== undefined) {
    step.refuse(target, isOwn ? "went-back" : "held", reason);
    return step.rest(doubtMs);
  }
  const ownStep = step.isDown ? "still-down" : "went-back";
  step.show(target, { step: isOwn ? ownStep : "held", attempt: hold.modRevision });
  if (!isOwn) step.log(`the settings of revision ${target.revision} are held back: ${reason}`);
  // A machine that has died cannot store that itself (I5).
  const isUnmarked = !hold.failed && hold.interrupted !== true;
  if (isUnmarked) step.writes.push({ kind: "mark-interrupted", attempt: hold });
  const content = contentOf(lastGood);
  if (content === undefined || has(found, content))
    return step.rest(isUnmarked || lastGood.canary !== undefined ? doubtMs : idleMs);
  if (hasTurn || step.isDown) return goBack(step);
  return step.enter({ kind: "queueing", target: undefined }, { kind: "enter" });
}

export function afterQueueing(
  step: Step,
  target: Target | undefined,
  { wasWaiting }: { readonly wasWaiting: boolean },
): Request {
  if (!wasWaiting) return step.lookAfter(0);
  step.update("cluster", { failedRequests: 0 });
  if (target !== undefined) step.show(target, { step: "queued" });
  step.log("waiting for a turn");
  return step.lookAfter(idleMs);
}

export function afterClaim(
  step: Step,
  { trial, isResumed }: Claiming,
  { hasTurn }: { readonly hasTurn: boolean },
): Request {
  if (!hasTurn) return step.lookAfter(0);
  step.update("cluster", { unstoredFailure: undefined, failedRequests: 0 });
  const { offer, isStopping } = step.state;
  if (isStopping && !isResumed) return withdraw(step, 0);
  if (isStopping || offer.target !== trial.target) return step.lookAfter(0);
  return tryWithAttempt(step, trial);
}

export function afterClusterFailure(step: Step, { message, isDenied }: ClusterFailed): Request {
  const { phase, offer, shown, program, cluster } = step.state;
  // A machine that has finished only looks for attempts that it could clear for others.
  const healthyWith = phase.kind === "clearing" ? phase.healthyWith : undefined;
  if (healthyWith !== undefined && healthyWith === program.confirmed) return step.rest(doubtMs);
  const advice = isDenied ? ". This user needs the role machine in this environment" : "";
  step.log(`cannot take turns: ${escapeForTerminal(message)}${advice}`);
  const isDelivered = shown?.target === offer.target && shown?.is.step === "healthy";
  if (isDenied && offer.target && !isDelivered) step.show(offer.target, { step: "no-turn" });
  const failedRequests = cluster.failedRequests + 1;
  step.update("cluster", { failedRequests });
  step.update("offer", { mayBeOutdated: true });
  const pauseMs = isDenied ? idleMs : doubtMs;
  return failedRequests >= failedRequestsMax ? step.rest(pauseMs) : step.lookAfter(pauseMs);
}
