// Our client and our server on a link with a manual clock. The tests count round trips and bytes.
import assert from "node:assert/strict";
import { test } from "node:test";
import { ClientConnection, ClientStream, RequestFields } from "./client/index.ts";
import { defaultConnectionOptions, Http2Connection } from "./connection.ts";
import { goodRequest, RecordingStream, type Shared, sharedBy } from "./http2.fixture.ts";

const KiB = 1024;
const MiB = 1024 * KiB;
const stepMs = 10;
const nothing = new Uint8Array(0);

/** Holds its request until that is complete, and sends as many bytes as the request asks for. */
class Served extends RecordingStream {
  override onBody(_bytes: Uint8Array, _start: number, _end: number, isEnd: boolean): void {
    this.needs = this.head.contentLength - this.bodyBytes;
    this.connection.windows.retain(this, this.bodyBytes);
    if (!isEnd) return;
    this.sendHead([{ name: ":status", value: "200", repeats: true }], false);
    this.sendBody(nothing, new Uint8Array(Number(this.head.path.slice(1))), true);
  }
}

class Call extends ClientStream {
  receivedBytes = 0;
  onEnd = (): void => {};
  onFields(): void {}
  onSent(): void {}
  onBody(_bytes: Uint8Array, start: number, end: number): void {
    this.receivedBytes += end - start;
  }
  onReset(code: number): void {
    assert.fail(`reset with ${code}`);
  }
  onLost(reason: string): void {
    assert.fail(reason);
  }
}

/** One direction. It takes all that it is given, as a deep buffer does. */
class Direction {
  readonly #queue: { dueMs: number; bytes: Uint8Array }[] = [];
  #idleMs = 0;
  /** The most bytes that were on their way together. */
  bytesMax = 0;
  #bytes = 0;

  add(segments: readonly Uint8Array[], nowMs: number, { roundTripMs, bytesPerMs }: Shape): void {
    for (const segment of segments) {
      for (let at = 0; at < segment.length; at += 16 * KiB) {
        const bytes = Uint8Array.from(segment.subarray(at, at + 16 * KiB));
        this.#idleMs = Math.max(this.#idleMs, nowMs) + bytes.length / bytesPerMs;
        this.#queue.push({ dueMs: this.#idleMs + roundTripMs / 2, bytes });
        this.bytesMax = Math.max(this.bytesMax, (this.#bytes += bytes.length));
      }
    }
  }

  *arrived(nowMs: number): Generator<Uint8Array> {
    while (this.#queue.length > 0 && this.#queue[0]!.dueMs <= nowMs) {
      const { bytes } = this.#queue.shift()!;
      this.#bytes -= bytes.length;
      yield bytes;
    }
  }
}

interface Shape {
  readonly roundTripMs: number;
  readonly bytesPerMs: number;
}

const long: Shape = { roundTripMs: 80, bytesPerMs: Infinity };
const narrow: Shape = { roundTripMs: 40, bytesPerMs: 1000 };

class Link {
  readonly up = new Direction();
  readonly down = new Direction();
  readonly server: Http2Connection;
  readonly client: ClientConnection;
  nowMs = 0;
  /** The longest time in which the client heard nothing while it had a call. */
  silentMsMax = 0;
  #heardMs = 0;
  readonly #shape: Shape;
  readonly #shared: Shared;

  constructor(shape: Shape, shared = sharedBy()) {
    this.#shape = shape;
    this.#shared = shared;
    const ignore = (): void => {};
    this.server = new Http2Connection(
      { ...shared, openStream: (...all) => new Served(...all), wake: ignore },
      defaultConnectionOptions,
      0,
    );
    const events = { wake: ignore, onOpen: ignore, onLeave: ignore };
    this.client = new ClientConnection(events, { nowMs: () => this.nowMs });
    this.run(2 * shape.roundTripMs);
  }

  open(requestBytes: number, answerBytes = 1): Call {
    const call = new Call();
    const fields = [...goodRequest, ["content-length", String(requestBytes)] as const].map(
      ([name, value]) => ({
        name,
        value: name === ":path" ? `/${answerBytes}` : value,
        repeats: true,
      }),
    );
    this.client.open(call, new RequestFields(fields));
    this.client.send(call, nothing, new Uint8Array(requestBytes), true);
    return call;
  }

  /** Makes these calls at once, and returns the round trips until all have their responses. */
  trips(requestBytes: number, { answerBytes = 1, calls = 1 } = {}): number {
    const startMs = this.nowMs;
    for (let at = 0; at < calls; at++) this.open(requestBytes, answerBytes);
    while (this.client.streams > 0) {
      assert.ok(this.nowMs - startMs < 60_000, "the calls end");
      this.run(stepMs);
    }
    return (this.nowMs - startMs) / this.#shape.roundTripMs;
  }

  run(ms: number): void {
    const { server, client } = this;
    for (let left = ms; left > 0; left -= stepMs) {
      for (let out = client.take(); out !== undefined; out = client.take()) {
        this.up.add(out.segments, this.nowMs, this.#shape);
      }
      for (server.sender.pump(); server.sender.output.bytes > 0; server.sender.pump()) {
        this.down.add(server.sender.output.take().segments, this.nowMs, this.#shape);
      }
      this.nowMs += stepMs;
      this.#shared.clock.advance(stepMs);
      if (this.nowMs % 1000 === 0) server.tick(this.nowMs);
      for (const bytes of this.up.arrived(this.nowMs))
        server.receive(bytes, 0, bytes.length, this.nowMs);
      for (const bytes of this.down.arrived(this.nowMs)) {
        client.receive(bytes, bytes.length);
        this.#heardMs = this.nowMs;
      }
      if (client.streams === 0) this.#heardMs = this.nowMs;
      this.silentMsMax = Math.max(this.silentMsMax, this.nowMs - this.#heardMs);
    }
  }
}

test("a long request takes two round trips on a new connection, and one from then on", () => {
  for (const bytes of [100_000, 1_000_000, 1.5 * MiB]) {
    const link = new Link(long);
    assert.deepEqual([link.trips(bytes), link.trips(bytes), link.trips(bytes)], [2, 1, 1]);
    link.run(60_000);
    assert.equal(link.trips(bytes), 1, "also after a quiet minute");
  }
});

test("the requests of many writers soon take one round trip together", () => {
  for (const [calls, bytes] of [
    [32, 200_000],
    [1000, 5000],
  ] as const) {
    const link = new Link(long);
    const trips = Array.from({ length: 5 }, () => link.trips(bytes, { calls }));
    assert.deepEqual(trips.slice(2), [1, 1, 1], trips.join());
  }
});

test("a response of 30 MB takes six round trips at most, and two from then on", () => {
  const link = new Link(long);
  const trips = [0, 1].map(() => link.trips(1, { answerBytes: 30_000_000 }));
  assert.ok(trips[0]! <= 6 && trips[1] === 2, trips.join());
});

test("on a narrow link windows stay small, so that other calls do not queue behind much", () => {
  const link = new Link(narrow);
  link.trips(1, { answerBytes: 10_000_000 });
  link.trips(200_000, { calls: 32 });
  for (const { bytesMax } of [link.up, link.down]) assert.ok(bytesMax < 1.1 * MiB, `${bytesMax}`);
});

test("a client hears of the server while its request arrives over a narrow link", () => {
  const link = new Link(narrow);
  link.trips(1_000_000);
  link.trips(1_000_000);
  assert.ok(link.silentMsMax <= 150, `${link.silentMsMax} ms`);
});

test("a paused response receives no more than its window", () => {
  const link = new Link(long);
  const call = link.open(1, 10 * MiB);
  link.client.setPaused(call, true);
  link.run(1000);
  assert.equal(call.receivedBytes, MiB);
});

test("wide windows take a quarter of the budget at most, and idle or closed connections give theirs back", () => {
  const shared = sharedBy(16 * MiB);
  const links = [0, 1, 2, 3].map(() => new Link(long, shared));
  const warmTrips = (link: Link): number => [0, 1].map(() => link.trips(1_000_000))[1]!;
  assert.deepEqual(links.map(warmTrips), [1, 1, 4, 4]);
  links[0]!.run(12_000);
  assert.equal(warmTrips(links[2]!), 1);
  links[1]!.server.close();
  assert.equal(warmTrips(links[3]!), 1);
});

test("scarce memory takes wide windows back, and every request still arrives", () => {
  const shared = sharedBy(64 * MiB);
  const link = new Link(long, shared);
  for (let round = 0; round < 3; round++) link.trips(1_000_000, { calls: 8 });
  const other = shared.account.open({ progress: undefined, evict: () => {} });
  other.setHandlerBytes(30 * MiB);
  link.trips(1_000_000, { calls: 30 });
  assert.equal(link.server.windows.initialStreamWindow <= 65_535, true);
  other.close();
  assert.equal(shared.account.isShortOfWindow, false);
  assert.equal([0, 1].map(() => link.trips(1_000_000))[1], 1);
});
