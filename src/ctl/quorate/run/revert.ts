import type { Call } from "../../command-line/index.ts";
import { withEtcd } from "../cluster.ts";
import { neededRevisionOf } from "../moments.ts";
import { carryOut } from "../guarded-changes.ts";
import { changesBetween, type GuardedChange } from "../../../operations/history/index.ts";
import { targetOf } from "../arguments.ts";

export const revert = (call: Call): Promise<number | void> =>
  withEtcd(call, async (etcd) => {
    const revision = await neededRevisionOf(call, etcd, "to");
    const wanted: GuardedChange[] = [];
    for await (const [wish, now] of changesBetween(etcd, targetOf(call), revision, undefined)) {
      wanted.push({
        key: (wish ?? now)!.keyBytes,
        now,
        value: wish?.bytes,
        hadLease: Boolean(wish?.lease),
      });
    }
    return carryOut(call, etcd, wanted);
  });
