import assert from "node:assert/strict";
import { test } from "node:test";
import { Code } from "../../core/errors/index.ts";
import { defaultConnectionOptions, errorCode, Http2Connection } from "../http2/index.ts";
import {
  frame,
  goodRequest,
  settingsAck,
  settingsFrame,
  sharedBy,
  TestClient,
  uint32,
} from "../http2/http2.fixture.ts";
import type { Clock } from "../host/index.ts";
import type { CallHost } from "./call-host.ts";
import { DeadlineWheel } from "./deadline-wheel.ts";
import { KeptRequests } from "./kept-requests.ts";
import type { MethodHandler, ServerCall } from "./method.ts";
import { GrpcCall, sendBufferBytesHigh } from "./server-call.ts";

const windowUpdate = 8;
const initialWindowSize = 4;

/** One open stream call on a connection without a socket, whose client reads when told to. */
class Conversation {
  readonly connection: Http2Connection;
  readonly call: ServerCall;
  drains = 0;

  constructor() {
    let opened: ServerCall | undefined;
    const method: MethodHandler = {
      kind: "stream",
      open: (call) => {
        opened = call;
        return { message: () => {}, halfClose: () => {} };
      },
    };
    const host = hostOf(method);
    const sockets = {
      ...sharedBy(),
      openStream: (...args: [Http2Connection, number, never, boolean]) =>
        new GrpcCall(host, ...args),
      wake: () => {},
    };
    this.connection = new Http2Connection(sockets, defaultConnectionOptions, 0);
    this.connection.owner = {};
    const client = new TestClient();
    this.#receive(client.preface);
    this.#receive(settingsAck);
    this.#receive(client.headers(1, false));
    assert.ok(opened !== undefined);
    this.call = opened;
    this.call.onDrain = () => void this.drains++;
  }

  /** The client takes `bytes` more, and the socket is written. */
  take(bytes: number): void {
    for (const streamId of [0, 1]) this.#receive(frame(windowUpdate, 0, streamId, uint32(bytes)));
    for (let round = 0; round < 1000 && this.connection.sender.hasReady; round++) this.write();
    this.write();
  }

  write(): void {
    this.connection.sender.pump();
    this.connection.sender.output.take();
  }

  #receive(bytes: Uint8Array): void {
    this.connection.receive(bytes, 0, bytes.length, 0);
  }
}

function hostOf(method: MethodHandler): CallHost {
  const clock = { nowMs: () => 0 } as Clock;
  return {
    methods: new Map([["/test.Service/Method", method]]),
    methodCounts: undefined,
    maxReceiveBytes: 1024,
    deadlines: new DeadlineWheel(clock),
    counts: { callsStarted: 0, messageBytesReceived: 0, messageBytesSent: 0 },
    gunzip: undefined,
    intercept: undefined,
    slowCalls: undefined,
    kept: new KeptRequests(),
    nowMs: () => 0,
    onFault: (_call, error) => {
      throw error;
    },
    isShortLived: () => false,
  };
}

test("a call under backpressure gets its drain event, whatever it sends meanwhile", () => {
  const talk = new Conversation();
  assert.equal(talk.call.send(new Uint8Array(sendBufferBytesHigh + 100_000)), false);
  talk.take(50_000);
  const { bufferedBytes } = talk.call;
  assert.ok(bufferedBytes < sendBufferBytesHigh && bufferedBytes * 2 > sendBufferBytesHigh);
  // An acknowledgement, say, while events wait.
  assert.equal(talk.call.send(new Uint8Array(10)), false);
  assert.equal(talk.drains, 0);
  talk.take(sendBufferBytesHigh);
  assert.equal(talk.call.bufferedBytes, 0);
  assert.equal(talk.drains, 1);
  assert.equal(talk.call.send(new Uint8Array(10)), true);
  talk.take(1000);
  assert.equal(talk.drains, 1);
});

test("a message of 2 GiB is refused before its first byte, as in etcd", () => {
  const { call } = new Conversation();
  const statuses: unknown[] = [];
  call.onEnd((status) => statuses.push(status));
  call.sendPart!(new Uint8Array(10), 2 ** 31);
  const message = "trying to send message larger than max (2147483648 vs. 2147483647)";
  assert.deepEqual(
    [statuses, call.bufferedBytes],
    [[{ code: Code.ResourceExhausted, message }], 0],
  );
});

test("a call whose short deadline passes before it is dispatched never starts", () => {
  for (const [timeout, nowMs, isBegun] of [
    ["5m", 4, true],
    ["5m", 5, false],
    ["900n", 0, false],
    ["1S", 10, true],
  ] as const) {
    let begun = 0;
    const host = { ...hostOf({ kind: "unary", handle: () => void begun++ }), nowMs: () => nowMs };
    const after = (): (() => void) => () => {};
    const clock = { nowMs: () => 0, after } as unknown as Clock;
    const sockets = {
      ...sharedBy(),
      openStream: (...args: [Http2Connection, number, never, boolean]) =>
        new GrpcCall({ ...host, deadlines: new DeadlineWheel(clock) }, ...args),
      wake: () => {},
    };
    const connection = new Http2Connection(sockets, defaultConnectionOptions, 0);
    connection.owner = {};
    const client = new TestClient();
    const fields = [...goodRequest, ["grpc-timeout", timeout] as const];
    for (const bytes of [
      client.preface,
      client.headers(1, false, fields),
      client.data(1, new Uint8Array(5), true),
    ]) {
      connection.receive(bytes, 0, bytes.length, 0);
    }
    assert.equal(begun, isBegun ? 1 : 0, `${timeout} after ${nowMs} ms`);
    assert.equal(connection.openStreams, isBegun ? 1 : 0);
  }
});

/** A connection to a unary method that never responds. */
function unaryConnection() {
  const shared = sharedBy();
  const handled: number[] = [];
  const ended: [id: number, code: number][] = [];
  const host = {
    ...hostOf({ kind: "unary", handle: (_call, request) => void handled.push(request.length) }),
    maxReceiveBytes: 1e6,
    deadlines: new DeadlineWheel(shared.clock),
  };
  const openStream = (...args: [Http2Connection, number, never, boolean]): GrpcCall => {
    const call = new GrpcCall(host, ...args);
    call.onEnd(({ code }) => void ended.push([call.id, code]));
    return call;
  };
  const sockets = { ...shared, openStream, wake: () => {} };
  const connection = new Http2Connection(sockets, defaultConnectionOptions, 0);
  connection.owner = {};
  const client = new TestClient();
  const receive = (...parts: Uint8Array[]): void => {
    for (const bytes of parts) connection.receive(bytes, 0, bytes.length, 0);
  };
  receive(client.preface, settingsAck);
  /** Sends a request of this length, or its first 1,000 bytes. */
  const request = (id: number, length: number, fields = goodRequest): void => {
    const body = Buffer.concat([Uint8Array.of(0), uint32(length), Buffer.alloc(length)]);
    receive(client.headers(id, false, fields), client.data(id, body.subarray(0, 1000), false));
  };
  return { ...shared, handled, ended, receive, request };
}

test("a deadline ends a call with a status, although its client does not cancel it", () => {
  const { clock, ended, request } = unaryConnection();
  request(1, 1, [...goodRequest, ["grpc-timeout", "100m"]]);
  clock.advance(99);
  assert.deepEqual(ended, []);
  clock.advance(20);
  assert.deepEqual(ended, [[1, Code.DeadlineExceeded]]);
});

test("beyond twice the budget a long upload is refused, and shorter ones are not", () => {
  const { account, handled, ended, request } = unaryConnection();
  const others = account.open({ progress: undefined, evict: () => {} });
  others.setReceived(account.budgetBytes);
  request(1, 100_000);
  others.setReceived(2 * account.budgetBytes);
  request(3, 100_000);
  request(5, 60_000);
  request(7, 10);
  assert.deepEqual([ended, handled], [[[3, Code.ResourceExhausted]], [10]]);
});

test("while the budget is used up, a request waits only if its client gives no window", () => {
  const { account, clock, handled, receive, request } = unaryConnection();
  const others = account.open({ progress: undefined, evict: () => {} });
  others.setReceived(account.budgetBytes);
  request(1, 1);
  receive(settingsFrame([initialWindowSize, 0]));
  request(3, 3);
  assert.deepEqual(handled, [1]);
  others.close();
  clock.advance(10);
  assert.deepEqual(handled, [1, 3]);
});

test("a deadline resets a call in the middle of a message, and sends a status between messages", (t) => {
  const late = { code: Code.DeadlineExceeded, message: "context deadline exceeded" };
  // A proxy ends its call with the status that it got.
  for (const expire of [
    (call: GrpcCall) => call.onDeadline(),
    (call: GrpcCall) => call.end(late),
  ]) {
    for (const missingBytes of [1, 0]) {
      const call = new Conversation().call as GrpcCall;
      const [reset, trailers] = [t.mock.method(call, "reset"), t.mock.method(call, "sendTrailers")];
      const ends: unknown[] = [];
      call.onEnd((status) => void ends.push(status));
      call.sendPart(new Uint8Array(10), 30);
      call.sendPart(new Uint8Array(20 - missingBytes));
      expire(call);
      const isCancelled = reset.mock.calls.some(
        ({ arguments: [code] }) => code === errorCode.cancel,
      );
      assert.deepEqual(
        [isCancelled, trailers.mock.callCount()],
        missingBytes > 0 ? [true, 0] : [false, 1],
      );
      assert.deepEqual(ends, [late]);
      assert.ok(call.ended);
    }
  }
});
