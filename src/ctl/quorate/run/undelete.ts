import { latin1FromBytes } from "../../../base/index.ts";
import type { Pair } from "../../../client/index.ts";
import { type Call, ExitError } from "../../command-line/index.ts";
import { withEtcd } from "../cluster.ts";
import { sinceOf } from "../moments.ts";
import { oldestRevision } from "../../../operations/history/index.ts";
import { targetOf } from "../arguments.ts";
import { carryOut } from "../guarded-changes.ts";

export const undelete = (call: Call): Promise<number | void> =>
  withEtcd(call, async (etcd) => {
    const since = await sinceOf(call, etcd);
    const oldest = await oldestRevision(etcd, call.arguments[0]);
    if (oldest > Math.max(1, since)) call.err(`history before revision ${oldest} is compacted\n`);
    const deleted = new Map<string, { key: Uint8Array; last: Pair | undefined }>();
    for await (const event of etcd.history(targetOf(call), { revision: Math.max(since, oldest) })) {
      const name = latin1FromBytes(event.keyBytes);
      if (event.type === "put") deleted.delete(name);
      else deleted.set(name, { key: event.keyBytes, last: event.previous });
    }
    const found = [...deleted.values()];
    const lost = found.filter(({ last }) => last === undefined).length;
    if (lost > 0) call.err(`the last values of ${lost} deleted keys are compacted\n`);
    const changes = found.flatMap(({ key: name, last }) =>
      last === undefined
        ? []
        : [{ key: name, now: undefined, value: last.bytes, hadLease: Boolean(last.lease) }],
    );
    if (changes.length === 0) {
      throw new ExitError(1, "no deletion of it is in the history that is left");
    }
    return carryOut(call, etcd, changes);
  });
