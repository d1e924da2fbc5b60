// Deletes a key, or the readable keys of a prefix, in one transaction.
import { op, when } from "../../../client/index.ts";
import { type Change, deletionOf } from "../../changes/index.ts";
import { sideBySide } from "../../history/index.ts";
import { readableParts } from "../../permissions/index.ts";
import {
  covers,
  currentRevision,
  intersect,
  type KeyRange,
  listRanges,
  rangeOf,
  type RangeSet,
  unionOf,
} from "../../ranges/index.ts";
import { readMarks } from "../../type-marks/index.ts";
import { changedKeysError } from "../../writes/index.ts";
import type { Centre } from "../centre.ts";
import { environmentsOf } from "../environment.ts";
import { type Outcome, type Plan, planOf } from "../plan.ts";
import { type Choices, reviewChange } from "../reviewed-change.ts";
import { showChange, type ShownChange } from "../shown-change.ts";
import { readShow } from "../shown-versions.ts";
import { outdatedBy, planTransaction, type TransactionPlan } from "../transaction.ts";
import { refusalOfRecord } from "../bulk/bulk-plan.ts";
import { countWithoutMarks, isMarkOfSetting } from "../keys/marks.ts";

const reviewedKeysMax = 200_000;

async function countKeys(
  { etcd, signal }: Centre,
  ranges: RangeSet,
  revision?: number,
): Promise<number> {
  const counts = await Promise.all(ranges.map((range) => etcd.count(range, { revision, signal })));
  return counts.reduce((sum, count) => sum + count, 0);
}

async function changedKeysIn(
  { etcd, signal }: Centre,
  ranges: RangeSet,
  at: number,
): Promise<{ key: Uint8Array }[]> {
  const now = await currentRevision(etcd, ranges[0]!);
  const changed: { key: Uint8Array }[] = [];
  for (const range of ranges)
    for await (const [before, after] of sideBySide(etcd, range, [at, now], {
      keysOnly: true,
      signal,
    }))
      if (before?.modRevision !== after?.modRevision)
        changed.push({ key: Uint8Array.from((before ?? after)!.keyBytes) });
  return changed;
}

export async function removeKey(
  centre: Centre,
  { key, ...choices }: Choices & { readonly key: Uint8Array },
): Promise<TransactionPlan> {
  const { etcd, signal } = centre;
  const revision = choices.at ?? (await currentRevision(etcd, key));
  const pair = await etcd.get(key, { revision, signal });
  const marks = await readMarks(etcd, [{ key }], { revision, signal });
  const changes = pair ? [deletionOf(pair), ...marks.changesOf({ key, value: undefined })] : [];
  const changed =
    choices.at === undefined ? [] : await changedKeysIn(centre, [rangeOf(key)], revision);
  const review = await reviewChange(centre, { kind: "final", changes }, choices);
  const refusal = outdatedBy(changed);
  return planTransaction(centre, { revision, review, refusal }, choices);
}

/** A folder may have more keys than fit in memory, so `changes` is empty, and `list` reads a part of them. */
export interface FolderRemoval extends Plan {
  /** The parts of the folder that it covers. */
  readonly ranges: RangeSet;
  /** The first of those that the user may not write. */
  readonly readOnly: KeyRange | undefined;
  readonly count: number;
  /** Too many of the keys belong to applications, so the effects are not known. */
  readonly isUnreviewed: boolean;
  readonly list: (start: number, end: number) => Promise<ShownChange[]>;
}

/** Returns the deletions that matter to an application, or undefined if there are too many. */
async function reviewedDeletions(
  centre: Centre,
  deleted: RangeSet,
  revision: number,
): Promise<Change[] | undefined> {
  const { etcd, known, signal } = await centre.knowledge();
  const read = unionOf(known.applications.flatMap(environmentsOf).flatMap(({ ranges }) => ranges));
  const ranges = deleted.flatMap((range) => intersect(read, range));
  const changes: Change[] = [];
  for await (const pair of listRanges(etcd, ranges, { revision, keysOnly: true, signal })) {
    const key = Uint8Array.from(pair.keyBytes);
    if (changes.push({ key, current: undefined, wanted: undefined }) > reviewedKeysMax)
      return undefined;
  }
  return changes;
}

async function deleteRanges(centre: Centre, ranges: RangeSet, at: number): Promise<Outcome> {
  const { succeeded, revision } = await centre.etcd
    .txn()
    .if(...ranges.map((range) => when.modRevision(range, "<", at + 1)))
    .then(...ranges.map((range) => op.delete(range)))
    .commit();
  if (!succeeded) throw changedKeysError(await changedKeysIn(centre, ranges, at));
  return { kind: "written", revision };
}

export async function removeFolder(
  centre: Centre,
  asked: Choices & { readonly prefix: Uint8Array },
): Promise<FolderRemoval> {
  const { etcd, permissions, signal } = await centre.knowledge();
  const ranges = readableParts({ prefix: asked.prefix }, permissions);
  const revision = asked.at ?? (await currentRevision(etcd, ranges[0]!));
  const total = await countKeys(centre, ranges, revision);
  const count = (await countWithoutMarks(centre, ranges, { total, revision })) || total;
  const readOnly =
    permissions.kind === "limited"
      ? ranges.find((range) => !covers(permissions.writable, range))
      : undefined;
  // The transaction's guard finds written keys. Only the count shows that a key has been deleted.
  const isOutdated = asked.at !== undefined && (await countKeys(centre, ranges)) !== total;
  const changes = await reviewedDeletions(centre, ranges, revision);
  const review = await reviewChange(centre, { kind: "final", changes: changes ?? [] });
  const plan = await planOf(centre, {
    revision,
    review,
    unlisted: ranges.flatMap(({ from, to }) => [from, to]),
    refusal:
      outdatedBy(isOutdated ? await changedKeysIn(centre, ranges, revision) : []) ??
      refusalOfRecord(asked) ??
      (readOnly && {
        kind: "unwritable",
        reason: "your roles do not let you delete everything here",
      }),
    write: () => deleteRanges(centre, ranges, revision),
  });

  async function list(start: number, end: number): Promise<ShownChange[]> {
    const deletions: Change[] = [];
    let position = 0;
    const limit = end + total - count;
    for await (const pair of listRanges(etcd, ranges, { revision, limit, signal })) {
      if (count < total && (await isMarkOfSetting(centre, { key: pair.keyBytes }))) continue;
      if (position >= start) deletions.push(deletionOf(pair));
      if (++position === end) break;
    }
    const earlier = deletions.map(({ key }) => ({ key, revision: asked.at }));
    const show = await readShow(centre, { earlier, alsoHides: review.isWriteOnly });
    return deletions.map((change) => showChange(show, change));
  }

  const isUnreviewed = changes === undefined;
  return { ...plan, changes: [], ranges, readOnly, count, isUnreviewed, list };
}
