import assert from "node:assert/strict";
import { test } from "node:test";
import { createHash } from "node:crypto";
import { testBackendHost, testServer } from "../../member/member.fixture.ts";
import { ownBytes } from "../../../base/index.ts";
import { Code } from "../../../core/errors/index.ts";
import {
  decodeHealthCheckResponse,
  encodeHealthCheckRequest,
  makeHealthCheckRequest,
  ServingStatus,
} from "../../../core/proto/index.ts";
import type { MethodHandler } from "../../../io/grpc/index.ts";
import type { BackendDone, DurableBackend } from "../../member/index.ts";
import { services } from "../index.ts";
import { FakeCallEnd, invoke } from "../call.fixture.ts";

/** A call that records what it is sent. */
class KeptCall extends FakeCallEnd {
  readonly messages: Uint8Array[] = [];
  readonly replies: Uint8Array[] = [];
  send(message: Uint8Array): boolean {
    this.messages.push(ownBytes(message));
    return true;
  }
  reply(message: Uint8Array): void {
    this.replies.push(ownBytes(message));
  }
}

/** Creates a member whose defragmentations the test completes by hand. */
function defragmenting(stopsOnDefrag: boolean) {
  const begun: BackendDone[] = [];
  const durable: DurableBackend = {
    isBacklogged: false,
    mayPause: false,
    leaves: { leafOf: () => undefined, freeBytesFor: () => 0 },
    isDefragmenting: false,
    maybeCommit: () => false,
    commit: (done) => done(undefined),
    commitThrottling: (done) => done(undefined),
    snapshot: (done) => done(new Error("none")),
    isNearBacklog: false,
    openReaders: 0,
    openSnapshots: 0,
    chargedBytes: 0,
    measuredInUseBytes: 0,
    trimCaches: () => {},
    close: () => {},
    defragment: (done) => void begun.push(done),
    stop: (done) => done(undefined),
  };
  const { server, clock } = testServer({}, { backend: { ...testBackendHost(), durable } });
  const sha256 = () => createHash("sha256");
  const options = { maxTxnOps: 128, maxRequestBytes: 4096, sha256, stopsOnDefrag };
  const { methods } = services(server, options);
  const call = (path: string, request: Uint8Array): KeptCall => {
    const kept = new KeptCall();
    const handler = methods.get(path) as MethodHandler;
    invoke(handler, kept, request);
    return kept;
  };
  const watching = call(
    "/grpc.health.v1.Health/Watch",
    encodeHealthCheckRequest(makeHealthCheckRequest({ service: "" })),
  );
  const defragment = (): KeptCall =>
    call("/etcdserverpb.Maintenance/Defragment", new Uint8Array(0));
  const heard = (): number[] =>
    watching.messages.map((bytes) => decodeHealthCheckResponse(bytes).status);
  return { server, durable, begun, clock, defragment, heard };
}

const { SERVING, NOT_SERVING } = ServingStatus;

test("with StopGRPCServiceOnDefrag, health watchers get time to leave before a defragmentation", () => {
  for (const failure of [undefined, new Error("no room")]) {
    const { begun, clock, defragment, heard } = defragmenting(true);
    const call = defragment();
    assert.deepEqual(heard(), [SERVING, NOT_SERVING]);
    assert.equal(begun.length, 0);
    clock.advance(100);
    assert.equal(begun.length, 1);
    assert.deepEqual(heard(), [SERVING, NOT_SERVING]);
    begun[0]!(failure);
    assert.deepEqual(heard(), [SERVING, NOT_SERVING, SERVING]);
    assert.equal(call.status?.message, failure?.message);
    assert.equal(call.replies.length, failure === undefined ? 1 : 0);
  }
});

test("without that gate, a defragmentation begins at once and health stays SERVING", () => {
  const { begun, defragment, heard } = defragmenting(false);
  const call = defragment();
  begun[0]!(undefined);
  assert.equal(call.replies.length, 1);
  assert.deepEqual(heard(), [SERVING]);
});

test("a defragmentation fails as unavailable if a snapshot has replaced its database", () => {
  const { server, begun, defragment } = defragmenting(false);
  const call = defragment();
  server.restoreFrom(testBackendHost());
  begun[0]!(new Error("the backend is closed"));
  assert.equal(call.status?.code, Code.Unavailable);
  assert.match(call.status.message, /a snapshot replaced the database/);
});

test("a defragmentation waits for the accepted compactions, however long they take", () => {
  const { server, begun, clock, defragment } = defragmenting(false);
  const release = server.store.delayCompactions();
  server.store.compact(1);
  defragment();
  clock.advance(20_000);
  assert.equal(begun.length, 0);
  release();
  clock.advance(1000);
  assert.equal(begun.length, 1);
});

test("health returns to SERVING when a snapshot pauses a defragmentation", () => {
  const { durable, clock, defragment, heard } = defragmenting(true);
  defragment();
  clock.advance(5000);
  assert.deepEqual(heard(), [SERVING, NOT_SERVING]);
  Object.assign(durable, { openSnapshots: 1 });
  clock.advance(1000);
  assert.deepEqual(heard(), [SERVING, NOT_SERVING, SERVING]);
});
