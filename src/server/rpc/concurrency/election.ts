// v3electionpb.Election (etcdserver/api/v3election over client/v3/concurrency): candidates queue under
// `name/`, the oldest key leads, and its value is what the leader proclaims.
import { equalBytes, type Id64 } from "../../../base/index.ts";
import { errors } from "../../../core/errors/index.ts";
import {
  type CampaignRequest,
  type Encoded,
  encodeCampaignResponse,
  encodeLeaderResponse,
  encodeProclaimResponse,
  encodeResignResponse,
  type LeaderRequest,
  makeLeaderKey,
  makeRangeRequest,
  type ProclaimRequest,
  type ResignRequest,
  type ResponseHeader,
} from "../../../core/proto/index.ts";
import type { Handlers } from "../service.ts";
import { type ConcurrencyContext, scripted } from "./answer.ts";
import { ignoringFailure, leaveQueue, type QueueEntry } from "./leave-queue.ts";
import { observe } from "./observe.ts";
import type { Script } from "./script.ts";
import {
  type Caller,
  foundIn,
  get,
  getOp,
  oldest,
  prefixOf,
  putOp,
  sessionKey,
  sessionLease,
  txnIfCreatedAt,
  waitForOlder,
  withdraw,
} from "./steps.ts";

export const electionHandlers = (
  context: ConcurrencyContext,
): Handlers<"v3electionpb.Election"> => ({
  Campaign: scripted(context, campaign),
  Proclaim: scripted(context, proclaim),
  Leader: scripted(context, leader),
  Observe: observe(context),
  Resign: scripted(context, resign),
});

function* campaign(
  caller: Caller,
  request: CampaignRequest,
): Script<Encoded<"v3electionpb.CampaignResponse">> {
  const { name, value } = request;
  const prefix = prefixOf(name);
  const lease = yield* sessionLease(caller, request.lease);
  const key = sessionKey(prefix, lease);
  const entered = yield* txnIfCreatedAt(caller, key, 0, {
    success: [putOp(key, value, lease)],
    failure: [getOp(makeRangeRequest({ key }))],
  });
  const earlier = entered.succeeded ? undefined : foundIn(entered, 0);
  const revision = earlier?.createRevision ?? entered.header?.revision ?? 0;
  if (earlier !== undefined && !equalBytes(earlier.value, value)) {
    try {
      yield* announce(caller, { key, revision, lease }, value);
    } catch (error) {
      // As in etcd, this is a step of the client's call, and is left out if the client has gone.
      yield* ignoringFailure(withdraw(caller, key, revision));
      throw error;
    }
  }
  yield* untilElected(caller, { prefix, key, revision, isNew: entered.succeeded });
  const elected = makeLeaderKey({ name, key, rev: revision, lease });
  // The header is that of the entry into the queue, however long the wait was (Election.Campaign).
  const { header } = entered;
  return encodeCampaignResponse({ header, leader: elected });
}

/** Waits until all earlier candidates are gone. Unlike etcd, it then checks that this one is still there. */
function* untilElected(caller: Caller, entry: QueueEntry): Script<void> {
  const { prefix, key, revision } = entry;
  try {
    yield* waitForOlder(caller, prefix, revision);
  } catch (error) {
    if (isGone(error)) yield* leaveQueue(caller, entry);
    throw error;
  }
  const { kv } = yield* get(caller, makeRangeRequest({ key }));
  if (kv?.createRevision !== revision) throw errors.electionNotLeader();
}

/** Whether the caller has stopped waiting, or is sent away by a member that stops. */
const isGone = (error: unknown): boolean =>
  error === errors.contextCanceled() || error === errors.stopped();

function* announce(
  caller: Caller,
  { key, revision, lease }: { key: Uint8Array; revision: number; lease: Id64 },
  value: Uint8Array,
): Script<ResponseHeader | undefined> {
  const txn = yield* txnIfCreatedAt(caller, key, revision, { success: [putOp(key, value, lease)] });
  if (!txn.succeeded) throw errors.electionNotLeader();
  return txn.header;
}

function* proclaim(
  caller: Caller,
  request: ProclaimRequest,
): Script<Encoded<"v3electionpb.ProclaimResponse">> {
  const elected = request.leader;
  if (elected === undefined) throw errors.leaderFieldMissing();
  const lease = yield* sessionLease(caller, elected.lease);
  const { key, rev: revision } = elected;
  const header = yield* announce(caller, { key, revision, lease }, request.value);
  return encodeProclaimResponse({ header });
}

function* leader(
  caller: Caller,
  { name }: LeaderRequest,
): Script<Encoded<"v3electionpb.LeaderResponse">> {
  const { header, bytes } = yield* get(caller, oldest(prefixOf(name)));
  if (bytes === undefined) throw errors.electionNoLeader();
  return encodeLeaderResponse({ header, kv: bytes });
}

function* resign(
  caller: Caller,
  request: ResignRequest,
): Script<Encoded<"v3electionpb.ResignResponse">> {
  if (request.leader === undefined) throw errors.leaderFieldMissing();
  const { key, rev } = request.leader;
  const { header } = yield* withdraw(caller, key, rev);
  return encodeResignResponse({ header });
}
