import { escapeForTerminal } from "../../../base/index.ts";
import { parseMoment, planUndo } from "../../../operations/history/index.ts";
import { type Call, ExitError } from "../../command-line/index.ts";
import { withEtcd } from "../cluster.ts";
import { planOptionsOf, runPlan, showPlan } from "../run-plan.ts";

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
    const discardsMore = plan.changes.some(({ isChangedSince }) => isChangedSince === true);
    if (!discardsMore || call.flags.bool("force") || call.flags.bool("dry-run"))
      return runPlan(call, etcd, plan);
    showPlan(call, plan);
    throw new ExitError(
      1,
      "nothing was changed, because later changes would be lost",
      "--force discards them, and --exclude KEY leaves a key as it is",
    );
  });
