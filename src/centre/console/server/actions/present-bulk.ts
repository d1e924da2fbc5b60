// Turns a plan that may take several transactions into a dialog's preview, and runs it with progress.
import * as v from "valibot";
import {
  type BulkChoices,
  type BulkPlan,
  type Choices,
  hiddenHistory,
  type Plan,
  type PlanNote,
} from "../../../operations/index.ts";
import { type DiffSize, escapeBytes, keyCount, namedKeysMax } from "../../../values/index.ts";
import { arg, type Parsed } from "../arguments.ts";
import type { Context } from "../context.ts";
import type { Edit } from "../reads/edit.ts";
import { type Arguments, choicesOf, choicesShape } from "./choices.ts";
import type { Progress } from "./progress.ts";
import { type Confirmed, editsOfPlan, previewOfPlan, runConfirmed } from "./present-plan.ts";
import type { PlanOption, PlanPreview } from "./preview.ts";

export const plannedBytesMax = 256 * 1024 * 1024;
const plannedKeysMax = 100_000;
const progressMs = 500;

/** An action on any number of keys. */
export interface BulkAction {
  readonly kind: "bulk";
  readonly plan: Plan<unknown>;
  readonly preview: () => Promise<PlanPreview>;
  readonly edits: (page: { start: number; end: number; size: DiffSize }) => Promise<Edit[]>;
  readonly run: (confirmed: Confirmed) => AsyncIterable<Progress>;
}

export const bulkShape = v.object({
  ...choicesShape.entries,
  includeLeased: arg.flag,
  includeExpired: arg.flag,
  partial: arg.flag,
  skipsChanged: arg.flag,
});

/** An unticked box keeps the default, which includes a leased key only if it is the single target. */
export function bulkChoicesOf(args: Parsed<typeof bulkShape>): BulkChoices & Choices {
  const { includeLeased, includeExpired, partial, skipsChanged } = args;
  return {
    ...choicesOf(args),
    includeLeased: includeExpired || (includeLeased === true ? "live" : undefined),
    partial,
    skipsChanged,
    limit: { keys: plannedKeysMax, bytes: plannedBytesMax },
  };
}

interface Extras {
  readonly prompt?: string | undefined;
  readonly warnings?: readonly string[];
  readonly options?: readonly PlanOption[];
  /** The label of the option `isWhole`, which includes the other keys of the transaction. */
  readonly wholeLabel?: string;
  /** The label of the option `includeExpired`. Without one, it is not offered. */
  readonly expiredLabel?: string | undefined;
}

/** A note about later changes begins with a key, so it is not capitalized. */
const sentenceOf = ({ kind, text }: PlanNote): string =>
  `${kind === "changedSince" ? text : text[0]!.toUpperCase() + text.slice(1)}.`;

function optionsOf(plan: BulkPlan, args: Arguments, extras: Extras): PlanOption[] {
  const offers = [
    { kind: "otherKeys", name: "isWhole", label: extras.wholeLabel },
    { kind: "leased", name: "includeLeased", label: "Include keys with leases" },
    { kind: "expired", name: "includeExpired", label: extras.expiredLabel },
  ] as const;
  const options: PlanOption[] = offers.flatMap(({ kind, name, label }) => {
    const note = plan.notes.find((each) => each.kind === kind);
    if (label === undefined || (note === undefined && args[name] !== true)) return [];
    return [{ name, label, warning: note && sentenceOf(note) }];
  });
  const remedy = plan.obstacle?.remedy;
  if (remedy === "partial" || remedy === "wholeTransaction" || args["partial"] === true)
    options.push({
      name: "partial",
      label: "Continue without the keys that are left out",
      warning: remedy === "partial" ? `This option ${plan.partialText}.` : undefined,
    });
  if (plan.offersSkip)
    options.push({
      name: "skipsChanged",
      label: "Skip keys that somebody changes in the meantime",
    });
  return options;
}

function obstacleWarnings({ obstacle }: BulkPlan): string[] {
  if (obstacle === undefined) return [];
  const refusal = `Nothing can be changed yet: ${obstacle.reason}.`;
  if (obstacle.remedy !== "revert") return [refusal];
  return [
    refusal,
    "Later transactions depend on this one. Revert the prefix to undo them as well.",
  ];
}

const hiddenKeysRemark =
  "Your roles may hide keys. Hidden keys are not changed, and were not checked for related changes.";

async function previewOfBulk(
  context: Context,
  plan: BulkPlan,
  args: Arguments,
  extras: Extras,
): Promise<PlanPreview> {
  await plan.checkLimits();
  const preview = await previewOfPlan(context, { kind: "plan", plan }, args);
  const notes = plan.notes.filter(({ text }) => !text.endsWith(hiddenHistory));
  const hidden = notes.length < plan.notes.length ? [hiddenKeysRemark] : [];
  const options = optionsOf(plan, args, extras);
  const { leftOut } = plan;
  return {
    ...preview,
    prompt: extras.prompt ?? preview.prompt,
    warnings: [
      ...obstacleWarnings(plan),
      ...(extras.warnings ?? []),
      ...notes.map(sentenceOf).filter((text) => !options.some(({ warning }) => warning === text)),
      ...hidden,
    ],
    options: [...(extras.options ?? []), ...options, ...preview.options],
    bulk: {
      restores: "restores" in plan,
      leftOut:
        leftOut.length > namedKeysMax ? leftOut.map(({ key }) => escapeBytes(key)) : undefined,
      minorWarnings: [...hidden, ...notes.filter(({ kind }) => kind === "record").map(sentenceOf)],
    },
  };
}

/** The work continues to its end even if the tab is closed. */
async function* runWithProgress(
  { clock }: Context,
  plan: BulkPlan,
  confirmed: Confirmed,
): AsyncGenerator<Progress> {
  let doneCount = 0;
  const running = runConfirmed(plan, confirmed, (confirmation) =>
    plan.run({ ...confirmation, onProgress: (done) => (doneCount += done.length) }),
  );
  const pause = () => new Promise<void>((resolve) => void clock.after(progressMs, resolve));
  while ((await Promise.race([running, pause()])) === undefined) yield { doneCount };
  const { isComplete, revisions, done, failures, revisionsText } = await running;
  if (isComplete && revisions.length === 1) yield { revision: revisions[0]! };
  if (isComplete && revisionsText !== undefined)
    yield { stepResult: sentenceOf({ kind: "transactions", text: revisionsText }) };
  if (isComplete) return;
  const summary = `${done.length} of ${keyCount(plan.changes.length)} changed.`;
  yield { report: { summary, notes: failures } };
}

export const bulkActionOf = (
  context: Context,
  plan: BulkPlan,
  args: Arguments,
  extras: Extras,
): BulkAction => ({
  kind: "bulk",
  plan,
  preview: () => previewOfBulk(context, plan, args, extras),
  edits: async (page) => editsOfPlan(plan, page),
  run: (confirmed) => runWithProgress(context, plan, confirmed),
});
