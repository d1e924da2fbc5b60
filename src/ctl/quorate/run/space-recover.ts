import { errorText, escapeForTerminal } from "../../../base/index.ts";
import { planRecovery } from "../../../operations/space/index.ts";
import { type Call, ExitError } from "../../command-line/index.ts";
import { withEtcd } from "../cluster.ts";
import { revisionOf } from "../moments.ts";
import { isJson, jsonLine } from "../../printing/index.ts";

interface StepReport {
  readonly what: string;
  status: "planned" | "done" | "failed";
  result?: string | undefined;
}

export const recover = (call: Call): Promise<number | void> =>
  withEtcd(call, async (etcd, { commandTimeoutMs: timeoutMs }) => {
    const keep = call.flags.integer("keep");
    if (keep < 0) throw new ExitError(128, "--keep is at least 0");
    const keepSince = await revisionOf(call, etcd, "keep-since");
    const isText = !isJson(call);
    const steps = await planRecovery(etcd, { keep, keepSince, timeoutMs });
    const reports = steps.map(({ what }): StepReport => ({ what, status: "planned" }));
    let error: string | undefined;
    for (const [at, step] of steps.entries()) {
      const report = reports[at]!;
      if (isText) call.out(`${step.what}\n`);
      if (call.flags.bool("dry-run")) continue;
      try {
        report.result = (await step.run()) ?? undefined;
        report.status = "done";
      } catch (failure) {
        report.status = "failed";
        error = errorText(failure);
        break;
      }
      if (isText && report.result !== undefined) call.out(`  ${report.result}\n`);
    }
    if (!isText) call.out(jsonLine({ steps: reports, error }));
    if (error !== undefined)
      throw new ExitError(1, `${escapeForTerminal(error)}. It is safe to run this command again`);
  });
