// The frames that gRPC libraries send at full load. Unless a test moves the time, no token bucket refills.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { ConnectionOptions } from "./connection.ts";
import { errorCode } from "./error-code.ts";
import { FieldList } from "./field-list.ts";
import { unconfirmedResetsMax } from "./flood-guard.ts";
import { frameFlag, frameType, setting } from "./frame.ts";
import {
  frame,
  goodRequest,
  settingsAck,
  settingsFrame,
  TestClient,
  TestConnection,
  uint32,
} from "./http2.fixture.ts";

const head = new FieldList([[":status", "200"]]);
const trailers = new FieldList([["grpc-status", "0"]]);
const none = new Uint8Array(0);
const message = new Uint8Array(5);
const ping = frame(frameType.ping, 0, 0, new Uint8Array(8));
const reset = (id: number): Buffer => frame(frameType.rstStream, 0, id, uint32(8));
const windowUpdate = (id: number): Buffer => frame(frameType.windowUpdate, 0, id, uint32(5));
const ids = (count: number): number[] => Array.from({ length: count }, (_, at) => 2 * at + 1);

function connect(options?: Partial<ConnectionOptions>): [TestConnection, TestClient] {
  const [peer, client] = [new TestConnection(options), new TestClient()];
  const wide = frame(frameType.windowUpdate, 0, 0, uint32(1 << 30));
  peer.receive(client.preface, settingsAck, settingsFrame([setting.initialWindowSize, 1e6]), wide);
  peer.written();
  return [peer, client];
}

function acknowledge(peer: TestConnection): void {
  for (const { type, flags, payload } of peer.written()) {
    if (flags & frameFlag.ack) continue;
    if (type === frameType.ping) peer.receive(frame(type, frameFlag.ack, 0, payload));
    if (type === frameType.settings) peer.receive(settingsAck);
  }
}

for (const port of ["a TLS port", "a plain port"]) {
  test(`a client may ping and widen its windows after each answer on ${port}`, () => {
    const [peer, client] = connect();
    if (port === "a TLS port") peer.connection.disablePingPolicy();
    for (const id of ids(5000)) {
      peer.receive(client.headers(id, true), windowUpdate(id));
      peer.streams.at(-1)!.respond(head, none, message, trailers);
      peer.receive(ping, windowUpdate(id), windowUpdate(0));
      peer.written();
    }
    assert.equal(peer.connection.failure, undefined);
  });
}

test("a client may cancel any number of calls while it acknowledges pings", () => {
  const [peer, client] = connect();
  for (const id of ids(unconfirmedResetsMax + 10_000)) {
    peer.receive(client.headers(id, true), reset(id));
    if (id % 10_000 === 1) acknowledge(peer);
  }
  assert.equal(peer.connection.failure, undefined);
});

test("a client may open thousands of streams before it has read their limit", () => {
  const [peer, client] = connect({ maxConcurrentStreams: 10 });
  for (const id of ids(5000)) peer.receive(client.headers(id, false));
  for (const id of ids(5000)) peer.receive(client.data(id, message, true));
  assert.equal(peer.connection.failure, undefined);
});

test("thousands of responses may overtake the END_STREAM of their requests", () => {
  const [peer, client] = connect();
  for (const id of ids(5000)) {
    peer.receive(client.headers(id, false), client.data(id, message, false));
    peer.streams.at(-1)!.respond(head, none, message, trailers);
    peer.written();
  }
  for (const id of ids(5000)) peer.receive(client.data(id, none, true));
  assert.deepEqual([peer.connection.failure, peer.written()], [undefined, []]);
});

test("a client may reset each frame of a stream that it has cancelled", () => {
  const [peer, client] = connect();
  peer.receive(client.headers(1, false));
  peer.streams[0]!.sendHead(head, false);
  for (let sent = 0; sent < 5000; sent++) peer.streams[0]!.sendBody(none, message, false);
  for (let sent = 0; sent < 5000; sent++) peer.receive(reset(1));
  assert.equal(peer.connection.failure, undefined);
});

test("twenty thousand streams may each widen their window after one event", () => {
  const [peer, client] = connect();
  for (const id of ids(20_000)) peer.receive(client.headers(id, false));
  for (const stream of peer.streams) stream.sendBody(none, message, false);
  for (const id of ids(20_000)) peer.receive(windowUpdate(id));
  assert.equal(peer.connection.failure, undefined);
});

test("acknowledgements of our SETTINGS do not count as a flood", () => {
  const [peer, client] = connect();
  peer.receive(client.headers(1, false));
  const { windows } = peer.connection;
  for (let round = 0; round < 2000; round++) {
    windows.retain(peer.streams[0]!, peer.account.budgetBytes);
    // Each tick finds SETTINGS outstanding.
    if (round >= 1900) peer.connection.tick((peer.nowMs += 1000));
    acknowledge(peer);
    windows.retain(peer.streams[0]!, 0);
    acknowledge(peer);
  }
  assert.equal(peer.connection.failure, undefined);
});

test("a client may give window back for each kibibyte that its program reads", () => {
  const [peer, client] = connect();
  const update = (id: number): Buffer => frame(frameType.windowUpdate, 0, id, uint32(1024));
  const readPiece = Buffer.concat(Array.from({ length: 16 }, () => [update(0), update(1)]).flat());
  peer.receive(client.headers(1, true));
  for (let piece = 0; piece < 300; piece++) {
    peer.streams[0]!.sendBody(none, new Uint8Array(16 * 1024), false);
    peer.written();
    peer.receive(readPiece);
  }
  assert.equal(peer.connection.failure?.message, undefined);
  for (let piece = 0; piece < 100; piece++) peer.receive(readPiece);
  assert.equal(peer.connection.failure?.message, "too many control frames", "without data");
});

test("a client may cancel calls whose headers it never sent, and keeps its other calls", () => {
  const [peer, client] = connect();
  peer.receive(client.headers(1, false), windowUpdate(3));
  for (const id of ids(5000).slice(1)) peer.receive(reset(id));
  peer.receive(client.headers(10_001, true));
  assert.equal(peer.connection.failure?.message, undefined);
  assert.equal(peer.connection.openStreams, 2);
  for (let sent = 0; sent < unconfirmedResetsMax; sent++) peer.receive(reset(10_003));
  assert.equal(peer.connection.failure?.message, "too many resets", "without an answered ping");
});

// grpc-go widens its windows by the bytes that arrive between its ping and the acknowledgement.
test("a delayed ping ack is sent before further data, as soon as window arrives", () => {
  const [peer, client] = [new TestConnection(), new TestClient()];
  const update = (id: number): Buffer => frame(frameType.windowUpdate, 0, id, uint32(16_384));
  peer.receive(client.preface, settingsAck, client.headers(1, true));
  peer.streams[0]!.sendBody(none, new Uint8Array(1e6), false);
  peer.written();
  for (const frames of [
    [update(0), ping, update(1)],
    [update(1), ping, update(0)],
  ]) {
    peer.receive(frames[0]!, frames[1]!);
    const { wakes } = peer;
    peer.receive(frames[2]!);
    assert.equal(peer.wakes, wakes + 1);
    const types = peer.written().map(({ type }) => type);
    assert.deepEqual([types[0], ...new Set(types.slice(1))], [frameType.ping, frameType.data]);
  }
});

test("without any traffic, a client may send 50 pings and 50 SETTINGS a second", () => {
  const [peer] = connect();
  peer.connection.disablePingPolicy();
  for (; peer.nowMs < 60_000; peer.nowMs += 20) {
    peer.receive(ping, settingsFrame([setting.initialWindowSize, peer.nowMs]));
    peer.written();
  }
  assert.equal(peer.connection.failure?.message, undefined);
});

test("a client may repeat a malformed call 100 times a second, and keeps its other calls", () => {
  const [peer, client] = connect();
  peer.receive(client.headers(1, false));
  for (const id of ids(6000).slice(1)) {
    peer.nowMs += 10;
    peer.receive(client.headers(id, false, [...goodRequest, ["keep-alive", "1"]]));
    peer.receive(client.data(id, message, true));
    assert.deepEqual(peer.written().at(0)?.payload, uint32(errorCode.protocolError));
  }
  assert.deepEqual([peer.connection.failure?.message, peer.connection.openStreams], [undefined, 1]);
});
