// What undo, undelete and revert share. Each is a new, guarded write, so it can be undone too.
import type { Target } from "../../../client/index.ts";
import type { KeyPlan, PlanOptions } from "../../changes/index.ts";
import { planNarrowing } from "../../definitions/index.ts";
import { mayHideKeys, readableParts } from "../../permissions/index.ts";
import type { RangeSet } from "../../ranges/index.ts";
import {
  type BulkChoices,
  type BulkPlan,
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
}

/** A wrong schema must not stand in the way of going back, so no finding of the review blocks. */
export async function planRestore(
  centre: Centre,
  { planned, ...parts }: Parts,
  asked: Restoring,
): Promise<RestorePlan> {
  const { changes } = planned;
  const { known, permissions } = await centre.knowledge();
  const unchecked = known.whyUnknown && `the change was not checked: ${known.whyUnknown}`;
  const plan = await planBulk(
    centre,
    {
      ...parts,
      planned: unchecked ? { ...planned, warnings: [unchecked, ...planned.warnings] } : planned,
      review: await reviewChange(centre, { kind: "restore", changes }),
      roles: await planNarrowing(centre.etcd, changes),
    },
    asked,
  );
  const ranges = readableParts(asked.target, permissions);
  return { ...plan, restores: true, ranges, mayHideKeys: mayHideKeys(asked.target, permissions) };
}
