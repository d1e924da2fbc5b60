import type { Call } from "../../command-line/index.ts";
import { withEtcd } from "../cluster.ts";
import { neededRevisionOf, revisionOf } from "../moments.ts";
import { shown } from "../../../operations/values/index.ts";
import { valueShower } from "../arguments.ts";
import { changesBetween } from "../../../operations/history/index.ts";

/** Exits with 1 where something differs, like diff(1). */
export const diff = (call: Call): Promise<number | void> =>
  withEtcd(call, async (etcd) => {
    const [prefix = ""] = call.arguments;
    const from = await neededRevisionOf(call, etcd, "from");
    const to = await revisionOf(call, etcd, "to");
    const show = valueShower(call);
    let status = 0;
    for await (const [before, after] of changesBetween(etcd, { prefix }, from, to)) {
      status = 1;
      const key = shown((before ?? after)!.keyBytes);
      if (before !== undefined) call.out(`- ${key}  ${show(before.bytes, after?.bytes)}\n`);
      if (after !== undefined) call.out(`+ ${key}  ${show(after.bytes, before?.bytes)}\n`);
    }
    return status;
  });
