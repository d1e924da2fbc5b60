// Changes that a test makes directly, bypassing clients, auth and alarms.
import { EtcdError } from "../core/errors/index.ts";
import {
  AlarmAction,
  encodeAlarmRequest,
  encodeAuthDisableRequest,
  encodeAuthRoleDeleteRequest,
  encodeAuthUserDeleteRequest,
  encodeCompactionRequest,
  encodeDeleteRangeRequest,
  encodeLeaseRevokeRequest,
  type InternalRaftRequestRequestCase,
  makeAlarmRequest,
  makeAuthDisableRequest,
  makeCompactionRequest,
  makeDeleteRangeRequest,
} from "../core/proto/index.ts";
import type { RunningMember } from "../server/embed/index.ts";

type Server = RunningMember["member"];

/** Proposes a request through raft, as the user root. */
function propose(
  server: Server,
  kind: InternalRaftRequestRequestCase,
  request: Uint8Array,
): Promise<void> {
  const info = server.auth.rootInfo();
  return new Promise((resolve, reject) => {
    const settle = (outcome: unknown): void => {
      if (outcome instanceof EtcdError) reject(outcome);
      else resolve();
    };
    server.loop.propose("upkeep", kind, request, settle, info);
  });
}

/** Compacts at the current revision, and waits until the old versions are deleted. */
export async function compactAll(server: Server): Promise<void> {
  const revision = server.store.currentRevision;
  if (revision <= server.store.compactedRevision) return;
  await propose(server, "compaction", encodeCompactionRequest(makeCompactionRequest({ revision })));
  await new Promise<void>((done) => server.compactions.whenDone(done));
}

export async function disarmAlarms(server: Server): Promise<void> {
  for (const { memberID, alarm } of server.alarms.list(0)) {
    const request = makeAlarmRequest({ action: AlarmAction.DEACTIVATE, memberID, alarm });
    await propose(server, "alarm", encodeAlarmRequest(request));
  }
}

const everyKey = { key: new Uint8Array(1), rangeEnd: new Uint8Array(1) };

/** Removes all alarms, users, roles, leases and keys. The revision is not reset. */
export async function removeEverything(server: Server): Promise<void> {
  await disarmAlarms(server);
  const { auth, lessor, store } = server;
  if (auth.isEnabled) {
    await propose(server, "authDisable", encodeAuthDisableRequest(makeAuthDisableRequest({})));
  }
  const all: Promise<void>[] = [];
  for (const name of auth.userNames()) {
    const request = encodeAuthUserDeleteRequest({ name });
    all.push(propose(server, "authUserDelete", request));
  }
  for (const role of auth.roleNames()) {
    const request = encodeAuthRoleDeleteRequest({ role });
    all.push(propose(server, "authRoleDelete", request));
  }
  for (const ID of lessor.ids()) {
    all.push(propose(server, "leaseRevoke", encodeLeaseRevokeRequest({ ID })));
  }
  if (store.keyCount > 0) {
    const request = encodeDeleteRangeRequest(makeDeleteRangeRequest(everyKey));
    all.push(propose(server, "deleteRange", request));
  }
  await Promise.all(all);
}
