import type { Etcd } from "../../../client/index.ts";
import {
  contains,
  type Plan,
  planNamespace,
  planRevert,
  planState,
  rangeOf,
} from "../../../operations/history/index.ts";
import { readNamedStore } from "../../backup/index.ts";
import type { Call } from "../../command-line/index.ts";
import { suggestPrefix, targetOf } from "../arguments.ts";
import { withEtcd } from "../cluster.ts";
import { neededRevisionOf } from "../moments.ts";
import { planOptionsOf, runPlan } from "../run-plan.ts";

export const revert = (call: Call): Promise<number | void> =>
  withEtcd(call, async (etcd) => {
    const { flags } = call;
    const isFromBackup =
      flags.bool("from-backup") ||
      ["dir", "s3-bucket", "timeline"].some((name) => flags.isChanged(name));
    const plan = await (isFromBackup ? planFromBackup : planFromHistory)(call, etcd);
    const status = await runPlan(call, etcd, plan);
    if (plan.changes.length === 0) await suggestPrefix(call, etcd);
    return status;
  });

async function planFromHistory(call: Call, etcd: Etcd): Promise<Plan> {
  const to = await neededRevisionOf(call, etcd, "to");
  return await planRevert(etcd, targetOf(call), { ...planOptionsOf(call), to });
}

async function planFromBackup(call: Call, etcd: Etcd): Promise<Plan> {
  const replace = targetOf(call);
  const range = rangeOf(replace);
  const wanted = await readNamedStore(call, (key) => contains(range, key));
  return await planState(etcd, wanted, { ...planOptionsOf(call), replace });
}

export const revertNamespace = (call: Call): Promise<number | void> =>
  withEtcd(call, async (etcd) => {
    const [namespace = ""] = call.arguments;
    const to = await neededRevisionOf(call, etcd, "to");
    const root = call.flags.string("etcd-prefix");
    return runPlan(
      call,
      etcd,
      await planNamespace(etcd, namespace, { ...planOptionsOf(call), to, root }),
    );
  });
