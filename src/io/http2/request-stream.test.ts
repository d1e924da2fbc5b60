import assert from "node:assert/strict";
import type { IncomingMessage, ServerResponse } from "node:http";
import { Duplex } from "node:stream";
import { test } from "node:test";
import { defaultConnectionOptions, Http2Connection } from "./connection.ts";
import { errorCode } from "./error-code.ts";
import { frameType } from "./frame.ts";
import { HpackDecoder } from "./hpack/decoder.ts";
import { type RequestListener, requestStreams } from "./request-stream.ts";
import {
  type Frame,
  readFrames,
  settingsAck,
  sharedBy,
  TestClient,
  uint32,
  frame,
} from "./http2.fixture.ts";

interface Exchange {
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
}

/** A connection whose requests wait in `exchanges` for the test to respond to them. */
function serve(listener?: RequestListener) {
  const exchanges: Exchange[] = [];
  const openStream = requestStreams(
    listener ?? ((request, response) => void exchanges.push({ request, response })),
    new Duplex(),
  );
  const host = { ...sharedBy(), openStream, wake: () => {} };
  const connection = new Http2Connection(host, defaultConnectionOptions, 0);
  const client = new TestClient();
  const receive = (...parts: readonly Uint8Array[]): void => {
    for (const bytes of parts) connection.receive(bytes, 0, bytes.length, 0);
  };
  const written = (): Frame[] => {
    connection.sender.pump();
    return readFrames(Buffer.concat(connection.sender.output.take().segments));
  };
  const open = (id: number, isEnd: boolean, ...more: (readonly [string, string])[]): Buffer =>
    client.headers(id, isEnd, [
      [":method", "POST"],
      [":scheme", "https"],
      [":path", "/a?b"],
      [":authority", "host:1"],
      ...more,
    ]);
  receive(client.preface, settingsAck);
  return { exchanges, connection, client, receive, written, open };
}

const settled = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));
const piece = new Uint8Array(16_384);

/** Sums the WINDOW_UPDATEs for one stream. */
const windowGranted = (id: number, frames: readonly Frame[]): number =>
  frames
    .filter(({ type, streamId }) => type === frameType.windowUpdate && streamId === id)
    .reduce((sum, { payload }) => sum + payload.readUInt32BE(0), 0);

test("frames of one byte that wait for their handler are joined, in order", async () => {
  const { exchanges, receive, open, client } = serve();
  receive(open(1, false));
  const sent = Buffer.from("0123456789".repeat(1000));
  for (const byte of sent) receive(client.data(1, Buffer.of(byte), false));
  const chunks: Buffer[] = [];
  exchanges[0]!.request.on("data", (chunk: Buffer) => chunks.push(chunk));
  await settled();
  assert.deepEqual(Buffer.concat(chunks), sent);
  assert.ok(chunks.length <= 2, `${chunks.length} chunks`);
});

test("a request looks like Node's IncomingMessage, and its response ends the stream", async () => {
  const { exchanges, receive, written, open, client, connection } = serve();
  receive(open(1, false, ["x", "1"], ["x", "2"], ["cookie", "a=1"], ["cookie", "b=2"]));
  const { request, response } = exchanges[0]!;
  assert.deepEqual([request.method, request.url], ["POST", "/a?b"]);
  assert.deepEqual({ ...request.headers }, { x: "1", cookie: "a=1; b=2", host: "host:1" });
  let body = "";
  request.on("data", (chunk: Buffer) => (body += String(chunk)));
  receive(client.data(1, Buffer.from("hel"), false), client.data(1, Buffer.from("lo"), true));
  await settled();
  assert.deepEqual([body, request.complete], ["hello", true]);
  written();
  response.setHeader("Connection", "close");
  response.writeHead(201, ["X-One", "1"]);
  response.end("done");
  await settled();
  const frames = written();
  assert.deepEqual(
    frames.map(({ type, flags }) => [type, flags]),
    [
      [frameType.headers, 4],
      [frameType.data, 0],
      [frameType.data, 1],
    ],
  );
  assert.equal(String(frames[1]!.payload), "done");
  assert.deepEqual([response.writableFinished, connection.openStreams], [true, 0]);
});

test("a response follows the client's reading, and is aborted when the client leaves", async () => {
  const { exchanges, receive, written, open } = serve();
  receive(open(1, true));
  const { response } = exchanges[0]!;
  let drains = 0;
  let isClosed = false;
  response.on("drain", () => drains++);
  response.on("close", () => (isClosed = true));
  let sent = 0;
  while (response.write(piece)) sent++;
  await settled();
  assert.ok(sent < 20, `${sent} pieces wait for a window of 64 KiB`);
  assert.equal(drains, 0);
  written();
  receive(frame(frameType.windowUpdate, 0, 0, uint32(1 << 24)));
  receive(frame(frameType.windowUpdate, 0, 1, uint32(1 << 24)));
  written();
  await settled();
  assert.equal(drains, 1);
  receive(frame(frameType.rstStream, 0, 1, uint32(errorCode.cancel)));
  await settled();
  assert.deepEqual([isClosed, response.writableFinished], [true, false]);
});

test("no window is granted for a body that the handler does not read", async () => {
  const { exchanges, connection, receive, written, open, client } = serve();
  receive(open(1, false));
  const { request } = exchanges[0]!;
  for (let sent = 0; sent < 3; sent++) receive(client.data(1, piece, false));
  await settled();
  assert.equal(windowGranted(1, written()), 0);
  assert.equal(connection.windows.held, 3 * piece.length);
  request.resume();
  await settled();
  assert.ok(windowGranted(1, written()) >= 2 * piece.length);
  assert.equal(connection.windows.held, 0);
});

test("the window of a body grows with what its handler has read", async () => {
  const { exchanges, connection, receive, written, open, client } = serve();
  receive(open(1, false));
  exchanges[0]!.request.resume();
  for (let sent = 0; sent < 100; sent++) {
    receive(client.data(1, piece, false));
    await settled();
  }
  const window = 65_535 + windowGranted(1, written()) - 100 * piece.length;
  assert.ok(window >= 500_000 && window <= 1024 * 1024, `${window} bytes`);
  assert.deepEqual([connection.windows.held, connection.isFailed], [0, false]);
});

test("a client that waits for 100 Continue gets it, unless it already has its response", () => {
  const { receive, written, open, connection } = serve((request, response) => {
    if (request.headers["refuse"] !== undefined) response.writeHead(403).end("no");
  });
  const expect = ["expect", "100-Continue"] as const;
  receive(open(1, false, expect), open(3, false, expect, ["refuse", "1"]));
  receive(open(5, true, expect), open(7, false));
  const decoder = new HpackDecoder(4096);
  const statuses = written()
    .filter(({ type }) => type === frameType.headers)
    .map(({ streamId, payload }) => [
      streamId,
      decoder.decode(payload, 0, payload.length)[0]!.value,
    ]);
  assert.deepEqual(statuses, [
    [1, "100"],
    [3, "403"],
  ]);
  assert.equal(connection.streams.get(1)!.headSent, false, "a reset still counts as early");
});

test("a handler that pauses after each chunk gets window for all that it has read", async () => {
  const { exchanges, connection, receive, written, open, client } = serve();
  receive(open(1, false));
  const { request } = exchanges[0]!;
  let [window, sent, read] = [65_535, 0, 0];
  request.on("data", (chunk: Buffer) => {
    read += chunk.length;
    request.pause();
  });
  // The window grows, so that the chunks pass the high-water mark, where Node delivers them in another way.
  while (sent < 2 * 1024 * 1024) {
    assert.ok(window >= piece.length, `no window after ${sent} bytes`);
    for (; window >= piece.length; window -= piece.length, sent += piece.length) {
      receive(client.data(1, piece, false));
    }
    for (let rounds = 0; rounds < 2; rounds++) {
      request.resume();
      await settled();
    }
    assert.deepEqual([read, connection.windows.held], [sent, 0]);
    window += windowGranted(1, written());
  }
});
