// Granting, renewing and revoking leases.
import * as v from "valibot";
import { id64FromHex, id64Hex, id64Signed } from "../../../../base/index.ts";
import * as operations from "../../../operations/index.ts";
import { arg, checked } from "../arguments.ts";
import { centreOf } from "../centre.ts";
import type { PlanAction } from "./present-plan.ts";
import type { Waiting } from "./preview.ts";
import { type Task, waitingFor } from "./task.ts";

const leaseShape = v.object({ id: arg.text });

/** etcd's limit. */
const ttlSecondsMax = 9_000_000_000;

const grantLeaseShape = v.object({ seconds: arg.text });

const grantLease = checked(grantLeaseShape, ({ etcd }, { seconds }): Task | Waiting => {
  const ttlSeconds = Number(seconds);
  if (!/^\d+$/.test(seconds) || ttlSeconds > ttlSecondsMax)
    return waitingFor(
      `Enter a whole number of seconds, up to ${ttlSecondsMax.toLocaleString("en")}.`,
    );
  return {
    kind: "task",
    recipe: {
      etcdctl: ["lease", "grant", String(ttlSeconds)],
      gateway: ["lease/grant", { TTL: ttlSeconds }],
      typescript: `(await etcd.lease({ ttlSeconds: ${ttlSeconds} })).release();`,
    },
    async *run() {
      const lease = await etcd.lease({ ttlSeconds });
      lease.release();
      yield { lease: id64Hex(lease.id) };
    },
  };
});

const renewLease = checked(leaseShape, ({ etcd }, { id }): Task => ({
  kind: "task",
  recipe: {
    etcdctl: ["lease", "keep-alive", "--once", id],
    gateway: ["lease/keepalive", { ID: id64Signed(id64FromHex(id)) }],
    typescript: `await etcd.leases.renew(0x${id}n);`,
  },
  run: () => etcd.leases.renew(id64FromHex(id)),
}));

const revokeLease = checked(
  v.object({ ...leaseShape.entries, at: arg.optionalNumber, showsSecrets: arg.flag }),
  async (context, args): Promise<PlanAction> => {
    const id = id64FromHex(args.id);
    return {
      kind: "plan",
      plan: await operations.revokeLease(centreOf(context, args), { id, at: args.at }),
      recipe: {
        etcdctl: ["lease", "revoke", args.id],
        gateway: ["lease/revoke", { ID: id64Signed(id) }],
        typescript: `await etcd.leases.revoke(0x${args.id}n);`,
      },
    };
  },
);

export const leaseActions = { grantLease, renewLease, revokeLease };
