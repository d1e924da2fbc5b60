import assert from "node:assert/strict";
import { test } from "node:test";
import { errorCode } from "../error-code.ts";
import { frameFlag, frameType } from "../frame.ts";
import type { HeaderField } from "../hpack/header-field.ts";
import { frame, readFrames, settingsFrame, TestClient, uint32 } from "../http2.fixture.ts";
import { fuzzClientConnection } from "./client-connection.fuzz.ts";
import { ClientConnection, ClientStream, RequestFields } from "./index.ts";

const nothing = new Uint8Array(0);
const concurrentStreams = 3;
const initialWindow = 4;

/** A stream that records its callbacks. */
class RecordingStream extends ClientStream {
  readonly events: string[] = [];

  onFields(fields: readonly HeaderField[], isEnd: boolean): void {
    const text = fields.map(({ name, value }) => `${name}=${value}`).join(" ");
    this.events.push(isEnd ? `${text} end` : text);
  }
  onBody(bytes: Uint8Array, start: number, end: number): void {
    this.events.push(`body ${Buffer.from(bytes.subarray(start, end)).toString()}`);
  }
  onSent(): void {
    this.events.push("sent");
  }
  onEnd(): void {
    this.events.push("end");
  }
  onReset(code: number, wasNotSent: boolean): void {
    this.events.push(`reset ${code}${wasNotSent ? " unseen" : ""}`);
  }
  onLost(reason: string, wasNotSent: boolean): void {
    this.events.push(`lost: ${reason}${wasNotSent ? " unseen" : ""}`);
  }
}

/** A client connection whose server is scripted by the test. */
class ScriptedConnection {
  readonly left: string[] = [];
  readonly connection = new ClientConnection({
    wake: () => {},
    onOpen: () => this.left.push("open"),
    onLeave: (reason) => this.left.push(reason),
  });
  readonly #fields = new RequestFields([{ name: ":method", value: "POST", repeats: true }]);
  readonly #server = new TestClient();

  constructor(...settings: readonly (readonly [number, number])[]) {
    this.receive(settingsFrame(...settings));
    this.written();
  }

  receive(...frames: readonly Uint8Array[]): boolean {
    return frames.every((bytes) => this.connection.receive(bytes, bytes.length));
  }

  /** Returns the type, flags, stream and length of each frame written since the last call. */
  written(): string[] {
    const bytes = Buffer.concat(this.connection.take()?.segments ?? []);
    return readFrames(bytes).map((one) =>
      [one.type, one.flags, one.streamId, one.payload.length].join(" "),
    );
  }

  open(body: string, isEnd = true): RecordingStream {
    const stream = new RecordingStream();
    this.connection.open(stream, this.#fields);
    this.connection.send(stream, nothing, Buffer.from(body), isEnd);
    return stream;
  }

  head(id: number, isEnd = false): Buffer {
    return this.#server.headers(id, isEnd, [[":status", "200"]]);
  }
}

test("a response arrives as headers, body and end, and its stream is forgotten", () => {
  const played = new ScriptedConnection();
  const stream = played.open("hello");
  assert.deepEqual(played.written(), ["1 4 1 1", "0 1 1 5"]);
  const data = frame(frameType.data, 0, 1, Buffer.from("world"));
  played.receive(played.head(1), data, played.head(1, true));
  assert.deepEqual(stream.events, [":status=200", "body world", ":status=200 end", "end"]);
  assert.equal(played.connection.streams, 0);
  assert.deepEqual(played.left, ["open"]);
});

test("streams above the server's concurrency limit wait", () => {
  const played = new ScriptedConnection([concurrentStreams, 1]);
  const [first, second] = [played.open("a"), played.open("b")];
  assert.deepEqual(played.written(), ["1 4 1 1", "0 1 1 1"]);
  played.receive(played.head(1, true));
  assert.deepEqual(first.events.at(-1), "end");
  assert.deepEqual(played.written(), ["1 4 3 1", "0 1 3 1"]);
  assert.deepEqual(second.events, ["sent"]);
});

test("a waiting stream opens only after the reset of the one whose place it takes", () => {
  const played = new ScriptedConnection([concurrentStreams, 1]);
  const first = played.open("a");
  played.open("b");
  played.written();
  played.connection.cancel(first);
  assert.deepEqual(played.written(), [`${frameType.rstStream} 0 1 4`, "1 4 3 1", "0 1 3 1"]);
});

test("data that exceeds a window is sent when the window opens", () => {
  const played = new ScriptedConnection([initialWindow, 3]);
  const stream = played.open("hello");
  assert.deepEqual(played.written(), ["1 4 1 1", "0 0 1 3"]);
  assert.deepEqual(stream.events, []);
  played.receive(frame(frameType.windowUpdate, 0, 1, uint32(10)));
  assert.deepEqual(played.written(), ["0 1 1 2"]);
  assert.deepEqual(stream.events, ["sent"]);
});

test("a paused stream sends no WINDOW_UPDATE until it resumes", () => {
  const played = new ScriptedConnection();
  const stream = played.open("");
  played.written();
  played.connection.setPaused(stream, true);
  const data = frame(frameType.data, 0, 1, new Uint8Array(16_384));
  for (let count = 0; count < 40; count++) played.receive(data);
  assert.deepEqual(played.written(), []);
  played.connection.setPaused(stream, false);
  assert.deepEqual(played.written(), [`${frameType.windowUpdate} 0 1 4`]);
  for (let count = 0; count < 65; count++) played.receive(data);
  const updates = played.written().filter((one) => one.endsWith("0 1 4"));
  assert.ok(updates.length > 0);
});

test("a server that sends more than its window loses the stream", () => {
  const played = new ScriptedConnection();
  const stream = played.open("");
  played.connection.setPaused(stream, true);
  const data = frame(frameType.data, 0, 1, new Uint8Array(16_384));
  for (let count = 0; count < 65; count++) played.receive(data);
  assert.equal(stream.events.at(-1), `reset ${errorCode.flowControlError}`);
});

test("GOAWAY fails the streams that the server has not begun, and earlier ones continue", () => {
  const played = new ScriptedConnection();
  const [first, second] = [played.open("a"), played.open("b")];
  played.written();
  const goAway = Buffer.concat([uint32(1), uint32(errorCode.noError), Buffer.from("bye")]);
  played.receive(frame(frameType.goAway, 0, 0, goAway));
  assert.deepEqual(played.left, ["open", "bye"]);
  assert.equal(played.connection.isUsable, false);
  assert.deepEqual(second.events, [`reset ${errorCode.refusedStream} unseen`]);
  played.receive(played.head(1, true));
  assert.equal(first.events.at(-1), "end");
});

test("a lost connection reports which requests were never sent", () => {
  const played = new ScriptedConnection([concurrentStreams, 2]);
  const first = played.open("a");
  played.written();
  const [second, third] = [played.open("b"), played.open("c")];
  played.connection.close("EOF");
  assert.deepEqual(first.events, ["lost: EOF"]);
  assert.deepEqual(second.events, ["lost: EOF unseen"]);
  assert.deepEqual(third.events, [`reset ${errorCode.refusedStream} unseen`]);
});

test("a cancelled stream gets no more callbacks", () => {
  const played = new ScriptedConnection();
  const stream = played.open("a");
  played.written();
  played.connection.cancel(stream);
  assert.deepEqual(played.written(), [`${frameType.rstStream} 0 1 4`]);
  assert.ok(played.receive(played.head(1), frame(frameType.data, 0, 1, Buffer.from("late"))));
  assert.deepEqual(stream.events, []);
});

test("a response that ends before its request closes the whole stream", () => {
  const played = new ScriptedConnection();
  const stream = played.open("a", false);
  played.written();
  played.receive(played.head(1, true));
  assert.equal(stream.events.at(-1), "end");
  assert.deepEqual(played.written(), [`${frameType.rstStream} 0 1 4`]);
});

test("pings are acknowledged, and long header blocks are split", () => {
  const played = new ScriptedConnection();
  played.receive(frame(frameType.ping, 0, 0, Buffer.alloc(8, 7)));
  assert.deepEqual(played.written(), [`${frameType.ping} ${frameFlag.ack} 0 8`]);
  const value = "\u0001".repeat(20_000);
  const fields = new RequestFields([{ name: "x", value, repeats: false }]);
  played.connection.open(new RecordingStream(), fields, ["grpc-timeout", "1m"]);
  const frames = played.written().map((one) => one.slice(0, 5));
  assert.deepEqual(frames, ["1 0 1", "9 4 1"]);
});

test("a protocol error by the server closes the connection and fails every call", () => {
  const breaches: readonly (readonly [what: string, bytes: Buffer])[] = [
    ["an idle stream", frame(frameType.data, 0, 5, [1])],
    ["a stream of its own", frame(frameType.data, 0, 2, [1])],
    ["a push", frame(frameType.pushPromise, 4, 1, [0, 0, 0, 2])],
    ["a reset of a wrong length", frame(frameType.rstStream, 0, 1, [1])],
    ["a window without end", frame(frameType.windowUpdate, 0, 1, uint32(0x7fff_ffff))],
    ["a block that stands alone", frame(frameType.continuation, 4, 1, [1])],
    ["a short GOAWAY", frame(frameType.goAway, 0, 0, [1])],
    ["padding longer than its frame", frame(frameType.data, frameFlag.padded, 1, [9, 1])],
  ];
  for (const [what, bytes] of breaches) {
    const played = new ScriptedConnection();
    const stream = played.open("a");
    played.written();
    assert.equal(played.receive(bytes), false, what);
    assert.match(stream.events[0] ?? "", /^lost: connection error: /, what);
  }
  const early = new ClientConnection({ wake: () => {}, onOpen: () => {}, onLeave: () => {} });
  const ping = frame(frameType.ping, 0, 0, Buffer.alloc(8));
  assert.equal(early.receive(ping, ping.length), false);
});

test("a thousand mutated server outputs violate no invariant", () => {
  const outcomes = new Set<string>();
  for (let seed = 1; seed <= 1000; seed++) outcomes.add(fuzzClientConnection(seed));
  assert.deepEqual([...outcomes].toSorted(), ["good", "left"]);
});
