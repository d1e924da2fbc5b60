import assert from "node:assert/strict";
import { EventEmitter } from "node:events";
import { test } from "node:test";
import { concatBytes } from "../../base/index.ts";
import {
  decodeLeaseCheckpointRequest,
  decodeLeaseInternalResponse,
  decodeLeaseKeepAliveResponse,
  encodeLeaseCheckpointRequest,
  encodeLeaseGrantRequest,
  encodeLeaseInternalRequest,
  encodeLeaseKeepAliveRequest,
  makeLeaseGrantRequest,
  makeLeaseInternalRequest,
  makeLeaseKeepAliveRequest,
  makeLeaseTimeToLiveRequest,
} from "../../core/proto/index.ts";
import type { IncomingMessage, ServerResponse } from "../../io/http/index.ts";
import {
  leadingServer,
  type TestServer,
  testMemberId,
  testServer,
} from "../member/member.fixture.ts";
import { peerHttp } from "./index.ts";

interface Answer {
  status: number;
  body: string | Uint8Array | undefined;
  readonly headers: Map<string, string>;
}

const post = (test: TestServer, url: string, ...pieces: Uint8Array[]): Answer =>
  ask(test, "POST", url, pieces);

function ask(test: TestServer, method: string, url: string, pieces: Uint8Array[] = []): Answer {
  const answer: Answer = { status: 200, body: undefined, headers: new Map() };
  const response = {
    destroyed: false,
    once: () => {},
    set statusCode(status: number) {
      answer.status = status;
    },
    setHeader: (name: string, value: string) => answer.headers.set(name.toLowerCase(), value),
    end: (body: string | Uint8Array) => {
      assert.equal(answer.body, undefined, "a request is answered once");
      answer.body = body;
    },
  };
  const request = Object.assign(new EventEmitter(), { url, method, headers: {} });
  peerHttp(test.server)(
    request as unknown as IncomingMessage,
    response as unknown as ServerResponse,
  );
  for (const piece of pieces) request.emit("data", piece);
  request.emit("end");
  request.emit("close");
  test.clock.settle();
  return answer;
}

const bytesOf = ({ body }: Answer): Uint8Array => body as Uint8Array;
const keepAlive = (ID: bigint): Uint8Array =>
  encodeLeaseKeepAliveRequest(makeLeaseKeepAliveRequest({ ID }));
const timeToLive = (ID: bigint): Uint8Array =>
  encodeLeaseInternalRequest(
    makeLeaseInternalRequest({
      leaseTimeToLiveRequest: makeLeaseTimeToLiveRequest({ ID, keys: true }),
    }),
  );

function withLease(): TestServer {
  const test = leadingServer();
  const grant = encodeLeaseGrantRequest(makeLeaseGrantRequest({ ID: 7n, TTL: 60 }));
  test.server.loop.propose("upkeep", "leaseGrant", grant, () => {});
  test.clock.settle();
  return test;
}

const leaderless = (): TestServer => testServer({}, { peerIds: [testMemberId, 2n, 3n] });

test("the primary lessor renews for another member, and says when there is no such lease", () => {
  const test = withLease();
  const whole = keepAlive(7n);
  const answer = post(test, "/leases", whole.subarray(0, 1), whole.subarray(1));
  assert.equal(answer.headers.get("content-type"), "application/protobuf");
  const { ID, TTL } = decodeLeaseKeepAliveResponse(bytesOf(answer));
  assert.deepEqual([ID, TTL], [7n, 60]);
  const { status, body } = post(test, "/leases", keepAlive(8n));
  assert.deepEqual([status, body], [404, "lease not found\n"]);
});

test("a batch renews the unexpired leases, and only at the primary lessor", () => {
  const test = withLease();
  const batch = encodeLeaseCheckpointRequest({
    checkpoints: [7n, 8n].map((ID) => ({ ID, remainingTTL: 0 })),
  });
  const ttls = (): number[] => {
    const answer = decodeLeaseCheckpointRequest(bytesOf(post(test, "/leases/batch", batch)));
    return answer.checkpoints.map(({ remainingTTL }) => remainingTTL);
  };
  test.clock.advance(10_000);
  assert.deepEqual(ttls(), [60, 0]);
  assert.equal(test.server.lessor.view(7n, test.clock.nowMs())?.remainingSeconds, 60);
  test.server.lessor.demote();
  assert.equal(post(test, "/leases/batch", batch).status, 400);
});

test("the primary lessor tells how long a lease has to live", () => {
  const test = withLease();
  test.clock.advance(10_000);
  const answer = post(test, "/leases/internal", timeToLive(7n));
  const timeToLiveAnswer = decodeLeaseInternalResponse(bytesOf(answer)).leaseTimeToLiveResponse;
  assert.deepEqual(
    [timeToLiveAnswer?.ID, timeToLiveAnswer?.TTL, timeToLiveAnswer?.grantedTTL],
    [7n, 50, 60],
  );
  const { status, body } = post(test, "/leases/internal", timeToLive(8n));
  assert.deepEqual([status, body], [404, "lease not found\n"]);
});

test("a member that is not the primary lessor neither renews nor reports a TTL", () => {
  const test = withLease();
  test.server.lessor.demote();
  const renewed = post(test, "/leases", keepAlive(7n));
  assert.deepEqual([renewed.status, renewed.body], [400, "not a primary lessor\n"]);
  const timeToLiveAnswer = post(test, "/leases/internal", timeToLive(7n));
  assert.deepEqual(
    [timeToLiveAnswer.status, timeToLiveAnswer.body],
    [500, "not a primary lessor\n"],
  );
});

test("lease requests that are malformed, too large or not POSTs are rejected", () => {
  const test = withLease();
  for (const path of ["/leases", "/leases/internal", "/leases/batch"]) {
    const broken = post(test, path, Uint8Array.of(0x0a, 0x7f));
    assert.deepEqual([broken.status, broken.body], [400, "error unmarshalling request\n"]);
    const large = post(test, path, concatBytes([new Uint8Array(65_537)]));
    assert.deepEqual([large.status, large.body], [413, "request body too large\n"]);
    const got = ask(test, "GET", path);
    assert.deepEqual([got.status, got.body], [405, "Method Not Allowed\n"]);
  }
  assert.equal(post(test, "/leases/internal").status, 400);
});

test("the downgrade status is answered after a linearizable read", () => {
  const answer = ask(leadingServer(), "GET", "/downgrade/enabled");
  assert.equal(answer.body, "false");
  assert.equal(answer.headers.get("x-etcd-cluster-id"), "cdf81818e32a0f2a");
  assert.equal(ask(leaderless(), "GET", "/downgrade/enabled").body, undefined);
});

test("a downgrade query whose read fails times out like any request", () => {
  const test = leaderless();
  test.server.loop.readIndex(() => {});
  test.clock.advance(3000);
  const { requestTimeoutMs } = test.server.loop.settings;
  const answer = ask(test, "GET", "/downgrade/enabled");
  test.clock.advance(requestTimeoutMs);
  const words = "failed linearized read: context deadline exceeded\n";
  assert.deepEqual([answer.status, answer.body], [500, words]);
  test.clock.advance(requestTimeoutMs);
});

test("a refused promotion has membership's message", () => {
  const test = leadingServer();
  const missing = post(test, "/members/promote/42");
  assert.deepEqual([missing.status, missing.body], [404, "membership: ID not found\n"]);
  for (const id of ["", "x", "-1", "18446744073709551616"]) {
    const { status, body } = post(test, `/members/promote/${id}`);
    assert.deepEqual([status, body], [404, `member ${id} not found in cluster\n`]);
  }
  const voter = post(test, `/members/promote/${testMemberId}`);
  const words = "membership: can only promote a learner member\n";
  assert.deepEqual([voter.status, voter.body], [412, words]);
  const got = ask(test, "GET", "/members/promote/42");
  assert.deepEqual([got.status, got.headers.get("allow")], [405, "POST"]);
  assert.equal(ask(test, "GET", "/members/1").status, 404);
});
