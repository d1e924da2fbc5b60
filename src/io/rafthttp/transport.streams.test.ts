import assert from "node:assert/strict";
import { test } from "node:test";
import { concatBytes, hexOf } from "../../base/index.ts";
import {
  EntryType,
  type Message,
  MessageType,
  newEntry,
  newMessage,
} from "../../core/raft/index.ts";
import { FrameBuffer } from "./codec/frame-buffer.ts";
import {
  ask,
  type FakeCall,
  type FakeResponse,
  type FakeTransport,
  localId,
  peerId,
} from "./rafthttp.fixture.ts";
import { newEncoder } from "./stream/stream-type.ts";
import { fakeTransport, framesOf } from "./transport.fixture.ts";

const urls = ["http://10.0.0.2:2380", "http://10.0.0.3:2380"];
const messagePath = "/raft/stream/message/aa";
const msgAppPath = "/raft/stream/msgapp/aa";

function withPeer(...more: Parameters<typeof fakeTransport>): FakeTransport {
  const fake = fakeTransport(...more);
  fake.transport.addPeer(peerId, urls);
  return fake;
}

function toPeer(type: MessageType, index = 0): Message {
  const message = newMessage(type, peerId);
  message.from = localId;
  message.term = 3;
  message.index = index;
  return message;
}

/** The member bb asks for its streams. */
function attach(fake: FakeTransport, type: "message" | "msgapp"): FakeResponse {
  const { response } = ask(fake, "GET", `/raft/stream/${type}/bb`);
  assert.equal(response.status, 200);
  return response;
}

const lastCall = (fake: FakeTransport, path: string): FakeCall => fake.dialer.to(path).at(-1)!;

test("a stream request has the headers by which etcd identifies its members", () => {
  const fake = withPeer();
  const { request } = lastCall(fake, msgAppPath);
  assert.equal(request.url, "http://10.0.0.2:2380/raft/stream/msgapp/aa");
  assert.equal(request.method, "GET");
  assert.equal(request.connection, "own");
  assert.deepEqual(request.headers, {
    "X-Server-From": "aa",
    "X-Server-Version": "3.7.5",
    "X-Min-Cluster-Version": "3.0.0",
    "X-Etcd-Cluster-ID": "cc",
    "X-Raft-To": "bb",
    "X-PeerURLs": "http://10.0.0.1:2380",
  });
});

test("after a refusal the next URL is tried, at once and then ten times a second", () => {
  const fake = withPeer();
  const ats: string[] = [];
  for (let round = 0; round < 4; round++) {
    const call = lastCall(fake, messagePath);
    ats.push(`${fake.clock.nowMs()} ${call.request.url.slice(0, 15)}`);
    call.answer(404, "error sender not found\n", { "X-Server-Version": "3.7.5" });
    fake.clock.advance(round === 0 ? 0 : 100);
  }
  assert.deepEqual(ats, [
    "0 http://10.0.0.2",
    "0 http://10.0.0.3",
    "100 http://10.0.0.2",
    "200 http://10.0.0.3",
  ]);
});

test("stream messages reach raft, except link heartbeats", () => {
  const fake = withPeer();
  const call = lastCall(fake, messagePath);
  call.accept();
  assert.equal(fake.transport.activeSinceMs(peerId), 0);
  const vote = newMessage(MessageType.MsgVote, localId);
  vote.from = peerId;
  const linkHeartbeat = newMessage(MessageType.MsgHeartbeat, 0n);
  const bytes = framesOf(vote, linkHeartbeat, vote);
  call.events.onBytes(bytes.slice(0, 7));
  call.events.onBytes(bytes.slice(7));
  assert.deepEqual(
    fake.raft.messages.map(({ type }) => type),
    [MessageType.MsgVote, MessageType.MsgVote],
  );
});

test("a stream that is silent for five seconds is dead; link heartbeats keep it alive", () => {
  const fake = withPeer();
  const call = lastCall(fake, messagePath);
  call.accept();
  const heartbeat = framesOf(newMessage(MessageType.MsgHeartbeat, 0n));
  for (let second = 0; second < 8; second++) {
    fake.clock.advance(1_667);
    call.events.onBytes(heartbeat.slice());
  }
  assert.equal(call.isAborted, false);
  fake.clock.advance(4_999);
  assert.equal(call.isAborted, false);
  fake.clock.advance(1);
  assert.equal(call.isAborted, true);
  assert.equal(fake.transport.activeSinceMs(peerId), undefined);
  assert.equal(fake.dialer.to(messagePath).length, 2, "and is dialled anew");
});

for (const scheme of ["http", "https"]) {
  test(`a dial by ${scheme} that the network swallows is made again after seven seconds`, () => {
    const fake = fakeTransport();
    fake.transport.addPeer(peerId, [`${scheme}://10.0.0.2:2380`]);
    fake.clock.advance(6_999);
    assert.equal(fake.dialer.to(messagePath).length, 1);
    fake.clock.advance(1);
    assert.equal(fake.dialer.to(messagePath).length, 2);
  });
}

test("a stream that ends is not reported to raft, and a clean end leaves the peer active", () => {
  const fake = withPeer();
  lastCall(fake, messagePath).accept();
  lastCall(fake, messagePath).events.onEnd();
  assert.equal(fake.transport.activePeers(), 1);
  fake.clock.advance(0);
  lastCall(fake, messagePath).accept();
  lastCall(fake, messagePath).fail("ECONNRESET");
  assert.equal(fake.transport.activePeers(), 0);
  fake.clock.advance(100);
  lastCall(fake, messagePath).accept();
  lastCall(fake, messagePath).events.onBytes(new Uint8Array(8).fill(255));
  assert.deepEqual(fake.raft.notes, []);
  assert.equal(lastCall(fake, messagePath).isAborted, true);
});

test("status 410 means that this member was removed", () => {
  const fake = withPeer();
  lastCall(fake, messagePath).answer(410, "removed member\n", { "X-Server-Version": "3.7.5" });
  assert.deepEqual(fake.raft.notes, ["removed"]);
});

test("a stream is aborted if the server's version is invalid or older than 2.1, and accepted otherwise", () => {
  const fake = withPeer();
  for (const [version, isTaken] of [
    ["2.0.0", false],
    ["", false],
    ["nonsense", false],
    ["2.1.0", true],
    ["3.6.8", true],
    ["3.8.0-alpha.0", true],
  ] as const) {
    const call = lastCall(fake, messagePath);
    call.accept(version);
    assert.equal(call.isAborted, !isTaken, version);
    if (isTaken) call.events.onEnd();
    fake.clock.advance(1_000);
  }
});

test("appends use the msgapp stream, others the message stream, and the pipeline is the fallback", () => {
  const fake = withPeer();
  const types = [MessageType.MsgApp, MessageType.MsgHeartbeat, MessageType.MsgSnap];
  const send = (): void => fake.transport.send(types.map((type) => toPeer(type)));
  const posts = (): number => fake.dialer.to("2380/raft").length - fake.dialer.to("stream").length;
  send();
  assert.equal(posts(), 1, "the others wait for its answer");
  const messages = attach(fake, "message");
  send();
  assert.equal(posts(), 4, "those that waited, and the snapshot");
  assert.equal(
    messages.bytes.length,
    framesOf(toPeer(3), toPeer(8)).length,
    "both in the one stream",
  );
  const msgApps = attach(fake, "msgapp");
  send();
  assert.equal(msgApps.bytes[0], 2);
  assert.equal(messages.bytes.length, framesOf(toPeer(3), toPeer(8), toPeer(8)).length);
});

test("messages without a recipient, or to an unknown one, are dropped", () => {
  const fake = withPeer();
  const before = fake.dialer.calls.length;
  const toNobody = newMessage(MessageType.MsgHeartbeat, 0n);
  const toStranger = newMessage(MessageType.MsgHeartbeat, 0x99n);
  fake.transport.send([toNobody, toStranger]);
  assert.equal(fake.dialer.calls.length, before);
});

test("link heartbeats go out on both streams every third of five seconds", () => {
  const fake = withPeer();
  const messages = attach(fake, "message");
  const msgApps = attach(fake, "msgapp");
  fake.clock.advance(5_001);
  assert.equal(hexOf(messages.bytes), "00000000000000020808".repeat(3));
  assert.equal(hexOf(msgApps.bytes), "000000");
});

test("the messages of one send are written in a single write", () => {
  const fake = withPeer();
  const messages = attach(fake, "message");
  fake.transport.send([toPeer(8), toPeer(8), toPeer(8)]);
  assert.equal(messages.written.length, 1);
});

test("a blocked connection gets no writes until it drains, and is closed after five seconds", () => {
  const fake = withPeer();
  const messages = attach(fake, "message");
  messages.isWritable = false;
  fake.transport.send([toPeer(8)]);
  fake.transport.send([toPeer(8), toPeer(8)]);
  assert.equal(messages.written.length, 1);
  fake.clock.advance(4_000);
  messages.events!.onDrain();
  assert.equal(messages.written.length, 2, "all that waited, together");
  fake.clock.advance(4_999);
  assert.equal(messages.isAborted, false);
  fake.transport.send([toPeer(8)]);
  fake.clock.advance(1);
  assert.equal(messages.isAborted, true);
  assert.ok(fake.raft.notes.includes("unreachable 187"));
});

test("a blocked connection whose peer still takes bytes stays, until five seconds after the last", () => {
  const fake = withPeer();
  const messages = attach(fake, "message");
  const untilMs = fake.clock.nowMs() + 20_000;
  Object.assign(messages, {
    isWritable: false,
    sendProgress: () => Math.min(fake.clock.nowMs(), untilMs),
  });
  fake.transport.send([toPeer(8)]);
  fake.clock.advance(24_999);
  assert.equal(messages.isAborted, false);
  fake.clock.advance(1);
  assert.equal(messages.isAborted, true);
});

test("a full queue drops new messages and reports that to raft", () => {
  const fake = withPeer();
  const messages = attach(fake, "message");
  messages.isWritable = false;
  fake.transport.send([toPeer(8)]);
  fake.transport.send(Array.from({ length: 4_096 }, () => toPeer(8)));
  assert.deepEqual(fake.raft.notes, []);
  fake.transport.send([toPeer(8)]);
  assert.deepEqual(fake.raft.notes, ["unreachable 187"]);
  assert.equal(fake.transport.counters.of("bb").sentFailures, 1);
});

test("a new connection replaces the old one and starts with fresh state", () => {
  const fake = withPeer();
  const first = attach(fake, "msgapp");
  const append = toPeer(MessageType.MsgApp, 4);
  append.logTerm = 3;
  fake.transport.send([append, append]);
  assert.deepEqual([first.bytes[0], first.bytes.length > 20], [2, true]);
  const second = attach(fake, "msgapp");
  assert.equal(first.isEnded, true);
  fake.transport.send([append]);
  assert.equal(second.bytes[0], 2, "the first append of a connection is whole");
  first.events!.onClose();
  assert.deepEqual(fake.raft.notes, []);
  second.events!.onClose();
  assert.deepEqual(fake.raft.notes, ["unreachable 187"]);
});

test("a busy member accepts up to 4096 messages and 4096 proposals from one peer", () => {
  const fake = withPeer();
  fake.raft.isBusy = true;
  const call = lastCall(fake, messagePath);
  call.accept();
  const message = newMessage(MessageType.MsgHeartbeatResp, localId);
  message.from = peerId;
  const proposal = newMessage(MessageType.MsgProp, localId);
  proposal.from = peerId;
  for (let at = 0; at < 4_100; at++) call.events.onBytes(framesOf(message));
  assert.equal(fake.raft.messages.length, 4_096);
  for (let at = 0; at < 4_100; at++) call.events.onBytes(framesOf(proposal));
  assert.equal(fake.raft.messages.length, 2 * 4_096);
  assert.equal(fake.transport.counters.of("bb").receivedFailures, 8);
  fake.raft.settle();
  call.events.onBytes(framesOf(message));
  assert.equal(fake.raft.messages.length, 2 * 4_096 + 1);
});

test("after the stop nothing is open, nothing is dialled and nothing waits", () => {
  const fake = withPeer();
  const messages = attach(fake, "message");
  lastCall(fake, msgAppPath).accept();
  fake.transport.send([toPeer(MessageType.MsgSnap)]);
  fake.transport.stop();
  assert.equal(messages.isEnded, true);
  assert.ok(fake.dialer.calls.every(({ isAborted }) => isAborted));
  assert.equal(fake.dialer.isClosed, true);
  const before = fake.dialer.calls.length;
  fake.clock.advance(60_000);
  assert.equal(fake.dialer.calls.length, before);
});

test("a peer is reported down once, at the second failed dial, unless it still reads our stream", () => {
  for (const isReading of [false, true]) {
    const fake = withPeer();
    lastCall(fake, messagePath).accept();
    if (isReading) attach(fake, "message");
    const reports = [1, 2, 3, 4].map(() => {
      lastCall(fake, messagePath).fail("ECONNRESET");
      fake.clock.advance(100);
      return fake.raft.notes.filter((note) => note === "down 187").length;
    });
    assert.deepEqual(reports, isReading ? [0, 0, 0, 0] : [0, 0, 1, 1]);
  }
});

function withEntry(type: MessageType, index: number): Message {
  const data = new Uint8Array(1 + ((index * 7919) % 30_000)).fill(index);
  const entry = { ...newEntry(EntryType.EntryNormal, data), index: index + 1, term: 3 };
  return { ...toPeer(type, index), logTerm: 3, entries: [entry] };
}

for (const [stream, type] of [
  ["msgapp", MessageType.MsgApp],
  ["message", MessageType.MsgProp],
] as const) {
  test(`a ${stream} stream reuses its memory, but only after the connection has sent it`, () => {
    const fake = withPeer();
    const response = attach(fake, stream);
    Object.assign(response, { isFlushed: () => response.written.length === 0 });
    const encoder = newEncoder(stream);
    const expected = new FrameBuffer();
    const slabs = new Set<ArrayBufferLike>();
    let index = 0;
    for (const count of [1, 1, 10, 3, 12, 1, 12, 12, 2]) {
      for (const end = index + count; index < end; index++) {
        encoder.append(withEntry(type, index), expected);
        fake.transport.send([withEntry(type, index)]);
      }
      assert.deepEqual(response.bytes, concatBytes(expected.take()));
      for (const { buffer } of response.written.splice(0)) slabs.add(buffer);
      for (const slab of slabs) new Uint8Array(slab).fill(0xff);
    }
    assert.ok(slabs.size <= 5, `${slabs.size} slabs were allocated`);
  });
}

test("a new connection does not overwrite what the replaced connection is still sending", () => {
  const fake = withPeer();
  const replaced = attach(fake, "message");
  fake.transport.send([withEntry(MessageType.MsgProp, 1)]);
  Object.assign(attach(fake, "message"), { isFlushed: () => true });
  fake.transport.send([withEntry(MessageType.MsgProp, 2)]);
  assert.deepEqual(replaced.bytes, framesOf(withEntry(MessageType.MsgProp, 1)));
});
