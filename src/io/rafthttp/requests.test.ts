import assert from "node:assert/strict";
import { test } from "node:test";
import { decodeUtf8, peerUrls } from "../../base/index.ts";
import { decodeMessage, encodeMessage } from "../../core/proto/index.ts";
import { type Message, MessageType, newMessage } from "../../core/raft/index.ts";
import {
  ask,
  type FakeCall,
  type FakeTransport,
  localId,
  peerHeaders,
  peerId,
} from "./rafthttp.fixture.ts";
import { fakeTransport } from "./transport.fixture.ts";
import { UrlPicker } from "./url-picker.ts";
import { TransportCounters } from "./counters.ts";

const url = "http://10.0.0.2:2380";

function withPeer(...more: Parameters<typeof fakeTransport>): FakeTransport {
  const fake = fakeTransport(...more);
  fake.transport.addPeer(peerId, [url]);
  return fake;
}

const posts = (fake: FakeTransport): FakeCall[] =>
  fake.dialer.calls.filter(({ request }) => request.url === `${url}/raft`);

function toPeer(index: number, type: MessageType = MessageType.MsgVote): Message {
  const message = newMessage(type, peerId);
  message.from = localId;
  message.index = index;
  return message;
}

const textOf = (bytes: Uint8Array): string => decodeUtf8(bytes)!;

test("four posts are in flight and 64 are queued; the next message is dropped", () => {
  const fake = withPeer();
  fake.transport.send([toPeer(0)]);
  posts(fake)[0]!.answer(204);
  fake.transport.send(Array.from({ length: 68 }, (_, index) => toPeer(1 + index)));
  assert.equal(posts(fake).length, 1 + 4);
  assert.deepEqual(fake.raft.notes, []);
  fake.transport.send([toPeer(69)]);
  assert.deepEqual(fake.raft.notes, ["unreachable 187"]);
  for (let at = 1; at < 69; at++) posts(fake)[at]!.answer(204);
  const sent = posts(fake).map(({ request }) => decodeMessage(request.body as Uint8Array).index);
  assert.deepEqual(
    sent,
    Array.from({ length: 69 }, (_, index) => index),
  );
});

test("an unresponsive member gets one post at a time, and four after its first response", () => {
  const fake = withPeer();
  fake.transport.send(Array.from({ length: 9 }, (_, index) => toPeer(index)));
  assert.equal(posts(fake).length, 1);
  posts(fake)[0]!.fail("ECONNREFUSED");
  assert.equal(posts(fake).length, 2);
  posts(fake)[1]!.answer(204);
  assert.equal(posts(fake).length, 2 + 4);
});

test("a post has the content type and the sender's headers", () => {
  const fake = withPeer();
  fake.transport.send([toPeer(1)]);
  const { request } = posts(fake)[0]!;
  assert.equal(request.method, "POST");
  assert.equal(request.connection, "pooled");
  assert.deepEqual(request.headers, {
    "Content-Type": "application/protobuf",
    "X-Server-From": "aa",
    "X-Server-Version": "3.7.5",
    "X-Min-Cluster-Version": "3.0.0",
    "X-Etcd-Cluster-ID": "cc",
    "X-PeerURLs": "http://10.0.0.1:2380",
  });
});

test("each status of a post's response is reported to raft correctly", () => {
  for (const [status, text, notes] of [
    [204, "", ["snapshot to 187 finished"]],
    [403, "", ["unreachable 187", "snapshot to 187 failed", "removed"]],
    [412, "cluster ID mismatch\n", ["unreachable 187", "snapshot to 187 failed"]],
    [500, "error processing raft message\n", ["unreachable 187", "snapshot to 187 failed"]],
  ] as const) {
    const fake = withPeer();
    fake.transport.send([toPeer(1, MessageType.MsgSnap)]);
    posts(fake)[0]!.answer(status, text);
    assert.deepEqual(fake.raft.notes, notes, String(status));
    assert.equal(fake.transport.activePeers(), status === 204 ? 1 : 0);
  }
});

test("a post that gets no response times out", () => {
  const fake = withPeer();
  fake.transport.send([toPeer(1)]);
  fake.clock.advance(30_000);
  assert.equal(posts(fake)[0]!.isAborted, true);
  assert.deepEqual(fake.raft.notes, ["down 187", "unreachable 187"]);
});

test("a posted message gets its response once raft has accepted it", () => {
  const fake = withPeer();
  fake.raft.isBusy = true;
  const { request, response } = ask(fake, "POST", "/raft");
  const bytes = encodeMessage(toPeer(7));
  request.body!.onBytes(bytes.slice(0, 2));
  request.body!.onBytes(bytes.slice(2));
  request.body!.onEnd();
  assert.equal(fake.raft.messages[0]!.index, 7);
  assert.equal(response.status, 0);
  fake.raft.settle();
  assert.deepEqual([response.status, response.headers["X-Etcd-Cluster-ID"]], [204, "cc"]);
});

test("a refusal by raft is status 500, never 403, which would stop a Go sender", () => {
  const fake = withPeer();
  fake.raft.refusal = new Error("cannot process message from removed member");
  const { request, response } = ask(fake, "POST", "/raft");
  request.body!.onBytes(encodeMessage(toPeer(7)));
  request.body!.onEnd();
  assert.equal(response.status, 500);
  assert.equal(textOf(response.bytes), "error processing raft message\n");
});

test("bodies have a limit, one by one and together", () => {
  const fake = withPeer({ limits: { postBytesMax: 100, postBytesMaxTogether: 150 } });
  const tooLarge = ask(fake, "POST", "/raft");
  tooLarge.request.body!.onBytes(new Uint8Array(101));
  assert.deepEqual([tooLarge.response.status, tooLarge.response.isAborted], [400, true]);
  const first = ask(fake, "POST", "/raft");
  first.request.body!.onBytes(new Uint8Array(90));
  const second = ask(fake, "POST", "/raft");
  second.request.body!.onBytes(new Uint8Array(90));
  assert.equal(second.response.status, 400);
  assert.equal(textOf(second.response.bytes), "error reading raft message\n");
  first.request.body!.onError(new Error("gone"));
  const third = ask(fake, "POST", "/raft");
  third.request.body!.onBytes(new Uint8Array(90));
  assert.equal(third.response.status, 0);
});

test("a removed member is told so, and an invalid version is refused", () => {
  const fake = withPeer();
  fake.raft.removed = 0x77n;
  const removed = ask(fake, "GET", "/raft/stream/message/77").response;
  assert.deepEqual([removed.status, textOf(removed.bytes)], [410, "removed member\n"]);
  const headers = { ...peerHeaders, "X-Server-Version": "three" };
  const unreadable = ask(fake, "GET", "/raft/stream/message/bb", headers).response;
  assert.deepEqual([unreadable.status, textOf(unreadable.bytes)], [412, "incompatible version\n"]);
});

test("messages are posted to unknown members that give valid URLs, up to a limit of such members", () => {
  const fake = fakeTransport({ limits: { remotesMax: 2 } });
  const introduce = (id: string, urls: string): void => {
    const headers = { ...peerHeaders, "X-Server-From": id, "X-PeerURLs": urls };
    ask(fake, "POST", "/raft", headers);
  };
  const reach = (id: bigint): number => {
    const before = fake.dialer.calls.length;
    fake.transport.send([newMessage(MessageType.MsgHeartbeat, id)]);
    return fake.dialer.calls.length - before;
  };
  introduce("1", "ftp://10.0.0.7:1");
  introduce("2", "http://10.0.0.7:1/path");
  introduce("3", "http://10.0.0.7");
  introduce("4", "http://10.0.0.7:2380,https://10.0.0.8:2380");
  introduce("5", "http://10.0.0.7:2380");
  introduce("6", "http://10.0.0.7:2380");
  assert.deepEqual([1n, 2n, 3n, 4n, 5n, 6n].map(reach), [0, 0, 0, 1, 1, 0]);
});

test("URLs are sorted, and taken in turn only when the one in use failed", () => {
  const urls = peerUrls(["http://b:1", " http://a:1 "])!;
  assert.deepEqual(urls, ["http://a:1", "http://b:1"]);
  const picker = new UrlPicker(urls);
  picker.unreachable("http://b:1");
  assert.equal(picker.pick(), "http://a:1");
  picker.unreachable("http://a:1");
  picker.unreachable("http://a:1");
  assert.equal(picker.pick(), "http://b:1");
  picker.update(["unix://socket:1"]);
  assert.equal(picker.pick(), "unix://socket:1");
});

test("probes measure round-trip time and clock drift, and change the URL after a failure", () => {
  const fake = fakeTransport();
  fake.transport.addPeer(peerId, [url, "http://10.0.0.3:2380"]);
  const probes = (): FakeCall[] => fake.dialer.to("/raft/probing");
  fake.clock.advance(4_000);
  assert.deepEqual(
    probes().map(({ request }) => request.connection),
    ["pooled", "own"],
  );
  fake.clock.advance(80);
  const now = new Date(fake.clock.wallMs() - 540).toISOString();
  probes()[0]!.answer(200, `{"OK":true,"Now":"${now}"}\n`);
  assert.deepEqual(fake.transport.roundTrip(peerId), { smoothedMs: 80, clockDriftMs: 500 });
  probes()[1]!.answer(503);
  fake.clock.advance(4_000);
  assert.deepEqual(
    probes().map(({ request }) => request.url),
    [
      `${url}/raft/probing`,
      `${url}/raft/probing`,
      `${url}/raft/probing`,
      "http://10.0.0.3:2380/raft/probing",
    ],
  );
  const { response } = ask(fake, "POST", "/raft/probing", {});
  assert.match(textOf(response.bytes), /^\{"OK":true,"Now":"\d{4}-.*Z"\}\n$/);
});

test("a healthy peer is probed on a new connection only twice a minute", () => {
  const fake = fakeTransport();
  fake.transport.addPeer(peerId, [url]);
  const probes = (): FakeCall[] => fake.dialer.to("/raft/probing");
  /** Answers the probes of a minute, and returns how many of them dialled. */
  const dialsInMinute = (status: number): number => {
    const before = probes().length;
    for (let round = 0; round < 15; round++) {
      const answered = probes().length;
      fake.clock.advance(4_000);
      const body = `{"OK":true,"Now":"${new Date(fake.clock.wallMs()).toISOString()}"}`;
      for (const probe of probes().slice(answered)) probe.answer(status, body);
    }
    return probes()
      .slice(before)
      .filter(({ request }) => request.connection === "own").length;
  };
  assert.equal(dialsInMinute(200), 2);
  assert.equal(dialsInMinute(503), 14, "after a failure, every four seconds");
});

test("the number of per-peer counters is bounded, because a sender can claim any name", () => {
  const counters = new TransportCounters();
  for (let at = 0; at < 5_000; at++) counters.of(`10.0.0.1:${at}`).receivedFailures++;
  assert.equal([...counters.entries()].length, 1_025);
  assert.equal(counters.of("OTHER").receivedFailures, 5_000 - 1_024);
});
