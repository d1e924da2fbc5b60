// What a machine does with the settings that it is offered, and what it says about them. It does no I/O.
import { equalBytes } from "../../base/index.ts";
import type { RolloutReport } from "../../settings/index.ts";
import { isSameTarget, type Target } from "./attempts.ts";
import type { StateOfPatch } from "./patch-state.ts";
import { doubtMs, type Refusal, type State } from "./state.ts";
import type { Step } from "./step.ts";

export type Standing = Refusal | RolloutReport;

export function refusalOf({ offer }: State, canary: string | undefined): Refusal | undefined {
  const refused = offer.refusedCanary;
  return refused?.canary === canary ? refused?.refusal : undefined;
}

/** Makes these the settings to deliver, unless they are a canary that has failed. */
export function takeOffer(step: Step, offered: Target, stateOfPatch: StateOfPatch): void {
  step.update("offer", { stateOfPatch });
  if (refusalOf(step.state, offered.canary) !== undefined) return;
  const { target } = step.state.offer;
  if (target && isSameTarget(offered, target) && equalBytes(offered.content, target.content))
    return;
  step.update("offer", { target: offered, mayBeOutdated: false });
  step.set({ retryMs: doubtMs });
  step.notices.push({ kind: "wake" });
}

/** How far the settings have come that were just offered. */
export function standingOf(state: State, offered: Target): Standing {
  const refusal = refusalOf(state, offered.canary);
  if (refusal !== undefined) return refusal;
  const { offer, shown } = state;
  const { revision, keyCounts, content } = offer.target!;
  const waiting: Standing = { step: "waiting", revision, keyCounts };
  // Nothing is known of the program before its first checks, so a pipeline must wait for it.
  if (shown === undefined) return { ...waiting, step: "starting" };
  const { target, is } = shown;
  const isUnaffected = is.step === "healthy" && equalBytes(target.content, content);
  if (target !== offer.target && !isUnaffected) return waiting;
  return is.step === "refused" ? is : { ...is, revision, keyCounts };
}

/**
 * A canary begins only while the program is healthy with the stored settings. So going back loses no stored change,
 * and the next stored change, which is tried without the canary, takes no cure away.
 */
export function isReadyForCanary({ lastGood, shown }: State, stored: Uint8Array): boolean {
  if (lastGood.stored === undefined || !equalBytes(stored, lastGood.stored)) return false;
  // A new process may find its canary in place. Its first steps show whether the program is down.
  if (shown === undefined) return lastGood.wasLoaded;
  const { target, is } = shown;
  if (target.canary !== undefined) return is.step !== "unhealthy" && is.step !== "refused";
  // After an undo, the canary that has passed on these settings simply continues.
  return is.step === "healthy" || lastGood.canary !== undefined;
}

/** A canary fails if the stored settings interrupt its first try, because they must not hide that it was failing. */
export function deferCanary(step: Step, canary: string): void {
  const { shown, lastGood } = step.state;
  if (shown?.target.canary !== canary || lastGood.passedName === canary) return;
  if (shown.is.step !== "trying" && shown.is.step !== "starting") return;
  const reason = "the stored settings changed before the program had stayed healthy with it";
  step.refuse(shown.target, "went-back", reason);
}
