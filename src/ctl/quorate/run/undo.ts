import { escapeForTerminal } from "../../../base/index.ts";
import { parseMoment, planUndo } from "../../../operations/history/index.ts";
import { type Call, ExitError } from "../../command-line/index.ts";
import { withEtcd } from "../cluster.ts";
import { checkExclusions } from "../exclusions.ts";
import { planOptionsOf, refusePlan, runPlan } from "../run-plan.ts";

export const undo = (call: Call): Promise<number | void> =>
  withEtcd(call, async (etcd) => {
    const [text = "", prefix] = call.arguments;
    const moment = parseMoment(text, 0, "UTC");
    if (moment === undefined || !("revision" in moment))
      throw new ExitError(
        128,
        `undo takes a revision, not "${escapeForTerminal(text)}"`,
        "quorate history KEY lists revisions",
      );
    const target = prefix === undefined ? undefined : { prefix };
    const plan = await planUndo(etcd, moment.revision, { ...planOptionsOf(call), target });
    if (plan.changes.length + plan.unchanged === 0) {
      const below = prefix === undefined ? "" : ` that begins with "${escapeForTerminal(prefix)}"`;
      if (plan.leftOut.length === 0)
        throw new ExitError(1, `revision ${moment.revision} changed no key${below}`);
      if (plan.leftOut.some(({ reason }) => reason !== "excluded"))
        refusePlan(call, plan, "nothing was changed, because every key was left out");
    }
    const discardsMore = plan.changes.some(({ isChangedSince }) => isChangedSince === true);
    if (!discardsMore || call.flags.bool("force") || call.flags.bool("dry-run"))
      return runPlan(call, etcd, plan);
    await checkExclusions(call, etcd, plan);
    return refusePlan(
      call,
      plan,
      "nothing was changed, because later changes would be lost",
      "--force discards them, and --exclude KEY leaves a key as it is",
    );
  });
