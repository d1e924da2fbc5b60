import type { Call } from "../../command-line/index.ts";
import { withEtcd } from "../cluster.ts";
import { revisionOf } from "../moments.ts";
import { shown } from "../../../operations/values/index.ts";
import { valueShower } from "../arguments.ts";

export const show = (call: Call): Promise<number | void> =>
  withEtcd(call, async (etcd) => {
    const [prefix = ""] = call.arguments;
    const revision = await revisionOf(call, etcd, "at");
    const showValue = valueShower(call);
    for await (const { keyBytes, bytes } of etcd.list({ prefix }, { revision })) {
      call.out(`${shown(keyBytes)}  ${showValue(bytes)}\n`);
    }
  });
