// A transport on fake ports that is checked for leaks after each test. The transport's counts are
// private, so the check fills each queue and budget, and verifies that its full capacity is
// available.
import assert from "node:assert/strict";
import { afterEach } from "node:test";
import { concatBytes } from "../../base/index.ts";
import { type Message, MessageType, newMessage } from "../../core/raft/index.ts";
import { FrameBuffer } from "./codec/frame-buffer.ts";
import { appendMessage } from "./codec/message-codec.ts";
import { defaultTransportLimits } from "./ports.ts";
import {
  ask,
  type FakeCall,
  type FakeTransport,
  localId,
  peerId,
  uncheckedTransport,
} from "./rafthttp.fixture.ts";

/** The sizes of etcd's queues (peer.go, stream.go, pipeline.go). */
const queueMax = 4_096;
const pipelineRoom = { posts: 4, waiting: 64 };

const made: FakeTransport[] = [];

export function fakeTransport(...more: Parameters<typeof uncheckedTransport>): FakeTransport {
  const fake = uncheckedTransport(...more);
  made.push(fake);
  return fake;
}

afterEach(() => {
  for (const fake of made.splice(0)) assertReleased(fake);
});

export function framesOf(...messages: readonly Message[]): Uint8Array {
  const frames = new FrameBuffer();
  for (const message of messages) appendMessage(message, frames);
  return concatBytes(frames.take());
}

/** Returns the calls that have not ended, and whose URL ends like this. */
export const openCalls = ({ dialer }: FakeTransport, end = ""): FakeCall[] =>
  dialer.calls.filter(({ isOpen, request }) => isOpen && request.url.endsWith(end));

function assertReleased(fake: FakeTransport): void {
  const { transport, dialer, clock, asked } = fake;
  if (!dialer.isClosed) {
    endEverything(fake);
    assertGauges(fake, ["snapshotsBeingSent", "snapshotsBeingReceived"]);
    assertPeerHasRoom(fake);
    assertHandlersHaveRoom(fake);
    transport.stop();
  }
  assertGauges(fake, ["snapshotsBeingSent", "snapshotsBeingReceived", "active"]);
  const left = {
    timers: clock.timerCount,
    calls: openCalls(fake).map(({ request }) => request.url),
    // The HTTP server ends a post whose body is still being read.
    responses: asked
      .filter(({ request, response }) => request.path !== "/raft" && response.isOpen)
      .map(({ request }) => request.path),
  };
  assert.deepEqual(
    left,
    { timers: 0, calls: [], responses: [] },
    leak("the stop leaves something"),
  );
}

const leak = (what: string): string => `after this test, ${what} (transport.fixture.ts)`;

function assertGauges(
  { transport }: FakeTransport,
  names: readonly ("snapshotsBeingSent" | "snapshotsBeingReceived" | "active")[],
): void {
  for (const [label, counters] of transport.counters.entries()) {
    for (const name of names) {
      assert.equal(counters[name], 0, leak(`${name} of ${label} is ${counters[name]}`));
    }
  }
}

/**
 * Ends the requests that the test has left open. Requests that have already ended get no further
 * event, because that could hide a leak.
 */
function endEverything(fake: FakeTransport): void {
  const { raft, asked } = fake;
  Object.assign(raft, { isBusy: false, refusal: undefined, removed: 0n });
  raft.settle();
  for (const { request, response } of asked.filter((one) => one.response.isOpen)) {
    if (response.events === undefined) request.body?.onError(new Error("reset"));
    else response.events.onClose();
  }
  // A failed post starts the next one that waits.
  for (let call = openCalls(fake)[0]; call !== undefined; call = openCalls(fake)[0]) {
    call.fail("ECONNRESET");
  }
}

function assertPeerHasRoom(fake: FakeTransport): void {
  const { response } = ask(fake, "GET", "/raft/stream/message/bb");
  // The transport has no such peer.
  if (response.status === 404) return;
  response.events!.onClose();
  const room = {
    msgapp: streamRoom(fake, "msgapp", MessageType.MsgApp),
    message: streamRoom(fake, "message", MessageType.MsgHeartbeat),
    pipeline: pipelineRoomOf(fake),
    ...receiveRoom(fake),
  };
  const whole = {
    msgapp: queueMax,
    message: queueMax,
    pipeline: pipelineRoom,
    received: queueMax,
    proposed: queueMax,
  };
  assert.deepEqual(room, whole, leak(`the peer's queues take ${JSON.stringify(room)}`));
}

/** Sends more than any queue takes, and returns how many messages were not dropped. */
function flood({ transport }: FakeTransport, type: MessageType, count: number): number {
  const counters = transport.counters.of("bb");
  const before = counters.sentFailures;
  transport.send(Array<Message>(count).fill(newMessage(type, peerId)));
  return count - (counters.sentFailures - before);
}

function streamRoom(fake: FakeTransport, stream: string, type: MessageType): number {
  const { response } = ask(fake, "GET", `/raft/stream/${stream}/bb`);
  response.isWritable = false;
  flood(fake, type, 1);
  assert.ok(response.written.length > 0, leak(`a new ${stream} stream sends nothing`));
  const room = flood(fake, type, queueMax + 1);
  response.events!.onClose();
  return room;
}

function pipelineRoomOf(fake: FakeTransport): typeof pipelineRoom {
  const answerAll = (): void => {
    for (let call; (call = openCalls(fake, "/raft")[0]) !== undefined;) call.answer(204);
  };
  // Only an active peer gets several posts at a time.
  flood(fake, MessageType.MsgHeartbeat, 1);
  answerAll();
  const taken = flood(fake, MessageType.MsgHeartbeat, 100);
  const posts = openCalls(fake, "/raft").length;
  answerAll();
  return { posts, waiting: taken - posts };
}

const tooMany = (type: MessageType): Uint8Array =>
  framesOf(...Array<Message>(queueMax + 1).fill({ ...newMessage(type, localId), from: peerId }));
const tooManyMessages = tooMany(MessageType.MsgHeartbeatResp);
const tooManyProposals = tooMany(MessageType.MsgProp);

function receiveRoom(fake: FakeTransport): { received: number; proposed: number } {
  const { raft, clock, limits } = fake;
  clock.advance(2 * limits.dialIntervalMs);
  const dials = ["msgapp", "message"].map((type) => openCalls(fake, `/stream/${type}/aa`));
  const counts = dials.map(({ length }) => length);
  assert.deepEqual(counts, [1, 1], leak(`the two streams have ${counts.join(" and ")} dials`));
  const stream = dials[1]![0]!;
  stream.accept();
  raft.isBusy = true;
  const taken = (bytes: Uint8Array): number => {
    const before = raft.messages.length;
    stream.events.onBytes(bytes);
    return raft.messages.length - before;
  };
  return { received: taken(tooManyMessages), proposed: taken(tooManyProposals) };
}

/** Nothing reads or writes these bytes, so they take no memory. */
const zeros = new Uint8Array(defaultTransportLimits.postBytesMax);

function assertHandlersHaveRoom(fake: FakeTransport): void {
  const { postBytesMax, postBytesMaxTogether, snapshotReceptionsMax } = fake.limits;
  const takes = (bytes: number): boolean => {
    const { request, response } = ask(fake, "POST", "/raft");
    request.body!.onBytes(zeros.subarray(0, bytes));
    return response.isOpen;
  };
  for (let left = postBytesMaxTogether; left > 0; left -= postBytesMax) {
    assert.ok(takes(Math.min(left, postBytesMax)), leak("bytes of posts are still counted"));
  }
  assert.ok(!takes(1), leak("bytes of posts were released twice"));
  const receptions = Array.from({ length: snapshotReceptionsMax + 1 }, () =>
    ask(fake, "POST", "/raft/snapshot"),
  ).filter(({ response }) => response.isOpen).length;
  assert.equal(receptions, snapshotReceptionsMax, leak(`${receptions} snapshots can be received`));
}
