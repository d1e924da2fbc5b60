// v3electionpb.Election (etcd's etcdserver/api/v3election, built on client/v3/concurrency). Each
// candidate creates a key under `name/`. The candidate with the oldest key is the leader, and that
// key's value is what it has proclaimed.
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
import { type ConcurrencyContext, scriptHandler } from "./handler.ts";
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
  Campaign: scriptHandler(context, campaign),
  Proclaim: scriptHandler(context, proclaim),
  Leader: scriptHandler(context, leader),
  Observe: observe(context),
  Resign: scriptHandler(context, resign),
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
      yield* putLeaderValue(caller, { key, revision, lease }, value);
    } catch (error) {
      // As in etcd, this deletion is part of the client's call, so it is skipped if the client has
      // left.
      yield* ignoringFailure(withdraw(caller, key, revision));
      throw error;
    }
  }
  yield* untilElected(caller, { prefix, key, revision, isNew: entered.succeeded });
  const elected = makeLeaderKey({ name, key, rev: revision, lease });
  // As in etcd's Election.Campaign, the header is from the transaction that joined the queue,
  // however long the candidate has waited since.
  const { header } = entered;
  return encodeCampaignResponse({ header, leader: elected });
}

/**
 * Waits until all earlier candidates are gone. Unlike etcd, it then checks that this candidate's
 * key still exists.
 */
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

/** Returns true if the wait was interrupted because the client left or the member is stopping. */
const isGone = (error: unknown): boolean =>
  error === errors.contextCanceled() || error === errors.stopped();

function* putLeaderValue(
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
  const header = yield* putLeaderValue(caller, { key, revision, lease }, request.value);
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
