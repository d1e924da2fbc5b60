// What undo, undelete and revert share. Each is a new, guarded write, so it can be undone too.
import type { Target } from "../../../client/index.ts";
import { readersOf } from "../../applications/index.ts";
import { type KeyPlan, type PlanOptions, withoutOwnedMarks } from "../../changes/index.ts";
import { planNarrowing } from "../../definitions/index.ts";
import { mayHideKeys, readableParts } from "../../permissions/index.ts";
import type { RangeSet } from "../../ranges/index.ts";
import type { ChangeReview } from "../../review/index.ts";
import { keyList } from "../../values/index.ts";
import {
  type BulkChoices,
  type BulkPlan,
  type BulkRecord,
  type Obstacle,
  planBulk,
  planOptionsOf,
} from "../bulk/bulk-plan.ts";
import type { Centre } from "../centre.ts";
import type { Refusal } from "../plan.ts";
import { reviewChange } from "../reviewed-change.ts";

export interface Restoring extends BulkChoices {
  readonly target: Target;
  /** Covers the parts of the target that the user may read. Otherwise etcd refuses a partly readable one. */
  readonly narrows?: boolean | undefined;
  /** The user has named an environment, whose own prefix is the target. */
  readonly isOfEnvironment?: boolean | undefined;
}

export interface RestorePlan extends BulkPlan {
  readonly restores: true;
  /** The parts of the target that it covers. */
  readonly ranges: RangeSet;
  readonly mayHideKeys: boolean;
}

export async function restoreOptionsOf(centre: Centre, asked: Restoring): Promise<PlanOptions> {
  const { permissions } = await centre.identify();
  const isUsable = asked.narrows === true || !mayHideKeys(asked.target, permissions);
  return { ...planOptionsOf(centre, asked), permissions: isUsable ? permissions : undefined };
}

interface Parts {
  readonly planned: KeyPlan;
  /** The oldest revision from which a value may come back. */
  readonly takenAt: number;
  readonly obstacle?: Obstacle | undefined;
  readonly forbidden?: Refusal | undefined;
  /** Gets the plan without what the review leaves out. */
  readonly recordOf?: (planned: KeyPlan) => Promise<BulkRecord>;
}

/** The review leaves out the settings that have become secrets. */
function withoutLeftOut(planned: KeyPlan, { changes }: ChangeReview): KeyPlan {
  if (changes.length === planned.changes.length) return planned;
  const kept = new Set(changes);
  const secrets = withoutOwnedMarks(planned.changes.filter((each) => !kept.has(each)));
  const leftOut = secrets.map(({ key }) => ({ key, reason: "secret" as const }));
  return { ...planned, changes, leftOut: [...planned.leftOut, ...leftOut] };
}

function obstacleOfSecrets({ separated, snapshot }: ChangeReview): Obstacle | undefined {
  if (separated.length === 0) return undefined;
  const reason = `that would separate settings from the secrets that changed with them. It leaves out ${keyList(separated)}`;
  const { key, revision } = separated.toSorted((a, b) => (b.revision ?? 0) - (a.revision ?? 0))[0]!;
  if (revision === undefined) return { reason, remedy: "namePrefix" };
  const { application, environment } = readersOf(snapshot.known.applications, key)[0]!;
  const transaction = { revision, app: application.name, env: environment.name };
  return { reason, remedy: "wholeTransaction", transaction };
}

/** A wrong schema must not stand in the way of going back, so no finding of the review blocks. */
export async function planRestore(
  centre: Centre,
  parts: Parts,
  asked: Restoring,
): Promise<RestorePlan> {
  const { known, permissions } = await centre.knowledge();
  const review = await reviewChange(centre, {
    kind: "restore",
    changes: parts.planned.changes,
    otherKeys: parts.planned.otherKeys.keys,
    isOfEnvironment: asked.isOfEnvironment,
  });
  const planned = withoutLeftOut(parts.planned, review);
  const unchecked = known.whyUnknown && `the change was not checked: ${known.whyUnknown}`;
  const plan = await planBulk(
    centre,
    {
      ...parts,
      planned: unchecked ? { ...planned, warnings: [unchecked, ...planned.warnings] } : planned,
      review,
      record: await parts.recordOf?.(planned),
      obstacle: parts.obstacle ?? (asked.partial === true ? undefined : obstacleOfSecrets(review)),
      roles: await planNarrowing(centre.etcd, planned.changes),
    },
    asked,
  );
  const ranges = readableParts(asked.target, permissions);
  return { ...plan, restores: true, ranges, mayHideKeys: mayHideKeys(asked.target, permissions) };
}
