// migrate confirm: releases the held cluster version, after which the old etcd can no longer open
// the data.
import { type Call, ExitError } from "../../../io/command-line/index.ts";
import { nameOf, type SeenMember, seenMembers } from "../../../admin/members/index.ts";
import { apiVersion, endOfHold } from "../../../release/index.ts";
import { isJson, jsonLine } from "../../../terminal/printing/index.ts";
import { withEtcd } from "../../../centre/command-support/index.ts";

export const confirm = (call: Call): Promise<number | void> =>
  withEtcd(call, async (etcd, { commandTimeoutMs }) => {
    const members = await seenMembers(etcd, commandTimeoutMs);
    const obstacles = members.flatMap(obstaclesOf);
    if (obstacles.length > 0) {
      throw new ExitError(1, `${obstacles.join(", and ")}. The cluster version was not changed`);
    }
    // Go's etcd responds with the unchanged version, so another member may be
    // needed.
    for (const { member, endpoint } of members) {
      if (member.isLearner) continue;
      const clusterVersion = await etcd.maintenance.downgrade("cancel", endOfHold, { endpoint });
      if (clusterVersion !== apiVersion) continue;
      if (isJson(call)) return call.out(jsonLine({ clusterVersion }));
      return call.out(
        `The cluster version is ${clusterVersion}. --quorate-hold-cluster-version can be removed at any time.\n`,
      );
    }
    throw new ExitError(
      1,
      "no voter runs a release of Quorate that can raise a held cluster version",
    );
  });

function obstaclesOf({ member, status }: SeenMember): string[] {
  if (status === undefined) return [`${nameOf(member)} does not respond`];
  const isCurrent = status.version.startsWith(`${apiVersion}.`);
  return isCurrent ? [] : [`${nameOf(member)} still runs etcd ${status.version}`];
}
