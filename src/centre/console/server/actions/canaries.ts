// Starting, holding and stopping the canary of a change request.
import * as v from "valibot";
import { holdCanary, startCanary, stopCanary } from "../../../operations/index.ts";
import { escapeBytes, unescaped } from "../../../values/index.ts";
import { arg, checked } from "../arguments.ts";
import { centreOf } from "../centre.ts";
import type { PlanAction } from "./present-plan.ts";
import { releasingOf, requestShape } from "./requests.ts";

const slotShape = v.object({
  slot: arg.text,
  /** The revision of the slot's pointer that the page shows, or 0 if it shows none. */
  replaces: arg.number,
});

const startShape = v.looseObject({
  ...requestShape.entries,
  ...slotShape.entries,
  choice: v.union([v.object({ machines: arg.list(arg.text) }), v.object({ group: arg.text })]),
  endsOther: arg.flag,
});

const start = checked(startShape, async (context, args): Promise<PlanAction> => {
  const { choice, endsOther } = args;
  const asked = { ...releasingOf(args), shown: args, choice, endsOther };
  const plan = await startCanary(centreOf(context, args), asked);
  if (plan === undefined) throw new Error("This request changes nothing that a machine reads.");
  const picked =
    "group" in choice
      ? `The machines of the group ${choice.group}`
      : `These machines (${choice.machines.join(", ")})`;
  const label = "End that canary, and start this one";
  return {
    kind: "plan",
    plan,
    prompt:
      `${picked} get these values now. No key in ${escapeBytes(plan.summary.target) || "the cluster"} ` +
      "is written until somebody approves the request.",
    ofRequest: {
      isShownWhole: true,
      isRequest: true,
      options: plan.occupant ? [{ name: "endsOther", label, warning: plan.occupant }] : [],
    },
  };
});

const stop = checked(slotShape, async (context, args): Promise<PlanAction> => ({
  kind: "plan",
  plan: await stopCanary(centreOf(context), args),
  prompt: "Its machines go back to the stored values. The request stays open.",
}));

const holdTimeoutMs = 120_000;

/** Responds when the hold is over. It ends with its request, so a page that is closed clears nothing. */
export const canaryHold = checked(
  v.object({ id: arg.text, startedAt: arg.number, holdMs: arg.number }),
  async (context, args) => {
    const { clock, signal } = context;
    const pause = (ms: number, abort: AbortSignal) =>
      new Promise<void>((resolve) => {
        const end = (): void => {
          cancel();
          abort.removeEventListener("abort", end);
          resolve();
        };
        const cancel = clock.after(abort.aborted ? 0 : ms, end);
        abort.addEventListener("abort", end);
      });
    const { outcome, findings } = await holdCanary(centreOf(context), {
      ...args,
      id: unescaped(args.id),
      timeoutMs: holdTimeoutMs,
      interruption: signal,
      pause,
    });
    if (outcome !== "passed") throw new Error("The canary has not completed its hold.");
    if (findings[0] !== undefined) throw new Error(`It has passed, but ${findings[0].text}.`);
    return {};
  },
);

export const canaryActions = { startCanary: start, stopCanary: stop };
