// v3electionpb.Election (etcdserver/api/v3election over client/v3/concurrency): candidates queue under
// `name/`, the oldest key leads, and its value is what the leader proclaims.
import { emptyBytes, equalBytes, type Id64, ownBytes, prefixEnd } from "../../../base/index.ts";
import { Code, errorByMessage, errors, EtcdError } from "../../../core/errors/index.ts";
import {
  type CampaignRequest,
  decodeCampaignRequest,
  decodeEvent,
  decodeKeyValue,
  decodeLeaderRequest,
  decodeLockRequest,
  decodeProclaimRequest,
  decodeResignRequest,
  decodeUnlockRequest,
  encodeCampaignResponse,
  encodeLeaderResponse,
  encodeLockResponse,
  encodeProclaimResponse,
  encodeResignResponse,
  encodeUnlockResponse,
  EventType,
  type LeaderRequest,
  type LockRequest,
  makeLeaderKey,
  makeRangeRequest,
  type ProclaimRequest,
  type ResignRequest,
  type ResponseHeader,
  type WatchResponse,
} from "../../../core/proto/index.ts";
import type { MethodHandler, ServerCall } from "../../../io/grpc/index.ts";
import type { LeaderStreams } from "../cluster/leader-streams.ts";
import { fail, type RpcContext, serverStream, unary } from "../context.ts";
import type { OpenCalls } from "../open-calls.ts";
import type { Methods } from "./inner-call.ts";
import { runScript, type Script, type Step } from "./script.ts";
import {
  type Caller,
  deleteKey,
  foundIn,
  get,
  getOp,
  oldest,
  openWatch,
  orWithdraw,
  prefixOf,
  putOp,
  refusalOf,
  sessionKey,
  sessionLease,
  stillAsked,
  txnIfCreatedAt,
  waitForOlder,
  withdraw,
} from "./steps.ts";

export const electionMethods = (context: ConcurrencyContext): [string, MethodHandler][] => [
  ["/v3electionpb.Election/Campaign", scripted(context, decodeCampaignRequest, campaign)],
  ["/v3electionpb.Election/Proclaim", scripted(context, decodeProclaimRequest, proclaim)],
  ["/v3electionpb.Election/Leader", scripted(context, decodeLeaderRequest, leader)],
  ["/v3electionpb.Election/Observe", observe(context)],
  ["/v3electionpb.Election/Resign", scripted(context, decodeResignRequest, resign)],
];

interface Candidacy {
  readonly key: Uint8Array;
  readonly revision: number;
  readonly lease: Id64;
  readonly isNew: boolean;
}

function* campaign(caller: Caller, request: CampaignRequest): Script<Uint8Array> {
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
  const candidacy: Candidacy = { key, revision, lease, isNew: entered.succeeded };
  if (earlier !== undefined && !equalBytes(earlier.value, value)) {
    yield* orWithdraw(caller, candidacy, announce(caller, candidacy, value));
  }
  yield* untilElected(caller, prefix, candidacy);
  const elected = makeLeaderKey({ name, key, rev: revision, lease });
  // The header is that of the entry into the queue, however long the wait was (Election.Campaign).
  const { header } = entered;
  return encodeCampaignResponse({ header, leader: elected });
}

/**
 * Waits until all earlier candidates are gone. Like etcd, it reports success even if this candidate's
 * lease has expired meanwhile.
 */
function* untilElected(caller: Caller, prefix: Uint8Array, candidacy: Candidacy): Script<void> {
  const { key, revision, isNew } = candidacy;
  try {
    yield* waitForOlder(caller, prefix, revision);
    const { kv } = yield* get(caller, makeRangeRequest({ key }));
    if (kv?.createRevision !== revision) throw errors.electionNotLeader();
    if (isNew) yield* stillAsked();
  } catch (error) {
    if (isGone(error)) yield* withdraw(caller, key, revision, { isCleanUp: true });
    throw error;
  }
}

/** Whether the caller has stopped waiting, or is sent away by a member that stops. */
const isGone = (error: unknown): boolean =>
  error === errors.contextCanceled() ||
  error === errors.contextDeadlineExceeded() ||
  error === errors.stopped();

function* announce(
  caller: Caller,
  { key, revision, lease }: { key: Uint8Array; revision: number; lease: Id64 },
  value: Uint8Array,
): Script<ResponseHeader | undefined> {
  const txn = yield* txnIfCreatedAt(caller, key, revision, { success: [putOp(key, value, lease)] });
  if (!txn.succeeded) throw errors.electionNotLeader();
  return txn.header;
}

function* proclaim(caller: Caller, request: ProclaimRequest): Script<Uint8Array> {
  const elected = request.leader;
  if (elected === undefined) throw errors.leaderFieldMissing();
  const lease = yield* sessionLease(caller, elected.lease);
  const { key, rev: revision } = elected;
  const header = yield* announce(caller, { key, revision, lease }, request.value);
  return encodeProclaimResponse({ header });
}

function* leader(caller: Caller, { name }: LeaderRequest): Script<Uint8Array> {
  const { header, bytes } = yield* get(caller, oldest(prefixOf(name)));
  if (bytes === undefined) throw errors.electionNoLeader();
  return encodeLeaderResponse({ header, kv: bytes });
}

function* resign(caller: Caller, request: ResignRequest): Script<Uint8Array> {
  if (request.leader === undefined) throw errors.leaderFieldMissing();
  const { key, rev } = request.leader;
  const { header } = yield* withdraw(caller, key, rev, { isCleanUp: false });
  return encodeResignResponse({ header });
}

// v3lockpb.Lock (etcdserver/api/v3lock over client/v3/concurrency): sessions queue under `name/` in the
// order in which their keys were created, and whoever's key is the oldest holds the lock.
export const lockMethods = (context: ConcurrencyContext): [string, MethodHandler][] => [
  ["/v3lockpb.Lock/Lock", scripted(context, decodeLockRequest, lock)],
  [
    "/v3lockpb.Lock/Unlock",
    scripted(context, decodeUnlockRequest, function* (caller, { key }): Script<Uint8Array> {
      const header = yield* deleteKey(caller, key);
      return encodeUnlockResponse({ header });
    }),
  ],
];

/** A session's entry in the queue of a lock. */
interface QueueEntry {
  readonly key: Uint8Array;
  /** When its key was created. */
  readonly revision: number;
  /** Whether this call created the key. */
  readonly isNew: boolean;
  /** The header of the answer, if the key was the oldest already. */
  readonly heldSince: ResponseHeader | undefined;
}

function* lock(caller: Caller, { name, lease }: LockRequest): Script<Uint8Array> {
  const prefix = prefixOf(name);
  const entry = yield* queue(caller, prefix, yield* sessionLease(caller, lease));
  const { key } = entry;
  const header =
    entry.heldSince ?? (yield* orWithdraw(caller, entry, waitForLock(caller, prefix, entry)));
  if (entry.isNew) yield* orWithdraw(caller, entry, stillAsked());
  return encodeLockResponse({ header, key });
}

function* queue(caller: Caller, prefix: Uint8Array, lease: Id64): Script<QueueEntry> {
  const key = sessionKey(prefix, lease);
  const owner = getOp(oldest(prefix));
  const entered = yield* txnIfCreatedAt(caller, key, 0, {
    success: [putOp(key, emptyBytes, lease), owner],
    failure: [getOp(makeRangeRequest({ key })), owner],
  });
  const isNew = entered.succeeded;
  const header = entered.header;
  const revision = isNew ? (header?.revision ?? 0) : (foundIn(entered, 0)?.createRevision ?? 0);
  const holder = foundIn(entered, 1);
  const isHeld = holder === undefined || holder.createRevision === revision;
  return { key, revision, isNew, heldSince: isHeld ? header : undefined };
}

/**
 * Waits for all earlier keys, then checks that our key is still there: its lease may have expired
 * meanwhile. Jepsen found that bug in etcd 3.4. etcd now checks that the key exists; we also check that
 * it was not recreated.
 */
function* waitForLock(
  caller: Caller,
  prefix: Uint8Array,
  { key, revision }: QueueEntry,
): Script<ResponseHeader | undefined> {
  yield* waitForOlder(caller, prefix, revision);
  const { header, kv } = yield* get(caller, makeRangeRequest({ key }));
  if (kv?.createRevision !== revision) throw errors.sessionExpired();
  return header;
}

// Election.Observe reports the current leader, then each change of leader or value. A short-lived
// leader may be missed, but the newest is always reported.
function observe(context: ConcurrencyContext): MethodHandler {
  return serverStream(context, (call, bytes) => {
    const { name } = decodeLeaderRequest(ownBytes(bytes));
    const { leaderStreams } = context;
    leaderStreams.add(call);
    runScript(call, follow(callerOf(context, call), prefixOf(name)), (outcome) => {
      leaderStreams.remove(call);
      if ("error" in outcome) fail(context, call, outward(outcome.error));
      // The watch was lost: etcd ends the stream without an error, and clients observe again.
      else call.end({ code: 0, message: "" });
    });
  });
}

interface Seen {
  readonly key: Uint8Array;
  readonly revision: number;
}

function* follow(caller: Caller, prefix: Uint8Array): Script<void> {
  for (;;) {
    const { header, bytes, kv } = yield* get(caller, oldest(prefix));
    const revision = header?.revision ?? 0;
    let seen: Seen | undefined;
    if (kv === undefined || bytes === undefined) {
      seen = yield* firstLeader(caller, prefix, revision);
    } else {
      sendLeader(caller, header, bytes);
      seen = { key: kv.key, revision };
    }
    if (seen === undefined || !(yield* untilDeleted(caller, seen))) return;
  }
}

const sendLeader = (
  { call }: Caller,
  header: ResponseHeader | undefined,
  kv: Uint8Array,
): boolean => call.send(encodeLeaderResponse({ header, kv }));

/** Waits for the first key under the prefix and reports it; undefined when the watch is lost. */
function* firstLeader(caller: Caller, prefix: Uint8Array, from: number): Script<Seen | undefined> {
  let seen: Seen | undefined;
  const range = { key: prefix, rangeEnd: prefixEnd(prefix), startRevision: from };
  yield watching(caller, range, (response) => {
    for (const bytes of response.events) {
      const { type, kv } = decodeEvent(bytes);
      if (type === EventType.DELETE || kv === undefined) continue;
      const { key, modRevision: revision } = decodeKeyValue(kv);
      seen = { key: ownBytes(key), revision };
      // The response may hold later events, but the header must name this one's revision.
      const header = response.header && { ...response.header, revision };
      sendLeader(caller, header, kv);
      return "done";
    }
    return "on";
  });
  return seen;
}

/** Reports every value of a leader until its key is gone; false when the watch is lost. */
function* untilDeleted(caller: Caller, { key, revision }: Seen): Script<boolean> {
  let isDeleted = false;
  yield watching(caller, { key, startRevision: revision + 1 }, (response) => {
    let takesMore = true;
    for (const bytes of response.events) {
      const { type, kv } = decodeEvent(bytes);
      if (type === EventType.DELETE || kv === undefined) {
        isDeleted = true;
        return "done";
      }
      takesMore = sendLeader(caller, response.header, kv);
    }
    return takesMore ? "on" : "full";
  });
  return isDeleted;
}

/** Watches until `take` says done, or the watch is lost. A slow client slows the watch alone. */
function watching(
  caller: Caller,
  range: { key: Uint8Array; rangeEnd?: Uint8Array; startRevision: number },
  take: (response: WatchResponse) => "done" | "on" | "full",
): Step {
  return {
    begin: (done) => {
      let isOver = false;
      const finish = (error?: EtcdError): void => {
        isOver = true;
        caller.call.onDrain = undefined;
        caller.soon(() => {
          watch.cancel();
          done(error === errors.stopped() ? error : emptyBytes);
        });
      };
      const onResponse = (response: WatchResponse): boolean => {
        if (isOver) return true;
        const taken = refusalOf(response) === undefined ? take(response) : "done";
        if (taken === "done") finish();
        return taken !== "full";
      };
      const watch = openWatch(caller, range, onResponse, finish);
      caller.call.onDrain = () => watch.onDrain?.();
      return () => watch.cancel();
    },
  };
}

/** The member and its other services. */
interface ConcurrencyContext extends RpcContext {
  readonly methods: Methods;
  readonly leaderStreams: LeaderStreams;
  readonly openCalls: OpenCalls;
}

const callerOf = ({ methods, member }: ConcurrencyContext, call: ServerCall): Caller => ({
  methods,
  call,
  soon: (fn) => member.clock.soon(fn),
});

/**
 * etcd's in-process client loses the gRPC code of an etcd error, so callers see Unknown with the text.
 * Other errors keep their code, and so does a stop, after which a client should try another member.
 */
const outward = (error: unknown): unknown =>
  error instanceof EtcdError &&
  error !== errors.stopped() &&
  errorByMessage(error.message) !== undefined
    ? new EtcdError(Code.Unknown, error.message)
    : error;

/** Makes a unary method from a script that returns the response. */
const scripted = <Request>(
  context: ConcurrencyContext,
  decode: (bytes: Uint8Array) => Request,
  script: (caller: Caller, request: Request) => Script<Uint8Array>,
): MethodHandler =>
  unary(
    context,
    // The request outlives the frame it came in.
    (bytes) => decode(ownBytes(bytes)),
    (call, request) => {
      context.openCalls.scriptBegan();
      runScript(call, script(callerOf(context, call), request), (outcome) => {
        context.openCalls.scriptEnded();
        if ("error" in outcome) fail(context, call, outward(outcome.error));
        else call.reply(outcome.result);
      });
    },
  );
