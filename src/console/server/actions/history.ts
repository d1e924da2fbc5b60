// Undoing and reverting changes. Each is a new, guarded write, so it can be undone too.
import { latin1FromBytes } from "../../../base/index.ts";
import {
  type KeyRange,
  type Plan as KeyPlan,
  planRevert,
  planUndelete,
  planUndo,
  timeText,
} from "../../../operations/history/index.ts";
import { type ChangeFilter, passes } from "../change-filter.ts";
import { type Context, eventsBetween, rangeOf, type Selection } from "../context.ts";
import { withTimes } from "../reads/times.ts";
import { type PlanArguments, planOptions, actionPlanOf } from "./key-changes.ts";
import type { Plan } from "./plan.ts";

/** The keys of a revision that a list shows, or with `isWhole` all of its keys. */
export interface RevisionArguments extends PlanArguments, ChangeFilter {
  readonly revision: number;
  readonly isWhole?: boolean;
}

const targetOf = (context: Context, { selection, isWhole }: RevisionArguments): KeyRange =>
  rangeOf(context, isWhole === true ? { prefix: "" } : selection);

/**
 * Moves the keys that the list's search hides from the plan's changes to its other keys. Keys that are
 * hidden only for their leases stay, so that the plan's own rule for leases decides.
 */
async function onlyListedKeys(
  context: Context,
  plan: KeyPlan,
  args: RevisionArguments,
): Promise<KeyPlan> {
  const { revision, isWhole, text, hidden = [] } = args;
  if (isWhole === true || (!text && hidden.length === 0)) return plan;
  const listed = new Set<string>();
  for await (const event of eventsBetween(context, targetOf(context, args), revision, revision))
    if (passes(event, { ...args, hidesLeased: false })) listed.add(latin1FromBytes(event.keyBytes));
  const isListed = ({ key }: { key: Uint8Array }): boolean => listed.has(latin1FromBytes(key));
  const others = [...plan.changes, ...plan.leftOut].filter((each) => !isListed(each));
  const { keys, count, isComplete } = plan.otherKeys;
  return {
    ...plan,
    changes: plan.changes.filter(isListed),
    leftOut: plan.leftOut.filter(isListed),
    splitKeys: plan.splitKeys.filter((each) => each.reason === "later" || isListed(each)),
    otherKeys: {
      keys: [...others.map(({ key }) => ({ key, revision })), ...keys],
      count: count + others.length,
      isComplete,
    },
  };
}

async function undo(context: Context, args: RevisionArguments): Promise<Plan> {
  const options = { ...planOptions(context, args), target: targetOf(context, args) };
  const plan = await onlyListedKeys(
    context,
    await planUndo(context.etcd, args.revision, options),
    args,
  );
  return actionPlanOf(context, plan, args, { wholeLabel: "Undo the whole revision" });
}

async function undelete(context: Context, args: RevisionArguments): Promise<Plan> {
  const options = { ...planOptions(context, args), since: args.revision, until: args.revision };
  const plan = await planUndelete(context.etcd, targetOf(context, args), options);
  return actionPlanOf(context, await onlyListedKeys(context, plan, args), args, {
    wholeLabel: "Restore every key that the revision deleted",
  });
}

async function revert(
  context: Context,
  args: PlanArguments & { selection: Selection; to: number },
): Promise<Plan> {
  const { selection, to } = args;
  const plan = await planRevert(context.etcd, rangeOf(context, selection), {
    ...planOptions(context, args),
    to,
  });
  if ("key" in selection) return actionPlanOf(context, plan, args);
  const time = (await withTimes(context, [{ revision: to }]))[0]!.time;
  const made =
    time?.isExact === true ? `, which was made at ${timeText(time.ms, context.timeZone)}` : "";
  return actionPlanOf(context, plan, args, {
    warnings: [`This takes back every change here since revision ${to}${made}.`],
  });
}

export const historyActions = { revert, undelete, undo };
