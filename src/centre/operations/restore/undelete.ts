// Brings deleted keys back with their last values.
import { type OpenDeletion, planUndelete } from "../../history/index.ts";
import type { Obstacle } from "../bulk/bulk-plan.ts";
import type { Centre } from "../centre.ts";
import type { ChangeFilter } from "../history/change-filter.ts";
import { onlyListedKeys } from "./listed-keys.ts";
import { planRestore, restoreOptionsOf, type RestorePlan, type Restoring } from "./restore-plan.ts";

interface Undeleting extends Restoring {
  /** The first and the last revision whose deletions count. */
  readonly since?: number | undefined;
  readonly until?: number | undefined;
  /** The filter of the list in which the user has chosen revision `since`. */
  readonly listed?: ChangeFilter | undefined;
}

interface UndeletePlan extends RestorePlan {
  /** The deletions whose keys could come back, but stay deleted. */
  readonly openDeletions: readonly OpenDeletion[];
}

const ambiguity: Obstacle = {
  reason: "there are several deletions, and some may have been intended",
  remedy: "chooseDeletion",
};

export async function undelete(centre: Centre, asked: Undeleting): Promise<UndeletePlan> {
  const { target, since, until, listed } = asked;
  const options = { ...(await restoreOptionsOf(centre, asked)), since, until };
  const whole = await planUndelete(centre.etcd, target, options);
  const planned = since === undefined ? whole : await onlyListedKeys(centre, whole, since, listed);
  const obstacle = planned.isAmbiguous ? ambiguity : undefined;
  const plan = await planRestore(centre, { planned, takenAt: since ?? 1, obstacle }, asked);
  const isRefused = planned.isAmbiguous || planned.splitKeys.length > 0;
  const openDeletions = planned.deletions.filter(({ isPlanned }) => isRefused || !isPlanned);
  return { ...plan, openDeletions };
}
