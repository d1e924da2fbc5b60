import { errorText } from "../../../base/index.ts";
import { type Call, ExitError } from "../../command-line/index.ts";
import { withEtcd } from "../cluster.ts";
import { revisionOf } from "../moments.ts";
import { planRecovery } from "../../../operations/space/index.ts";
import { shownText } from "../../../operations/values/index.ts";

export const recover = (call: Call): Promise<number | void> =>
  withEtcd(call, async (etcd, { commandTimeoutMs: patienceMs }) => {
    const keep = call.flags.integer("keep");
    if (keep < 0) throw new ExitError(128, "--keep is at least 0");
    const keepSince = await revisionOf(call, etcd, "keep-since");
    for (const step of await planRecovery(etcd, { keep, keepSince, patienceMs })) {
      call.out(`${step.what}\n`);
      if (call.flags.bool("dry-run")) continue;
      const result = await step.run().catch((error: unknown) => {
        throw new ExitError(
          1,
          `${shownText(errorText(error))}. It is safe to run this command again`,
        );
      });
      if (result !== undefined) call.out(`  ${result}\n`);
    }
  });
