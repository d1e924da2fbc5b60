// Everything the page can change. Each action makes a plan, which the page shows before it asks to run it.
import { isCompacted } from "../../../client/index.ts";
import { changedKeysError, keyList } from "../../../configuration/history/index.ts";
import type { Context } from "../context.ts";
import { commandsFor } from "../recipes.ts";
import { accessActions } from "./access.ts";
import { canaryActions } from "./canaries.ts";
import { clusterActions } from "./cluster.ts";
import { dismiss } from "./dismiss.ts";
import { environmentActions } from "./environments.ts";
import { historyActions } from "./history.ts";
import { keyActions } from "./keys.ts";
import { leaseActions } from "./leases.ts";
import type { EditPage, Plan, Progress } from "./plan.ts";
import { withReason } from "./reason.ts";
import { requestActions } from "./requests.ts";
import { checkFingerprint } from "./review.ts";
import { rowActions } from "./save-rows.ts";
import { transferActions } from "./transfer.ts";

const actions = {
  ...keyActions,
  ...rowActions,
  ...historyActions,
  ...transferActions,
  ...environmentActions,
  ...requestActions,
  ...canaryActions,
  ...leaseActions,
  ...accessActions,
  ...clusterActions,
  dismiss,
};

export type ActionName = keyof typeof actions;
export const actionNames = Object.keys(actions) as ActionName[];
export type ActionArguments<Name extends ActionName> =
  Parameters<(typeof actions)[Name]> extends [Context, infer Arguments] ? Arguments : object;

const firstPageKeys = 20;
const laterPageKeys = 500;
const typeWarningsMax = 128;

interface Request {
  readonly action: ActionName;
  /** With `at`, the plan is made from the revision that the user reviewed. */
  readonly args: { readonly at?: number | undefined; readonly [name: string]: unknown };
  /** The fingerprint of the preview. */
  readonly fingerprint?: string | undefined;
}

async function planOf(context: Context, { action, args }: Request): Promise<Plan> {
  if (context.isReadOnly === true) throw new Error("This console is read-only.");
  if (!Object.hasOwn(actions, action))
    throw new Error(`Unknown action "${action}". Reload the page.`);
  try {
    const plan = await actions[action](context, args as never);
    return Object.hasOwn(requestActions, action) ? plan : withReason(context, plan, args);
  } catch (cause) {
    if (args.at === undefined || !isCompacted(cause)) throw cause;
    throw new Error(
      "Nothing was written, because the revision that you reviewed has been compacted.",
      { cause },
    );
  }
}

const changedSinceReview = async ({ changedKeys }: Pick<Plan, "changedKeys">, { args }: Request) =>
  args.at === undefined || changedKeys === undefined ? [] : changedKeys();

export async function preview(context: Context, request: Request) {
  const {
    run: _run,
    recipe,
    edits,
    changedKeys,
    hasSecrets,
    ...plan
  } = await planOf(context, request);
  const changed = await changedSinceReview({ changedKeys }, request);
  const size = (plan.count ?? 1) === 1 ? "full" : "brief";
  const showsSecrets = request.args["showsSecrets"] === true;
  const page: EditPage = plan.isShownWhole
    ? { start: 0, end: Infinity, size: "exact" }
    : { start: 0, end: firstPageKeys, size };
  const listed = await edits?.({ ...page, showsSecrets });
  // A command contains the values that it writes.
  const hidesRecipe =
    recipe !== undefined &&
    !showsSecrets &&
    (hasSecrets?.() ?? listed?.some(({ isSecret }) => isSecret));
  return {
    ...plan,
    isRefused: plan.isRefused === true || plan.forbidden !== undefined || changed.length > 0,
    outdated:
      changed.length > 0
        ? `This comparison is out of date: ${keyList(changed)} changed after it was made.`
        : undefined,
    typeWarnings: plan.typeWarnings
      ?.slice(0, typeWarningsMax)
      .map((each) => (each.isSecret && !showsSecrets ? { ...each, spelling: undefined } : each)),
    typeWarningCount: plan.typeWarnings?.length,
    commands: hidesRecipe ? undefined : commandsFor(context, recipe),
    edits: listed,
  };
}

/**
 * The keys of a preview from position `start` on. With `isWhole`, only that key, without
 * truncation.
 */
export async function previewMore(
  context: Context,
  { start, isWhole, ...request }: Request & { start: number; isWhole: boolean },
) {
  const plan = await planOf(context, request);
  checkFingerprint(plan, request.fingerprint);
  const end = start + (isWhole ? 1 : laterPageKeys);
  const showsSecrets = request.args["showsSecrets"] === true;
  return (
    (await plan.edits?.({ start, end, size: isWhole ? "whole" : "brief", showsSecrets })) ?? []
  );
}

export async function* run(context: Context, request: Request): AsyncGenerator<Progress> {
  const plan = await planOf(context, request);
  const changed = await changedSinceReview(plan, request);
  if (changed.length > 0) throw changedKeysError(changed);
  checkFingerprint(plan, request.fingerprint);
  if (plan.forbidden !== undefined) throw new Error(plan.forbidden);
  const running = plan.run();
  if (running instanceof Promise) await running;
  else yield* running;
}
