// Everything the page can change. Each action makes a plan, which the page shows before it asks to run it.
import type { Context } from "../context.ts";
import { commandsFor } from "../recipes.ts";
import { accessActions } from "./access.ts";
import { clusterActions } from "./cluster.ts";
import { environmentActions } from "./environments.ts";
import { historyActions } from "./history.ts";
import { keyActions } from "./keys.ts";
import { leaseActions } from "./leases.ts";
import type { Plan, Progress } from "./plan.ts";
import { transferActions } from "./transfer.ts";

const actions = {
  ...keyActions,
  ...historyActions,
  ...transferActions,
  ...environmentActions,
  ...leaseActions,
  ...accessActions,
  ...clusterActions,
};

export type ActionName = keyof typeof actions;
export const actionNames = Object.keys(actions) as ActionName[];
export type ActionArguments<Name extends ActionName> =
  Parameters<(typeof actions)[Name]> extends [Context, infer Arguments] ? Arguments : object;

const firstPageKeys = 20;
const laterPageKeys = 500;

interface Request {
  readonly action: ActionName;
  readonly args: object;
}

async function planOf(context: Context, { action, args }: Request): Promise<Plan> {
  if (context.isReadOnly === true) throw new Error("This console is read-only.");
  if (!Object.hasOwn(actions, action))
    throw new Error(`There is no action "${action}". Reload the page.`);
  return actions[action](context, args as never);
}

export async function preview(context: Context, request: Request) {
  const { run: _run, recipe, edits, ...plan } = await planOf(context, request);
  const size = (plan.count ?? 1) === 1 ? "full" : "brief";
  return {
    ...plan,
    commands: commandsFor(context, recipe),
    edits: await edits?.({ start: 0, end: firstPageKeys, size }),
  };
}

/** The keys of a preview from position `start` on. With `isWhole`, only that key, and nothing of it is cut. */
export async function previewMore(
  context: Context,
  { start, isWhole, ...request }: Request & { start: number; isWhole: boolean },
) {
  const { edits } = await planOf(context, request);
  const end = start + (isWhole ? 1 : laterPageKeys);
  return (await edits?.({ start, end, size: isWhole ? "whole" : "brief" })) ?? [];
}

export async function* run(context: Context, request: Request): AsyncGenerator<Progress> {
  const running = (await planOf(context, request)).run();
  if (running instanceof Promise) await running;
  else yield* running;
}
