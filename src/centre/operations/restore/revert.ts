// Makes keys what they were at an earlier revision.
import { planNamespace, planRevert } from "../../history/index.ts";
import { type BulkChoices, planOptionsOf } from "../bulk/bulk-plan.ts";
import type { Centre } from "../centre.ts";
import { planRestore, restoreOptionsOf, type RestorePlan, type Restoring } from "./restore-plan.ts";

export async function revert(
  centre: Centre,
  asked: Restoring & { readonly to: number },
): Promise<RestorePlan> {
  const options = { ...(await restoreOptionsOf(centre, asked)), to: asked.to };
  const planned = await planRevert(centre.etcd, asked.target, options);
  return planRestore(centre, { planned, takenAt: asked.to }, asked);
}

interface NamespaceRevert extends BulkChoices {
  readonly namespace: string;
  /** The prefix of all of Kubernetes' keys. */
  readonly root: string;
  readonly to: number;
}

export async function revertNamespace(
  centre: Centre,
  { namespace, root, to, ...choices }: NamespaceRevert,
): Promise<RestorePlan> {
  const options = { ...planOptionsOf(centre, choices), to, root };
  const planned = await planNamespace(centre.etcd, namespace, options);
  return planRestore(centre, { planned, takenAt: to }, { ...choices, target: { prefix: root } });
}
