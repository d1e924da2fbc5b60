import { planNamespace, planRevert } from "../../../operations/history/index.ts";
import type { Call } from "../../command-line/index.ts";
import { suggestPrefix, targetOf } from "../arguments.ts";
import { withEtcd } from "../cluster.ts";
import { neededRevisionOf } from "../moments.ts";
import { planOptionsOf, runPlan } from "../run-plan.ts";

export const revert = (call: Call): Promise<number | void> =>
  withEtcd(call, async (etcd) => {
    const to = await neededRevisionOf(call, etcd, "to");
    const plan = await planRevert(etcd, targetOf(call), { ...planOptionsOf(call), to });
    const status = await runPlan(call, etcd, plan);
    if (plan.changes.length === 0) await suggestPrefix(call, etcd);
    return status;
  });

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
