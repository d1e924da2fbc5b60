// The end of a change: the machine deletes the attempts that say nothing any more. It does that before it gives up
// its turn, or the next machine would take its attempt for that of a vanished one. It does no I/O.
import { equalBytes } from "../../base/index.ts";
import {
  differs,
  disprovedAmong,
  isSameTarget,
  obsoleteAmong,
  type StoredAttempt,
  type Target,
} from "./attempts.ts";
import { type Clearing, doubtMs, idleMs, type Request } from "./state.ts";
import type { Step } from "./step.ts";

const clear = (step: Step, healthyWith: Target | undefined, pauseMs: number): Request =>
  step.enter(
    { kind: "clearing", healthyWith, pauseMs },
    { kind: "consult", isOptional: false, readsSources: false },
  );

/** Deletes the machine's own attempt, which says nothing against the change. */
export const withdraw = (step: Step, pauseMs: number): Request => clear(step, undefined, pauseMs);

/** The program has stayed healthy with this target (I4). It is repeated at every look for as long as that lasts. */
export function confirm(step: Step, target: Target): Request {
  const { program, offer, cluster } = step.state;
  step.show(target, { step: "healthy" });
  step.set({ retryMs: doubtMs });
  if (program.confirmed !== target) {
    step.keepAsLastGood(target);
    if (target.canary === undefined) prove(step, target);
    if (target.canary === undefined && offer.target?.canary !== undefined) step.awaitOffer();
    if (isSameTarget(target, cluster.unstoredFailure?.target))
      step.update("cluster", { unstoredFailure: undefined });
  }
  return clear(step, target, target.canary === undefined ? idleMs : doubtMs);
}

function prove(step: Step, target: Target): void {
  const { proven } = step.state.program;
  const isUnaffected = proven !== undefined && equalBytes(proven.content, target.content);
  if (isUnaffected && isSameTarget(target, proven)) return;
  step.update("program", { proven: { ...target, hasArrived: !isUnaffected } });
}

function needlessAmong(
  step: Step,
  attempts: readonly StoredAttempt[],
  healthyWith: Target | undefined,
): StoredAttempt[] {
  const { config, program } = step.state;
  if (healthyWith === undefined)
    return attempts.filter(({ place, failed }) => place === config.place && !failed);
  const isRepeated = program.confirmed === healthyWith;
  const obsolete = obsoleteAmong(attempts, healthyWith, config.place).filter(
    // Renderers in containers can share a place, so what has appeared since may be a sibling's.
    (each) => !isRepeated || differs(each, healthyWith) || !(each.failed || each.isLive),
  );
  const isProof =
    healthyWith.canary === undefined &&
    program.proven?.hasArrived === true &&
    step.hasStayedHealthy();
  const disproved = isProof ? disprovedAmong(attempts, healthyWith, config) : [];
  return [...new Set([...obsolete, ...disproved])];
}

export function afterClearingRead(
  step: Step,
  { healthyWith, pauseMs }: Clearing,
  stored: readonly StoredAttempt[],
): Request {
  const attempts = needlessAmong(step, stored, healthyWith);
  if (attempts.length > 0) return { kind: "remove", attempts };
  step.update("cluster", { failedRequests: 0 });
  if (healthyWith !== undefined) {
    step.update("program", { confirmed: healthyWith });
    step.log("the program is healthy");
  }
  return step.rest(pauseMs);
}
