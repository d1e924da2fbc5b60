// Undoes one revision.
import { escapeForTerminal, OperationError } from "../../../base/index.ts";
import { isPermissionDenied } from "../../../client/index.ts";
import { type KeyPlan, withoutOwnedMarks } from "../../changes/index.ts";
import { keyList } from "../../values/index.ts";
import { planUndo, type UndoPlan } from "../../history/index.ts";
import {
  allKeys,
  mayHideKeys,
  type Permissions,
  readableParts,
  unwritable,
} from "../../permissions/index.ts";
import { eventsBetween, isRecordKey } from "../../ranges/index.ts";
import type { Obstacle } from "../bulk/bulk-plan.ts";
import type { Centre } from "../centre.ts";
import type { ChangeFilter } from "../history/change-filter.ts";
import type { Refusal } from "../plan.ts";
import { onlyListedKeys } from "./listed-keys.ts";
import { planRestore, restoreOptionsOf, type RestorePlan, type Restoring } from "./restore-plan.ts";
import { recordOfUndo } from "./undo-record.ts";

interface Undoing extends Restoring {
  readonly revision: number;
  /** The user sees the plan first, or has said that later changes of its keys may be lost. */
  readonly discardsLater: boolean;
  /** The filter of the list in which the user has chosen the revision. */
  readonly listed?: ChangeFilter | undefined;
}

/** The target is not wholly readable, and cannot be narrowed. */
export class UnknownRoles extends OperationError {}

function obstacleOfLater({ changes, splitKeys, isDeletion }: UndoPlan): Obstacle | undefined {
  if (splitKeys.length > 0 || !changes.some(({ isChangedSince }) => isChangedSince === true))
    return undefined;
  return { reason: "later changes would be lost", remedy: isDeletion ? "forceOrExclude" : "force" };
}

/** A list may hide a part of the revision, so this looks at every key of it that the user may read. */
async function refusalOfWhole(centre: Centre, revision: number): Promise<Refusal | undefined> {
  const { permissions } = await centre.identify();
  if (permissions.kind !== "limited") return undefined;
  const keys: { key: Uint8Array }[] = [];
  const ranges = readableParts(allKeys, permissions);
  for await (const { keyBytes } of eventsBetween(centre, ranges, revision, revision))
    if (!isRecordKey(keyBytes)) keys.push({ key: keyBytes });
  const forbidden = withoutOwnedMarks(unwritable(keys, permissions));
  if (forbidden.length === 0) return undefined;
  return {
    kind: "unwritable",
    reason:
      `your roles do not let you write ${keyList(forbidden)}. Ask somebody with permission to write all keys ` +
      `of revision ${revision} to undo it. You can still restore a single key from its history`,
  };
}

function noKeyError({ revision, target }: Undoing, permissions: Permissions): OperationError {
  const prefix =
    typeof target === "object" && "prefix" in target
      ? Buffer.from(target.prefix).toString()
      : undefined;
  const keys = mayHideKeys(target, permissions) ? "readable key" : "key";
  const below =
    prefix === undefined ? " here" : prefix && ` that begins with "${escapeForTerminal(prefix)}"`;
  return new OperationError(`revision ${revision} changed no ${keys}${below}`);
}

export async function undo(centre: Centre, asked: Undoing): Promise<RestorePlan> {
  const { revision, target, force, listed } = asked;
  const { permissions } = await centre.identify();
  const options = { ...(await restoreOptionsOf(centre, asked)), target, force };
  const whole = await planUndo(centre.etcd, revision, options).catch((cause: unknown) => {
    if (permissions.kind !== "unknown" || !isPermissionDenied(cause)) throw cause;
    throw new UnknownRoles(
      `permission denied: the undo cannot keep to the keys that you may read, because ${permissions.reason}`,
      { cause },
    );
  });
  // An empty plan would say that all is as it was before the revision, which nobody has checked.
  if (whole.changes.length + whole.leftOut.length + whole.unchanged === 0)
    throw noKeyError(asked, permissions);
  const planned = await onlyListedKeys(centre, whole, revision, listed);
  const obstacle = asked.discardsLater ? undefined : obstacleOfLater(planned);
  const forbidden = listed && (await refusalOfWhole(centre, revision));
  const recordOf = (final: KeyPlan) => recordOfUndo(centre, final, asked);
  return planRestore(centre, { planned, takenAt: revision, obstacle, forbidden, recordOf }, asked);
}
