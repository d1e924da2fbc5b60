import assert from "node:assert/strict";
import { test } from "node:test";
import { concatBytes, decodeUtf8, humanSize } from "../../../base/index.ts";
import { type Message, MessageType, newMessage } from "../../../core/raft/index.ts";
import type { DatabaseReceiver } from "../../snap/index.ts";
import { FrameBuffer } from "../codec/frame-buffer.ts";
import { appendMessage } from "../codec/message-codec.ts";
import { ask, type FakeCall, type FakeTransport, localId, peerId } from "../rafthttp.fixture.ts";
import { fakeTransport } from "../transport.fixture.ts";
import type { SnapshotSource } from "./snapshot-sender.ts";

const size = 1_000_000;

function snapshotMessage(to: bigint, from: bigint, index = 40): Message {
  const message = newMessage(MessageType.MsgSnap, to);
  message.from = from;
  const metadata = { confState: undefined, index, term: 5 };
  message.snapshot = { data: new Uint8Array([1, 2, 3]), metadata };
  return message;
}

function envelope(message: Message): Uint8Array {
  const frames = new FrameBuffer();
  appendMessage(message, frames);
  return concatBytes(frames.take());
}

class NotedSource implements SnapshotSource {
  readonly size = size;
  readonly closed: (string | undefined)[] = [];

  readInto(target: Uint8Array, start: number, length: number, position: number): number {
    target.fill(Math.floor(position / 131_072), start, start + length);
    return length;
  }
  close(error: Error | undefined): void {
    this.closed.push(error?.message);
  }
}

function sending(limits: Parameters<typeof fakeTransport>[0] = {}): {
  readonly fake: FakeTransport;
  readonly source: NotedSource;
  readonly call: FakeCall;
} {
  const fake = fakeTransport(limits);
  fake.transport.addPeer(peerId, ["http://10.0.0.2:2380"]);
  const source = new NotedSource();
  fake.transport.sendSnapshot({ message: snapshotMessage(peerId, localId), source });
  return { fake, source, call: fake.dialer.to("/raft/snapshot")[0]! };
}

const bytesOf = (call: FakeCall): number =>
  call.written.reduce((sum, piece) => sum + piece.length, 0);

test("a database is sent after its message, with its length, and its end is awaited", () => {
  const { fake, source, call } = sending();
  const head = envelope(snapshotMessage(peerId, localId));
  assert.equal(call.request.body, head.length + size);
  assert.equal(call.request.headers["Content-Type"], "application/octet-stream");
  fake.clock.advance(1);
  assert.equal(call.isEnded, true);
  assert.deepEqual(call.written[0], head);
  assert.equal(bytesOf(call), head.length + size);
  assert.deepEqual(source.closed, []);
  call.answer(204);
  assert.deepEqual(source.closed, [undefined]);
  assert.deepEqual(fake.raft.notes, ["snapshot to 187 finished"]);
});

test("no more is read than the connection takes", () => {
  const { fake, call } = sending();
  call.isWritable = false;
  fake.clock.advance(1_000);
  const before = call.written.length;
  for (const sent of [before, before + 1]) {
    call.events.onDrain();
    assert.equal(call.written.length, sent, "others have their turn first");
    fake.clock.advance(1);
  }
  assert.equal(call.written.length, before + 2, "one piece for each room");
  fake.clock.advance(30_000);
  assert.equal(call.isAborted, true, "a receiver that stands still is given up");
  // Nobody answers the dials of the streams either.
  assert.deepEqual(fake.raft.notes, ["down 187", "unreachable 187", "snapshot to 187 failed"]);
});

test("a transfer goes on while its peer takes bytes, although the connection never drains", () => {
  const { fake, call } = sending();
  const untilMs = fake.clock.nowMs() + 100_000;
  const sendProgress = (): number => Math.min(fake.clock.nowMs(), untilMs);
  Object.assign(call, { isWritable: false, sendProgress });
  fake.clock.advance(3_000);
  fake.dialer.to("/raft/stream")[0]!.accept();
  fake.clock.advance(126_000);
  assert.equal(call.isAborted, false);
  fake.clock.advance(2_000);
  assert.equal(call.isAborted, true);
});

test("a failed or stopped transfer closes its database exactly once", () => {
  const first = sending();
  first.call.fail("ECONNRESET");
  assert.deepEqual(first.source.closed, ["ECONNRESET"]);
  const second = sending();
  second.fake.transport.stop();
  assert.deepEqual(second.source.closed, ["stopped"]);
  const third = sending();
  third.call.answer(500, "failed to save KV snapshot (disk)\n");
  assert.equal(third.source.closed.length, 1);
  const source = new NotedSource();
  const unknown = { message: snapshotMessage(0x99n, localId), source };
  third.fake.transport.sendSnapshot(unknown);
  assert.deepEqual(source.closed, ["member not found"]);
});

test("when the peer reconnects, a stalled transfer is aborted and others go on", () => {
  const outcomes: string[][] = [];
  for (const how of ["blocked", "whole", "moving", "answered"]) {
    const { fake, call } = sending();
    call.isWritable = how === "whole" || how === "answered";
    fake.clock.advance(3_000);
    const notes = fake.raft.notes.length;
    fake.dialer.to("/raft/stream")[0]!.accept();
    fake.clock.advance(1_000);
    if (how === "moving") call.events.onDrain();
    if (how === "answered") call.answer(204);
    fake.clock.advance(1_100);
    outcomes.push([how, String(call.isAborted), ...fake.raft.notes.slice(notes)]);
  }
  assert.deepEqual(outcomes, [
    ["blocked", "true", "snapshot to 187 failed"],
    ["whole", "true", "snapshot to 187 failed"],
    ["moving", "false"],
    ["answered", "false", "snapshot to 187 finished"],
  ]);
});

/** A disk that works only when told to. */
class SlowReceiver {
  readonly pieces: Uint8Array[] = [];
  isAborted = false;
  isFinished = false;
  writing: ((error: Error | undefined) => void) | undefined;

  write(bytes: Uint8Array, done: (error: Error | undefined) => void): void {
    assert.equal(this.writing, undefined, "one write at a time");
    this.pieces.push(bytes);
    this.writing = done;
  }
  finish(done: (error: Error | undefined) => void): void {
    assert.equal(this.writing, undefined);
    this.isFinished = true;
    done(undefined);
  }
  abort(): void {
    assert.equal(this.writing, undefined, "the disk still has the bytes");
    this.isAborted = true;
  }
  wrote(error?: Error): void {
    const done = this.writing!;
    this.writing = undefined;
    done(error);
  }
}

function receiving(more: { freeBytes?: () => number; message?: Message } = {}): {
  readonly fake: FakeTransport;
  readonly disk: SlowReceiver;
  readonly request: ReturnType<typeof ask>["request"];
  readonly response: ReturnType<typeof ask>["response"];
} {
  const disk = new SlowReceiver();
  const receiveDatabase = (): never => disk as unknown as DatabaseReceiver as never;
  const { freeBytes } = more;
  const fake = fakeTransport({
    receiveDatabase,
    ...(freeBytes === undefined ? {} : { freeBytes }),
  });
  const { request, response } = ask(fake, "POST", "/raft/snapshot");
  request.body!.onBytes(envelope(more.message ?? snapshotMessage(localId, peerId)));
  return { fake, disk, request, response };
}

test("a database is received as fast as the disk writes it, and raft is notified at the end", () => {
  const { fake, disk, request, response } = receiving();
  const piece = new Uint8Array(400_000).fill(9);
  for (let at = 0; at < 4; at++) request.body!.onBytes(piece.slice());
  assert.equal(request.isPaused, true);
  assert.equal(disk.pieces.length, 1);
  disk.wrote();
  assert.equal(disk.pieces[1]!.length, 1_200_000);
  assert.equal(request.isPaused, false);
  request.body!.onEnd();
  assert.equal(disk.isFinished, false, "what is being written is part of it");
  disk.wrote();
  assert.equal(disk.isFinished, true);
  assert.equal(fake.raft.messages[0]!.snapshot!.metadata!.index, 40);
  assert.equal(response.status, 204);
});

test("neither side aborts a transfer that makes progress every 29 seconds", () => {
  const { fake, call } = sending();
  call.isWritable = false;
  const receiver = receiving();
  for (let piece = 0; piece < 3; piece++) {
    for (const { clock } of [fake, receiver.fake]) clock.advance(29_000);
    call.events.onDrain();
    receiver.request.body!.onBytes(new Uint8Array(10));
    receiver.disk.wrote();
  }
  assert.deepEqual([call.isEnded, call.isAborted], [false, false]);
  receiver.request.body!.onEnd();
  assert.equal(receiver.response.status, 204);
});

test("the rest of the chunk with the message is the beginning of the database", () => {
  const disk = new SlowReceiver();
  const receiveDatabase = (): never => disk as unknown as never;
  const fake = fakeTransport({ receiveDatabase });
  const { request } = ask(fake, "POST", "/raft/snapshot");
  const message = envelope(snapshotMessage(localId, peerId));
  request.body!.onBytes(concatBytes([message, new Uint8Array([5, 6])]));
  assert.deepEqual(disk.pieces, [new Uint8Array([5, 6])]);
});

test("a broken body, a full disk, a failing disk and a silent sender leave nothing behind", () => {
  const broken = receiving();
  broken.request.body!.onBytes(new Uint8Array(10));
  broken.request.body!.onError(new Error("aborted"));
  assert.equal(broken.disk.isAborted, false);
  broken.disk.wrote();
  assert.equal(broken.disk.isAborted, true);
  assert.equal(broken.response.status, 500);

  const full = receiving({ freeBytes: () => 1_000_000 });
  full.request.body!.onBytes(new Uint8Array(33 * 1024 * 1024));
  full.disk.wrote();
  assert.equal(full.disk.isAborted, true);
  const bodyText = decodeUtf8(full.response.bytes);
  assert.equal(bodyText, "failed to save KV snapshot (no space left on device)\n");

  const failing = receiving();
  failing.request.body!.onBytes(new Uint8Array(10));
  failing.disk.wrote(new Error("EIO"));
  assert.deepEqual([failing.response.status, failing.disk.isAborted], [500, true]);

  const silent = receiving();
  silent.fake.clock.advance(30_000);
  assert.deepEqual([silent.response.status, silent.response.isAborted], [500, true]);
  assert.equal(silent.disk.isAborted, true);
  for (const { fake } of [broken, full, failing, silent]) {
    assert.equal(fake.raft.messages.length, 0);
    assert.equal(fake.transport.counters.of("bb").snapshotReceiveFailures, 1);
    assert.equal(fake.transport.counters.of("bb").snapshotsBeingReceived, 0);
  }
});

test("a message without a snapshot, which would crash Go's handler, is rejected", () => {
  const message = snapshotMessage(localId, peerId);
  message.snapshot = undefined;
  const { response } = receiving({ message });
  assert.equal(response.status, 400);
  const otherType = receiving({ message: newMessage(MessageType.MsgApp, localId) });
  assert.equal(decodeUtf8(otherType.response.bytes), "wrong raft message type\n");
});

test("a snapshot's message above 64 MiB is refused before its body", () => {
  const statusFor = (size: number): number | undefined => {
    const { request, response } = ask(fakeTransport(), "POST", "/raft/snapshot");
    const prefix = Buffer.alloc(8);
    prefix.writeUInt32BE(size, 4);
    request.body!.onBytes(prefix);
    return response.status;
  };
  assert.equal(statusFor(64 * 1024 * 1024 + 1), 400);
  assert.notEqual(statusFor(64 * 1024 * 1024), 400);
});

test("a failure to create the file is reported to the sender", () => {
  const receiveDatabase = (): never => {
    throw new Error("EROFS");
  };
  const fake = fakeTransport({ receiveDatabase });
  const { request, response } = ask(fake, "POST", "/raft/snapshot");
  request.body!.onBytes(envelope(snapshotMessage(localId, peerId)));
  assert.equal(decodeUtf8(response.bytes), "failed to save KV snapshot (EROFS)\n");
  assert.equal(fake.transport.counters.of("bb").snapshotsBeingReceived, 0);
});

test("four snapshots are received at a time", () => {
  const disk = (): never => new SlowReceiver() as unknown as never;
  const fake = fakeTransport({ receiveDatabase: disk });
  const open = Array.from({ length: 5 }, () => ask(fake, "POST", "/raft/snapshot"));
  assert.deepEqual(
    open.map(({ response }) => response.status),
    [0, 0, 0, 0, 500],
  );
  open[0]!.request.body!.onError(new Error("gone"));
  assert.equal(ask(fake, "POST", "/raft/snapshot").response.status, 0);
  fake.transport.stop();
  assert.ok(open.slice(1, 4).every(({ response }) => response.isAborted));
});

test("sizes read as etcd prints them", () => {
  const sizes = [0, 9, 10, 999, 1_000, 36_864, 1_250_000, 999_999, 2_147_483_648];
  const texts = ["0 B", "9 B", "10 B", "999 B", "1.0 kB", "37 kB", "1.3 MB", "1000 kB", "2.1 GB"];
  assert.deepEqual(sizes.map(humanSize), texts);
});
