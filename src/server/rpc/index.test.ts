import assert from "node:assert/strict";
import { test } from "node:test";
import { crc32c, encodeUtf8, InvariantError, ownBytes } from "../../base/index.ts";
import { Code, errors } from "../../core/errors/index.ts";
import {
  AlarmType,
  decodeHashKVResponse,
  decodeHealthCheckResponse,
  decodeHealthListResponse,
  decodeMemberListResponse,
  decodePutResponse,
  decodeRangeResponse,
  decodeStatusResponse,
  encodeCompactionRequest,
  encodeHealthCheckRequest,
  encodePutRequest,
  encodeRangeRequest,
  encodeTxnRequest,
  makeHealthCheckRequest,
  makePutRequest,
  makeRangeRequest,
  makeRequestOp,
  makeTxnRequest,
  ServingStatus,
} from "../../core/proto/index.ts";
import type { MethodHandler, RequestSink, ServerCall } from "../../io/grpc/index.ts";
import { leadingServer, testMemberId, testServer } from "../member/member.fixture.ts";
import type { Services } from "./index.ts";
import { testServices } from "./services.fixture.ts";
import { FakeCallEnd, invoke } from "./call.fixture.ts";

class OneCall extends FakeCallEnd {
  readonly path: string;
  readonly peer = { address: "client:1", commonName: undefined };
  readonly metadata = { get: (): string | undefined => undefined };
  readonly messages: Uint8Array[] = [];
  onDrain: (() => void) | undefined;
  sink: RequestSink | undefined;

  constructor(path: string) {
    super();
    this.path = path;
  }
  reply(message: Uint8Array): void {
    if (this.ended) return;
    this.messages.push(ownBytes(message));
    this.end({ code: 0, message: "" });
  }
  send(message: Uint8Array): boolean {
    this.messages.push(ownBytes(message));
    return true;
  }
  pause(): void {}
  resume(): void {}
}

const noBytes = new Uint8Array(0);
const ok = { code: Code.OK, message: "" };

function call({ methods }: Services, path: string, request: Uint8Array = noBytes): OneCall {
  const one = new OneCall(path);
  const handler = methods.get(path) as MethodHandler;
  one.sink = invoke(handler, one, request);
  return one;
}

const put = encodePutRequest(
  makePutRequest({ key: encodeUtf8("a"), value: encodeUtf8("b"), prevKv: true }),
);

test("a malformed request gives Internal with grpc-go's message, for unary calls and streams", () => {
  const test = leadingServer();
  const all = testServices(test);
  const broken = Uint8Array.of(0x0a, 0x7f);
  for (const path of [
    "/etcdserverpb.KV/Put",
    "/etcdserverpb.KV/Txn",
    "/etcdserverpb.KV/RangeStream",
    "/etcdserverpb.Lease/LeaseKeepAlive",
    "/etcdserverpb.Maintenance/Status",
    "/etcdserverpb.Maintenance/Snapshot",
    "/grpc.health.v1.Health/Watch",
  ]) {
    const { status, messages } = call(all, path, broken);
    assert.equal(status?.code, Code.Internal, path);
    const isStream = all.methods.get(path)!.kind === "stream";
    const what = isStream
      ? "failed to unmarshal the received message"
      : "error unmarshalling request";
    assert.ok(status.message.startsWith(`grpc: ${what}: proto:`), `${path}: ${status.message}`);
    assert.deepEqual(messages, []);
  }
});

test("a put responds when it is applied, with the revision and term of that moment", () => {
  const test = leadingServer();
  const one = call(testServices(test), "/etcdserverpb.KV/Put", put);
  assert.equal(one.ended, false);
  test.clock.settle();
  assert.deepEqual(one.status, ok);
  const { header } = decodePutResponse(one.messages[0]!);
  assert.deepEqual(
    [header?.revision, header?.memberId, header?.raftTerm],
    [2, testMemberId, test.server.loop.term],
  );
});

test("a physical compaction responds after the database has committed it", () => {
  const test = leadingServer();
  const all = testServices(test);
  for (let count = 0; count < 2; count++) call(all, "/etcdserverpb.KV/Put", put);
  test.clock.settle();
  const one = call(
    all,
    "/etcdserverpb.KV/Compact",
    encodeCompactionRequest({ revision: 3, physical: true }),
  );
  const { backend } = test.server;
  const commit = backend.durable.commit.bind(backend.durable);
  const steps: string[] = [];
  backend.durable.commit = (done) => commit((error) => (steps.push("committed"), done(error)));
  one.onEnd(() => steps.push("answered"));
  test.clock.advance(1000);
  assert.deepEqual([steps.slice(-2), one.status], [["committed", "answered"], ok]);
});

test("a call that is ended after its proposal gets no response, but its entry is still applied", () => {
  const test = leadingServer();
  const one = call(testServices(test), "/etcdserverpb.KV/Put", put);
  one.end({ code: Code.Canceled, message: "gone" });
  test.clock.settle();
  assert.deepEqual(one.messages, []);
  assert.equal(test.server.store.currentRevision, 2);
});

test("an unexpected error is logged, and returned as Unknown with its text", () => {
  const test = leadingServer();
  const all = testServices(test);
  Object.defineProperty(test.server.writes, "put", {
    value: () => {
      throw new Error("surprise");
    },
  });
  const { status } = call(all, "/etcdserverpb.KV/Put", put);
  assert.deepEqual(status, { code: Code.Unknown, message: "surprise" });
  assert.equal(test.lines.at(-1)?.level, "error");
});

test("an invalid request is never proposed", () => {
  const test = leadingServer();
  const before = test.server.loop.committedIndex;
  const { status } = call(testServices(test), "/etcdserverpb.KV/Put");
  test.clock.settle();
  assert.deepEqual(status, {
    code: Code.InvalidArgument,
    message: "etcdserver: key is not provided",
  });
  assert.equal(test.server.loop.committedIndex, before);
});

test("a range end that is sent but empty means one key, as permission checks assume", () => {
  const test = leadingServer();
  const all = testServices(test);
  const answerTo = (method: string, request: Uint8Array): Uint8Array => {
    const one = call(all, `/etcdserverpb.KV/${method}`, request);
    test.clock.settle();
    return one.messages[0]!;
  };
  for (const key of ["a", "b", "c"])
    answerTo("Put", encodePutRequest(makePutRequest({ key: encodeUtf8(key) })));
  // Encoders leave an empty field out, so these requests are written by hand.
  const oneKey = (key: string): Uint8Array => Uint8Array.of(0x0a, 1, ...encodeUtf8(key), 0x12, 0);
  assert.equal(decodeRangeResponse(answerTo("Range", oneKey("a"))).count, 1);
  answerTo("DeleteRange", oneKey("a"));
  answerTo("Txn", Uint8Array.of(0x12, 7, 0x1a, 5, ...oneKey("b")));
  const everything = makeRangeRequest({ key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) });
  assert.equal(decodeRangeResponse(answerTo("Range", encodeRangeRequest(everything))).count, 1);
});

test("a put that would exceed the quota is rejected and raises NOSPACE", () => {
  const test = leadingServer({ quotaBackendBytes: 1 });
  const one = call(testServices(test), "/etcdserverpb.KV/Put", put);
  test.clock.settle();
  const full = "etcdserver: mvcc: database space exceeded";
  assert.deepEqual(one.status, { code: Code.ResourceExhausted, message: full });
  assert.equal(test.server.alarms.isRaised(AlarmType.NOSPACE), true);
  assert.equal(test.server.store.currentRevision, 1);
});

test("a put in a nested transaction counts against the quota", () => {
  const test = leadingServer({ quotaBackendBytes: 1 });
  const value = makePutRequest({ key: encodeUtf8("a") });
  const inner = makeTxnRequest({
    success: [makeRequestOp({ request: { case: "requestPut", value } })],
  });
  const success = [makeRequestOp({ request: { case: "requestTxn", value: inner } })];
  const one = call(
    testServices(test),
    "/etcdserverpb.KV/Txn",
    encodeTxnRequest(makeTxnRequest({ success })),
  );
  test.clock.settle();
  assert.equal(one.status?.message, errors.noSpace().message);
  assert.equal(test.server.store.currentRevision, 1);
});

test("a put that is over the quota only when applied is stored, and fails after NOSPACE is raised", () => {
  const test = leadingServer({ quotaBackendBytes: 1 });
  const seen: unknown[] = [];
  test.server.loop.propose("upkeep", "put", put, (outcome) =>
    seen.push(outcome, test.server.alarms.isRaised(AlarmType.NOSPACE)),
  );
  test.clock.settle();
  assert.deepEqual(seen, [errors.noSpace(), true]);
  assert.equal(test.server.store.currentRevision, 2);
});

// Health ---------------------------------------------------------------------------------------------

const healthOf = (service: string): Uint8Array =>
  encodeHealthCheckRequest(makeHealthCheckRequest({ service }));
const statusOf = (bytes: Uint8Array | undefined): number =>
  decodeHealthCheckResponse(bytes!).status;

test("the empty service name reports the server's health, and any other name is unknown", () => {
  const all = testServices(leadingServer());
  const one = call(all, "/grpc.health.v1.Health/Check", healthOf(""));
  assert.equal(statusOf(one.messages[0]), ServingStatus.SERVING);
  const { status } = call(all, "/grpc.health.v1.Health/Check", healthOf("etcdserverpb.KV"));
  assert.deepEqual(status, { code: Code.NotFound, message: "unknown service" });
});

test("a health watch gets every change once, and stays open for an unknown service", () => {
  const all = testServices(leadingServer());
  const watching = call(all, "/grpc.health.v1.Health/Watch", healthOf(""));
  const unknown = call(all, "/grpc.health.v1.Health/Watch", healthOf("x"));
  for (const serves of [true, false, false, true]) all.health.setServing(serves);
  const { SERVING, NOT_SERVING, SERVICE_UNKNOWN } = ServingStatus;
  assert.deepEqual(watching.messages.map(statusOf), [SERVING, NOT_SERVING, SERVING]);
  assert.deepEqual(unknown.messages.map(statusOf), [SERVICE_UNKNOWN]);
  assert.equal(unknown.ended, false);
  watching.cancel("reset");
  all.health.setServing(false);
  assert.equal(watching.messages.length, 3);
});

test("the health list has only the overall service", () => {
  const all = testServices(leadingServer());
  all.health.setServing(false);
  const { messages } = call(all, "/grpc.health.v1.Health/List");
  // map entry 1: key "", value { status: NOT_SERVING }
  assert.deepEqual([...messages[0]!], [0x0a, 6, 0x0a, 0, 0x12, 2, 0x08, 2]);
  assert.ok(decodeHealthListResponse(messages[0]!));
});

// Maintenance ----------------------------------------------------------------------------------------

test("Status reports the leader, the log's indexes, the database size and errors", () => {
  const test = leadingServer({ quotaBackendBytes: 2 ** 31 });
  const { server } = test;
  server.alarms.raise(AlarmType.NOSPACE, 7n);
  const { messages } = call(testServices(test), "/etcdserverpb.Maintenance/Status");
  const status = decodeStatusResponse(messages[0]!);
  assert.equal(status.version, "3.7.0");
  assert.equal(status.storageVersion, "3.7.0");
  assert.equal(status.leader, testMemberId);
  assert.equal(status.raftIndex, server.loop.committedIndex);
  assert.equal(status.raftAppliedIndex, server.loop.appliedIndex);
  assert.equal(status.raftTerm, server.loop.term);
  assert.equal(status.dbSize, 20_480);
  assert.equal(status.dbSizeInUse, 12_288);
  assert.equal(status.dbSizeQuota, 2 ** 31);
  assert.equal(status.isLearner, false);
  assert.deepEqual(status.errors, ["memberID:7 alarm:NOSPACE"]);
  assert.equal(status.header?.revision, 1);
  assert.equal(status.downgradeInfo?.enabled, false);
});

test("Status reports an error when there is no leader", () => {
  const test = testServer({}, { peerIds: [testMemberId, 2n, 3n] });
  const { messages } = call(testServices(test), "/etcdserverpb.Maintenance/Status");
  const { leader, errors } = decodeStatusResponse(messages[0]!);
  assert.equal(leader, 0n);
  assert.deepEqual(errors, ["etcdserver: no leader"]);
});

test("without a leader, only serializable reads are served, including those in transactions", () => {
  const test = testServer({}, { peerIds: [testMemberId, 2n, 3n] });
  const all = testServices(test);
  for (const serializable of [true, false]) {
    const value = makeRangeRequest({ key: encodeUtf8("a"), serializable });
    const success = [makeRequestOp({ request: { case: "requestRange", value } })];
    const calls = [
      call(all, "/etcdserverpb.KV/Range", encodeRangeRequest(value)),
      call(all, "/etcdserverpb.KV/Txn", encodeTxnRequest(makeTxnRequest({ success }))),
    ];
    test.clock.settle();
    for (const { status } of calls) assert.deepEqual(status, serializable ? ok : undefined);
  }
});

test("an empty store hashes to the checksum of its bucket's name, at revision 1", () => {
  const test = leadingServer();
  const one = call(testServices(test), "/etcdserverpb.Maintenance/HashKV");
  test.clock.settle();
  const { hash, hashRevision, compactRevision } = decodeHashKVResponse(one.messages[0]!);
  assert.deepEqual([hash, hashRevision, compactRevision], [crc32c(0, encodeUtf8("key")), 1, -1]);
});

test("MemberList names every member and carries no revision", () => {
  const test = leadingServer();
  const { messages } = call(testServices(test), "/etcdserverpb.Cluster/MemberList");
  const { members, header } = decodeMemberListResponse(messages[0]!);
  assert.equal(header?.revision, 0);
  assert.deepEqual(
    members.map(({ ID, name, peerURLs }) => [ID, name, peerURLs]),
    [[testMemberId, "default", ["http://localhost:2380"]]],
  );
});

test("a waiting linearizable read fails when the member stops", () => {
  const test = leadingServer();
  const all = testServices(test);
  const one = call(all, "/etcdserverpb.KV/Range", Uint8Array.of(0x0a, 1, 0x61));
  test.server.loop.stop();
  assert.deepEqual(one.status, {
    code: Code.Unavailable,
    message: "etcdserver: server stopped",
  });
});

test("a large response is sent in parts, as the client reads them", () => {
  const test = leadingServer();
  const tx = test.server.store.write();
  const value = new Uint8Array(6000);
  for (let at = 0; at < 600; at++) tx.put(encodeUtf8(`k${1000 + at}`), value, 0n);
  tx.end();
  const parts: number[] = [];
  let total = 0;
  let reads = false;
  const one = new OneCall("/etcdserverpb.KV/Range");
  const asCall = Object.assign(one, {
    room: 65_536,
    sendPart: (part: Uint8Array, length?: number) => {
      assert.equal(length === undefined, parts.length > 0, "the length comes with the first part");
      total = length ?? total;
      parts.push(part.length);
      return reads;
    },
  });
  const request = encodeRangeRequest(
    makeRangeRequest({ key: encodeUtf8("k"), rangeEnd: encodeUtf8("l") }),
  );
  const handler = testServices(test).methods.get("/etcdserverpb.KV/Range") as MethodHandler;
  assert.ok(handler.kind === "unary");
  invoke(handler, asCall, request);
  test.clock.settle();
  assert.equal(parts.length, 1, "the client reads nothing yet");
  assert.equal(one.ended, false);
  reads = true;
  one.onDrain?.();
  test.clock.settle();
  assert.deepEqual(one.status, ok);
  assert.ok(total > 3_600_000);
  assert.equal(
    parts.reduce((sum, length) => sum + length, 0),
    total,
  );
});

test("keepalive streams that require a leader end when there is none; others stay", () => {
  const all = testServices(leadingServer());
  const handler = all.methods.get("/etcdserverpb.Lease/LeaseKeepAlive") as MethodHandler;
  assert.ok(handler.kind === "stream");
  const opened = ["true", undefined, "true"].map((hasleader) => {
    const one = new OneCall("/etcdserverpb.Lease/LeaseKeepAlive");
    const metadata = { get: (name: string) => (name === "hasleader" ? hasleader : undefined) };
    handler.open(Object.assign(one, { metadata }) as unknown as ServerCall);
    return one;
  });
  opened[2]!.cancel("reset");
  all.endStreamsRequiringLeader();
  assert.deepEqual(
    opened.map(({ status }) => status?.message),
    ["etcdserver: no leader", undefined, undefined],
  );
});

test("a failed assertion in a handler is rethrown, so that it stops the member", () => {
  const test = leadingServer();
  test.server.store.ranges.write = () => {
    throw new InvariantError("the store contradicts itself");
  };
  const get = encodeRangeRequest(makeRangeRequest({ key: encodeUtf8("a"), serializable: true }));
  assert.throws(() => call(testServices(test), "/etcdserverpb.KV/Range", get), InvariantError);
});

test("a write that has to wait keeps its own copy of the request", () => {
  const test = leadingServer();
  const all = testServices(test);
  const permit = all.scheduler.writes.tryAcquire({}, 2 ** 30)!;
  const waiting = call(all, "/etcdserverpb.KV/Put", put);
  permit.release();
  test.clock.settle();
  const { store } = test.server;
  assert.deepEqual(waiting.status, ok);
  assert.notEqual(store.recordAt(encodeUtf8("a"), store.currentRevision), undefined);
});
