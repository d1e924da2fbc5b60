import assert from "node:assert/strict";
import { test } from "node:test";
import { seededRandom } from "../../base/index.ts";
import { frameType, setting } from "./frame.ts";
import {
  type RecordingStream,
  settingsAck,
  sharedBy,
  TestClient,
  TestConnection,
} from "./http2.fixture.ts";

const KiB = 1024;
const budget = 2048 * KiB;
const connectionWindow = 1024 * KiB;

/** A client that sends one message on each stream, and obeys flow control. */
class Uploader {
  readonly shared = sharedBy(budget);
  readonly peer = new TestConnection({}, this.shared);
  readonly client = new TestClient();
  readonly left = new Map<number, number>();
  readonly streams = new Map<number, RecordingStream>();
  readonly windows = new Map<number, number>();
  connectionWindow = 65_535;
  initialWindow = 65_535;
  maxHeld = 0;
  done = 0;

  constructor() {
    this.peer.receive(this.client.preface, settingsAck);
    this.listen();
  }

  open(id: number, bytes: number): void {
    this.peer.receive(this.client.headers(id, false));
    this.streams.set(id, this.peer.streams.at(-1)!);
    this.left.set(id, bytes);
    this.windows.set(id, this.initialWindow);
  }

  /** Reads what the server wrote and acknowledges its SETTINGS. */
  listen(): void {
    this.shared.clock.advance(10);
    for (const { type, flags, streamId, payload } of this.peer.written()) {
      if (type === frameType.windowUpdate) {
        const bytes = payload.readUInt32BE(0);
        if (streamId === 0) this.connectionWindow += bytes;
        else this.windows.set(streamId, (this.windows.get(streamId) ?? 0) + bytes);
      } else if (type === frameType.settings && (flags & 1) === 0) {
        for (let at = 0; at < payload.length; at += 6) {
          if (payload.readUInt16BE(at) === setting.initialWindowSize)
            this.resize(payload.readUInt32BE(at + 2));
        }
        this.peer.receive(settingsAck);
      }
    }
  }

  resize(initialWindow: number): void {
    for (const [id, window] of this.windows) {
      this.windows.set(id, window + initialWindow - this.initialWindow);
    }
    this.initialWindow = initialWindow;
  }

  /** Sends up to `most` bytes. The handler buffers them until the message is complete. */
  push(id: number, most: number): boolean {
    const left = this.left.get(id)!;
    const bytes = Math.min(most, left, this.windows.get(id)!, this.connectionWindow, 16_384);
    if (bytes <= 0) return false;
    this.connectionWindow -= bytes;
    this.windows.set(id, this.windows.get(id)! - bytes);
    this.left.set(id, left - bytes);
    const stream = this.streams.get(id)!;
    stream.needs = left - bytes;
    this.peer.receive(this.client.data(id, Buffer.alloc(bytes), left === bytes));
    const { windows } = this.peer.connection;
    assert.notEqual(stream.state, 4, "a client within its windows is not reset");
    windows.retain(stream, stream.retained + bytes);
    this.maxHeld = Math.max(this.maxHeld, windows.held);
    windows.refill(stream);
    if (left === bytes) this.finish(stream);
    return true;
  }

  finish(stream: RecordingStream): void {
    stream.reset(0);
    this.left.delete(stream.id);
    this.windows.delete(stream.id);
    this.done++;
  }
}

test("a message's window grows with what has arrived, so it takes few round trips", () => {
  const uploader = new Uploader();
  uploader.open(1, 500 * KiB);
  uploader.push(1, 1000);
  uploader.listen();
  assert.equal(uploader.windows.get(1), 65_535 - 1000, "an announced length reserves nothing");
  let trips = 0;
  for (; uploader.left.size > 0; trips++) {
    while (uploader.left.size > 0 && uploader.push(1, 16_384));
    uploader.listen();
  }
  assert.ok(trips <= 4, `${trips} round trips`);
});

test("any number of large messages at once all arrive, within one bound", () => {
  const seed = 31;
  const random = seededRandom(seed);
  for (const streams of [3, 40, 120]) {
    const uploader = new Uploader();
    for (let at = 0; at < streams; at++) uploader.open(2 * at + 1, 1 + random.below(400 * KiB));
    for (let idle = 0; idle < 50 && uploader.left.size > 0;) {
      const ids = [...uploader.left.keys()];
      let moved = false;
      for (let turn = 0; turn < ids.length; turn++) {
        const id = ids[random.below(ids.length)]!;
        if (uploader.left.has(id)) moved = uploader.push(id, 1 + random.below(16_384)) || moved;
      }
      if (random.below(3) === 0 || !moved) uploader.listen();
      idle = moved ? 0 : idle + 1;
    }
    assert.equal(uploader.left.size, 0, `seed ${seed}: ${streams} streams, none is stuck`);
    assert.ok(
      uploader.maxHeld <= budget + connectionWindow,
      `seed ${seed}: ${uploader.maxHeld} bytes`,
    );
    assert.equal(uploader.peer.connection.windows.held, 0);
  }
});

test("a client that never acknowledges cannot make us hold more than its connection window", () => {
  const uploader = new Uploader();
  for (let at = 0; at < 300; at++) uploader.open(2 * at + 1, 60 * KiB);
  // It reads WINDOW_UPDATEs and ignores SETTINGS.
  let moved = true;
  while (moved) {
    moved = false;
    for (const { type, streamId, payload } of uploader.peer.written()) {
      if (type === frameType.windowUpdate && streamId === 0) {
        uploader.connectionWindow += payload.readUInt32BE(0);
      }
    }
    for (const id of uploader.left.keys()) {
      if (uploader.left.get(id)! > 20 * KiB) moved = uploader.push(id, 16_384) || moved;
    }
  }
  assert.ok(uploader.maxHeld <= budget / 4 + connectionWindow);
});

test("streams that were cut short give back what they held", () => {
  const uploader = new Uploader();
  for (let at = 0; at < 20; at++) uploader.open(2 * at + 1, 400 * KiB);
  for (const id of uploader.left.keys()) uploader.push(id, 10_000);
  const { windows } = uploader.peer.connection;
  assert.equal(windows.held, 200_000);
  for (const stream of uploader.peer.streams) {
    stream.reset(8);
    uploader.left.delete(stream.id);
  }
  assert.equal(windows.held, 0);
  assert.equal(uploader.shared.account.bytes, 0);
});

test("up to four messages of 64 KiB or less proceed at a time, even if they exceed the budget", () => {
  const uploader = new Uploader();
  for (let at = 0; at < 10; at++) uploader.open(2 * at + 1, 1024 * KiB);
  for (const id of uploader.left.keys()) while (uploader.push(id, 16_384));
  uploader.listen();
  uploader.shared.account.open({ progress: undefined, evict: () => {} }).setHandlerBytes(budget);
  uploader.peer.connection.tick(1000);
  for (let trip = 0; trip < 3; trip++) uploader.listen();
  assert.equal(uploader.initialWindow, 1024);
  const ids = [101, 103, 105, 107, 109, 111];
  for (const id of ids) uploader.open(id, 50_000);
  const roundTrip = (): number => {
    for (const id of ids) while (uploader.left.has(id) && uploader.push(id, 16_384));
    uploader.listen();
    return ids.filter((id) => uploader.windows.get(id)! > 1024).length;
  };
  assert.equal(roundTrip(), 4);
  for (let trip = 0; trip < 4; trip++) roundTrip();
  assert.equal(uploader.done, ids.length);
});

test("a short message overtakes the stalled uploads of its own connection", () => {
  const uploader = new Uploader();
  for (let at = 0; at < 100; at++) uploader.open(2 * at + 1, 1024 * KiB);
  for (const id of uploader.left.keys()) {
    uploader.push(id, 16_384);
    uploader.listen();
  }
  assert.equal(uploader.initialWindow, 1024);
  uploader.open(301, 10 * KiB);
  for (let trips = 0; uploader.left.has(301); trips++) {
    assert.ok(trips < 6 && uploader.push(301, 16_384), "it has window at once");
    uploader.listen();
  }
});
