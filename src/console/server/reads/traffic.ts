// Who calls each member.
import type { TrafficDimension } from "../../../client/index.ts";
import { seenMembers } from "../../../operations/members/index.ts";
import {
  culpritText,
  quotaTable,
  trafficDimensions,
  trafficOfMembers,
  trafficTable,
} from "../../../operations/traffic/index.ts";
import type { Context } from "../context.ts";

const rowsMax = 25;

export async function traffic({ etcd, signal }: Context, { by }: { by: TrafficDimension | "all" }) {
  const groupBy = trafficDimensions.filter((dimension) => by === "all" || by === dimension);
  const options = { groupBy, limit: rowsMax, signal };
  const members = await trafficOfMembers(etcd, await seenMembers(etcd), options);
  return members
    .toSorted((a, b) => a.member.localeCompare(b.member))
    .map((one) => ({
      member: one.member,
      problem: one.problem && one.reason,
      overload: one.report && culpritText(one.report),
      tables: one.report ? [trafficTable(one.report, groupBy), quotaTable(one.report)] : [],
    }));
}
