// Writes the keys of files. All files are read and checked before the first key is put.
import { counted, OperationError } from "../../../base/index.ts";
import type { AllowedTypes } from "../../../settings/index.ts";
import { readAllowedTypes, retypedNotes, withSchemaTypes } from "../../applications/index.ts";
import type { KeyPlan, PlanNote } from "../../changes/index.ts";
import { planState, planWrites } from "../../history/index.ts";
import { currentRevision } from "../../ranges/index.ts";
import { type ChangeReview, whyWrongSeparator } from "../../review/index.ts";
import {
  combineFiles,
  compareWithStored,
  type Imported,
  type Note,
  type OmittedKey,
  overwriteNotes,
  settingsOnly,
} from "../../transfer/index.ts";
import { foldMarkChanges } from "../../type-marks/index.ts";
import { escapeBytes, keyList } from "../../values/index.ts";
import type { ApplyOptions } from "../../writes/index.ts";
import {
  type BulkChoices,
  type BulkPlan,
  type Obstacle,
  planBulk,
  planOptionsOf,
} from "../bulk/bulk-plan.ts";
import type { Centre } from "../centre.ts";
import { type Choices, reviewChange } from "../reviewed-change.ts";
import { excludedKeysOf } from "./excluded-keys.ts";

interface Importing extends BulkChoices, Choices {
  /** A parser needs to know which types the schemas allow. */
  readonly readFiles: (allowedTypes: AllowedTypes) => Promise<readonly Imported[]>;
  readonly prefix: Uint8Array;
  readonly separator: string;
  readonly profiles: readonly string[];
  /** The files are not read as settings. */
  readonly asWritten?: boolean;
  readonly ifAbsent: boolean;
  /** The user expects names that the application does not split. */
  readonly overridesSeparator?: boolean;
  /**
   * The plan is shown and then made again, so all keys are read at one revision. Otherwise the reads survive a
   * compaction, and a user who may only write the keys overwrites them unseen.
   */
  readonly isShownFirst: boolean;
}

export interface ImportPlan extends BulkPlan {
  /** How many keys the files have. */
  readonly keyCount: number;
  readonly fileNotes: {
    readonly ofEach: readonly Note[];
    readonly ofAll: readonly Note[];
    /** They may advise to delete keys, which are needed until the import is complete. */
    readonly ofStored: readonly Note[];
  };
  /** Sentences about the values that get their schema's type. */
  readonly retyped: readonly string[];
  readonly omitted: readonly OmittedKey[];
}

export class WrongSeparator extends OperationError {}

function onConflictOf(plan: KeyPlan, { ifAbsent }: Importing): ApplyOptions["onConflict"] {
  if (ifAbsent) return "skip";
  // A user who may not read the keys cannot compare them either.
  return plan.revision === 0 ? "overwrite" : undefined;
}

/** The review decides which values are secrets, so only then is it known that one would reach an excluded key. */
function obstacleOfMove(
  { changes }: ChangeReview,
  isExcluded: (key: Uint8Array) => boolean,
): Obstacle | undefined {
  const moved = foldMarkChanges(changes).find(({ key }) => isExcluded(key));
  if (moved === undefined) return undefined;
  const reason = `the files have the excluded ${escapeBytes(moved.key)} under another key`;
  return { reason, remedy: "fixExclusion" };
}

function markNotes({ plainMarks }: BulkPlan): PlanNote[] {
  const marks = plainMarks.filter(({ kind }) => kind === "created");
  if (marks.length === 0) return [];
  const text =
    `this also writes ${counted(marks.length, "type mark")}, because etcd stores only text: ${keyList(marks)}. ` +
    "A program that lists the prefix sees each mark as an empty key";
  return [{ kind: "warning", text }];
}

export async function importFiles(centre: Centre, asked: Importing): Promise<ImportPlan> {
  const { etcd, known, permissions, signal } = await centre.knowledge();
  const { prefix, separator, profiles, asWritten = false, ifAbsent, isShownFirst } = asked;
  const applications = asWritten ? [] : known.applications;
  const allowedTypes = await readAllowedTypes(etcd, applications, prefix, { permissions, signal });
  const files = await asked.readFiles(allowedTypes);
  const naming = { prefix, separator, profiles, asWritten };
  const combined = combineFiles(files, naming);
  const mismatch = whyWrongSeparator(applications, combined, separator);
  if (mismatch !== undefined && asked.overridesSeparator !== true)
    throw new WrongSeparator(`nothing was imported, because ${mismatch}`);
  const { writes, retyped } = withSchemaTypes(combined.keys, settingsOnly(combined, allowedTypes));
  const first = isShownFirst ? writes[0] : undefined;
  const at = asked.at ?? (first && (await currentRevision(etcd, first.key)));
  const stored = await compareWithStored(etcd, combined, {
    ...naming,
    ifAbsent,
    revision: at,
    signal,
  });
  const wanted = [...writes, ...stored.deletions];
  const { isExcluded, unmatched, namePrefixes } = excludedKeysOf(
    known.applications,
    wanted.map(({ key }) => key),
    asked,
  );
  const ofStored = stored.notesOf(isExcluded);
  const planned = await (isShownFirst ? planState : planWrites)(etcd, wanted, {
    ...planOptionsOf(centre, asked),
    exclude: isExcluded,
    at,
    ifAbsent,
  });
  const existing = planned.leftOut.filter(({ reason }) => reason === "exists");
  const kept = [...planned.unchangedKeys, ...existing]
    .map(({ key }) => key)
    .filter((key) => !isExcluded(key));
  const review = await reviewChange(
    centre,
    { kind: "import", changes: planned.changes, ifAbsent, kept },
    { ...asked, targets: combined.keys.map(({ key }) => key) },
  );
  const plan = await planBulk(
    centre,
    {
      planned,
      review,
      onConflict: onConflictOf(planned, asked),
      obstacle: obstacleOfMove(review, isExcluded),
      namePrefixes: namePrefixes.length > 0 || known.isComplete ? namePrefixes : "may-be-hidden",
      acceptsWanted: !ifAbsent,
      remarksOn: (report) => overwriteNotes(planned, report),
    },
    { ...asked, exclude: unmatched },
  );
  const ofEach = files.flatMap(({ notes }) => notes);
  return {
    ...plan,
    notes: [...plan.notes, ...markNotes(plan)],
    keyCount: writes.length,
    fileNotes: { ofEach, ofAll: combined.notes, ofStored },
    retyped: retypedNotes(retyped),
    omitted: combined.omitted,
  };
}
