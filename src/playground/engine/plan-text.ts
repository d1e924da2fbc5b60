// A plan as the text of a link. Links come from anyone, so every field is checked.
import {
  type Action,
  actionsMax,
  faults,
  type PlayPlan,
  runMsMax,
  textLengthMax,
} from "./actions.ts";

/** A plan and the moment of it to show. */
export interface SharedPlan extends PlayPlan {
  readonly atMs: number;
}

type Check = (value: unknown) => boolean;

const within =
  (min: number, max: number): Check =>
  (value) =>
    typeof value === "number" && Number.isInteger(value) && value >= min && value <= max;
const oneOf =
  (values: readonly unknown[]): Check =>
  (value) =>
    values.includes(value);
const text: Check = (value) => typeof value === "string" && value.length <= textLengthMax;
const flag = oneOf([true, false]);
const count = within(0, Number.MAX_SAFE_INTEGER);
const leaseId = within(1, Number.MAX_SAFE_INTEGER);

const actionFields: Record<Action["kind"], Record<string, Check>> = {
  put: { key: text, value: text, lease: (value) => value === undefined || leaseId(value) },
  grant: { lease: leaseId, ttlSeconds: within(1, runMsMax / 1000) },
  renew: { lease: leaseId },
  get: { key: text, revision: count, serializable: flag },
  delete: { key: text },
  compact: { revision: count },
  watch: { key: text, revision: count },
  unwatch: {},
  lead: {},
  fault: { fault: oneOf(faults), isOn: flag },
};

export const planText = (plan: SharedPlan): string => encodeURIComponent(JSON.stringify(plan));

/** Throws an error that names the first wrong field. */
export function parsePlan(encoded: string): SharedPlan {
  const plan = parseJson(encoded) as SharedPlan;
  checkFields("the plan", plan, {
    members: oneOf([3, 5]),
    seed: count,
    atMs: within(0, runMsMax),
    actions: (value) => Array.isArray(value) && value.length <= actionsMax,
  });
  for (const [at, action] of plan.actions.entries()) {
    checkFields(`action ${at + 1}`, action, {
      kind: oneOf(Object.keys(actionFields)),
      member: within(0, plan.members - 1),
      atMs: within(plan.actions[at - 1]?.atMs ?? 0, runMsMax),
    });
    checkFields(`action ${at + 1}`, action, actionFields[action.kind]);
  }
  return plan;
}

function parseJson(encoded: string): unknown {
  try {
    return JSON.parse(decodeURIComponent(encoded));
  } catch {
    throw new Error("the plan is incomplete or is not valid JSON");
  }
}

function checkFields(what: string, object: unknown, checks: Record<string, Check>): void {
  for (const [name, check] of Object.entries(checks)) {
    const value = (object as Record<string, unknown> | null)?.[name];
    if (!check(value)) throw new Error(`${what} has no valid "${name}"`);
  }
}
