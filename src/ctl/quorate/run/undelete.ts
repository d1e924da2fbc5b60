import { planUndelete } from "../../../operations/history/index.ts";
import { type Call, ExitError } from "../../command-line/index.ts";
import { suggestPrefix, targetOf } from "../arguments.ts";
import { withEtcd } from "../cluster.ts";
import { sinceOf } from "../moments.ts";
import { planOptionsOf, runPlan } from "../run-plan.ts";

const revertHint = "quorate revert KEY --to REVISION gives an existing key an earlier value";

export const undelete = (call: Call): Promise<number | void> =>
  withEtcd(call, async (etcd) => {
    const since = await sinceOf(call, etcd);
    const plan = await planUndelete(etcd, targetOf(call), { ...planOptionsOf(call), since });
    const status = await runPlan(call, etcd, plan);
    if (plan.leftOut.some(({ reason }) => reason === "exists")) call.err(`hint: ${revertHint}\n`);
    if (plan.changes.length > 0) return status;
    if (plan.leftOut.length > 0) throw new ExitError(1, "every deleted key was left out");
    await suggestPrefix(call, etcd);
    if (!call.flags.bool("prefix") && (await etcd.count(targetOf(call))) > 0) {
      throw new ExitError(1, "no deletion was found: the key exists", revertHint);
    }
    throw new ExitError(1, "no deletion was found: it never existed, or its history was compacted");
  });
