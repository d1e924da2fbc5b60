// An InternalRaftRequest should carry one request. If it carries more, etcd runs the first in its dispatch
// order (server/etcdserver/apply/uber_applier.go), and every member must do the same.
import { concatBytes } from "../../base/index.ts";
import type { InternalRaftRequestRequest, InternalRaftRequestRequestCase } from "./messages.ts";

const dispatchOrder: readonly InternalRaftRequestRequestCase[] = [
  "clusterVersionSet",
  "clusterMemberAttrSet",
  "downgradeInfoSet",
  "downgradeVersionTest",
  "range",
  "put",
  "deleteRange",
  "txn",
  "compaction",
  "leaseGrant",
  "leaseRevoke",
  "leaseCheckpoint",
  "alarm",
  "authenticate",
  "authEnable",
  "authDisable",
  "authStatus",
  "authUserAdd",
  "authUserDelete",
  "authUserChangePassword",
  "authUserGrantRole",
  "authUserGet",
  "authUserRevokeRole",
  "authRoleAdd",
  "authRoleGrantPermission",
  "authRoleGet",
  "authRoleRevokePermission",
  "authRoleDelete",
  "authUserList",
  "authRoleList",
];

/** Chooses the request to run when an entry contains more than one. */
export function joinInternalRaftRequestRequest(
  found: InternalRaftRequestRequest | undefined,
  next: InternalRaftRequestRequestCase,
  value: Uint8Array,
): InternalRaftRequestRequest {
  if (found === undefined) return { case: next, value };
  // Concatenating encoded messages merges them.
  if (found.case === next) return { case: next, value: concatBytes([found.value, value]) };
  const first = dispatchOrder.indexOf(found.case) < dispatchOrder.indexOf(next);
  return first ? found : { case: next, value };
}
