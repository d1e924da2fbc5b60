// etcdserverpb.Lease. Granting and revoking go through the log; only the leader, the primary lessor,
// renews and knows how much time is left.
import { type Id64, id64High, id64Low } from "../../base/index.ts";
import { checkLeaseRead } from "../../core/apply/index.ts";
import type { AuthInfo } from "../../core/auth/index.ts";
import { EtcdError, errors } from "../../core/errors/index.ts";
import {
  decodeLeaseGrantRequest,
  decodeLeaseLeasesRequest,
  decodeLeaseRevokeRequest,
  decodeLeaseTimeToLiveRequest,
  encodeLeaseGrantRequest,
  encodeLeaseLeasesResponse,
  encodeLeaseTimeToLiveResponse,
  type LeaseTimeToLiveResponse,
  makeLeaseLeasesResponse,
  makeLeaseStatus,
  makeLeaseTimeToLiveResponse,
} from "../../core/proto/index.ts";
import type { MethodHandler } from "../../io/grpc/index.ts";
import type { LeaseTime, EtcdMember } from "../member/index.ts";
import type { Permit } from "./admission.ts";
import { fail, type RpcContext, unary } from "./context.ts";
import { requireUser } from "./identity.ts";
import { KeepAliveStream } from "./keep-alive.ts";
import { replyInSteps, whenListable } from "./list-answer.ts";
import type { LeaderStreams } from "./leader-streams.ts";
import { replying } from "./large-answer.ts";

export const leaseMethods = (
  context: RpcContext,
  streams: LeaderStreams,
): [string, MethodHandler][] => [
  ["/etcdserverpb.Lease/LeaseGrant", grant(context)],
  ["/etcdserverpb.Lease/LeaseRevoke", revoke(context)],
  ["/etcdserverpb.Lease/LeaseKeepAlive", keepAlive(context, streams)],
  ["/etcdserverpb.Lease/LeaseTimeToLive", timeToLive(context)],
  ["/etcdserverpb.Lease/LeaseLeases", leases(context)],
];

/** A request without an id gets one: a request id without its sign bit (etcdserver.LeaseGrant). */
function freshLeaseId(context: RpcContext): Id64 {
  for (;;) {
    const id = context.server.member.ids.next();
    const positive = (BigInt(id64High(id) & 0x7fffffff) << 32n) | BigInt(id64Low(id));
    if (positive !== 0n) return positive;
  }
}

const grant = (context: RpcContext): MethodHandler =>
  unary(context, decodeLeaseGrantRequest, (call, request, bytes) => {
    const info = requireUser(context, call);
    let own = bytes;
    if (request.ID === 0n) {
      request.ID = freshLeaseId(context);
      own = encodeLeaseGrantRequest(request);
    }
    context.server.writes.grantLease(own, replying(context, call), info);
  });

const revoke = (context: RpcContext): MethodHandler =>
  unary(context, decodeLeaseRevokeRequest, (call, _request, bytes) => {
    const info = requireUser(context, call);
    context.server.member.propose("leaseRevoke", bytes, replying(context, call), info);
  });

const keepAlive = (context: RpcContext, streams: LeaderStreams): MethodHandler => ({
  kind: "stream",
  open: (call) => {
    call.onCancel = () => streams.remove(call);
    streams.add(call);
    return new KeepAliveStream(context, call, () => streams.remove(call));
  },
});

const timeToLive = (context: RpcContext): MethodHandler =>
  unary(context, decodeLeaseTimeToLiveRequest, (call, { ID, keys: wantsKeys }) => {
    const { server } = context;
    const { auth } = server;
    const info = requireUser(context, call);
    const { revision } = auth;
    if (wantsKeys && auth.isEnabled) checkLeaseRead(server, info, ID);
    const onTime = (time: LeaseTime | undefined | EtcdError, permit?: Permit): void => {
      const refuse = (error: unknown): void => {
        permit?.release();
        fail(context, call, error);
      };
      if (time instanceof EtcdError) return refuse(time);
      // The keys and the caller's permissions may have changed since the check.
      if (wantsKeys && auth.isEnabled) {
        if (auth.revision !== revision) return refuse(errors.authOldRevision());
        try {
          checkLeaseRead(server, info, ID);
        } catch (refusal) {
          return refuse(refusal);
        }
      }
      const fields =
        time === undefined ? { TTL: -1 } : { TTL: time.ttl, grantedTTL: time.grantedTtl };
      replyInSteps(context, call, timeFields({ ID, ...fields }, time?.keys ?? []), { permit });
    };
    const items = wantsKeys ? server.lessor.keyCount(ID) : 0;
    whenListable(context, call, { items, itemBytes: leaseKeyBytes }, (permit) => {
      if (permit !== undefined) call.onCancel = () => permit.release();
      server.leases.timeToLive(
        ID,
        { wantsKeys },
        (time) => onTime(time, permit),
        () => call.ended,
      );
    });
  });

/** The memory that listing one key of a lease, or one lease, takes, about. */
const leaseKeyBytes = 128;
const leaseIdBytes = 32;
/** Keys written in one step. */
const stepKeys = 1024;

/** The fields of a LeaseTimeToLiveResponse after its header. */
function* timeFields(
  fields: Partial<LeaseTimeToLiveResponse>,
  all: Iterable<Uint8Array>,
): Generator<Uint8Array, void> {
  const encode = (some: Partial<LeaseTimeToLiveResponse>): Uint8Array =>
    encodeLeaseTimeToLiveResponse(makeLeaseTimeToLiveResponse(some));
  yield encode(fields);
  let keys: Uint8Array[] = [];
  for (const key of all) {
    keys.push(key);
    if (keys.length < stepKeys) continue;
    yield encode({ keys });
    keys = [];
  }
  yield encode({ keys });
}

const leases = (context: RpcContext): MethodHandler =>
  unary(context, decodeLeaseLeasesRequest, (call) => {
    const { server } = context;
    const info = server.auth.isEnabled ? requireUser(context, call) : undefined;
    whenListable(context, call, { items: server.lessor.size, itemBytes: leaseIdBytes }, (permit) =>
      replyInSteps(context, call, leaseFields(server, info), { permit }),
    );
  });

/** The fields of a LeaseLeasesResponse after its header. @throws permissionDenied */
function* leaseFields(server: EtcdMember, info: AuthInfo | undefined): Generator<Uint8Array, void> {
  const { auth, lessor } = server;
  for (const ids of lessor.idsInSteps()) {
    if (auth.isEnabled) for (const id of ids) checkLeaseRead(server, info, id);
    const statuses = ids.map((ID) => makeLeaseStatus({ ID }));
    yield encodeLeaseLeasesResponse(makeLeaseLeasesResponse({ leases: statuses }));
  }
}
