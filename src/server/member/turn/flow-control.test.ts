import assert from "node:assert/strict";
import { test } from "node:test";
import { followingServer } from "../follower.fixture.ts";
import { leadingServer, testBackendHost, testMemberId } from "../member.fixture.ts";
import { EtcdError } from "../../../core/errors/index.ts";
import {
  encodeInternalRaftRequest,
  encodePutRequest,
  makeInternalRaftRequest,
  makePutRequest,
  makeRequestHeader,
} from "../../../core/proto/index.ts";
import { EntryType, MessageType, newEntry, newMessage } from "../../../core/raft/index.ts";
import type { BackendHost, DurableBackend } from "../backend-host.ts";
import type { Settled } from "./raft-loop.ts";

const MiB = 1024 * 1024;
const options = { maxRequestBytes: 2 * MiB };
const request = (bytes: number) =>
  makePutRequest({ key: Uint8Array.of(1), value: new Uint8Array(bytes) });
const put = (bytes = 1): Uint8Array => encodePutRequest(request(bytes));
const foreignPut = encodeInternalRaftRequest(
  makeInternalRaftRequest({
    header: makeRequestHeader({ ID: 7n }),
    request: { case: "put", value: put() },
  }),
);

/** Creates a database whose backlog the test controls, and a list that collects proposals' outcomes. */
function fixture() {
  const durable = { isBacklogged: false, maybeCommit: () => false, trimCaches: () => {} };
  const backend: BackendHost = {
    ...testBackendHost(),
    durable: durable as unknown as DurableBackend,
  };
  const answers: string[] = [];
  const settle = (outcome: Settled): void => {
    answers.push(outcome instanceof EtcdError ? outcome.message : "ok");
  };
  return { durable, backend, answers, settle };
}

function follower() {
  const made = fixture();
  return { ...made, ...followingServer(options, { backend: made.backend }) };
}

test("while the database is backlogged, writes wait and reads do not; the writes succeed afterwards", () => {
  const { durable, backend, answers, settle } = fixture();
  const { server, clock } = leadingServer(options, { backend });
  const { committedIndex } = server.loop;
  durable.isBacklogged = true;
  for (let count = 0; count < 3; count++) server.loop.propose("upkeep", "put", put(), settle);
  const entries = [newEntry(EntryType.EntryNormal, foreignPut)];
  server.loop.receive({ ...newMessage(MessageType.MsgProp, testMemberId), from: 2n, entries });
  server.loop.readIndex((error) => answers.push(`read ${error?.message ?? "ok"}`));
  clock.advance(3000);
  assert.deepEqual([answers, server.loop.committedIndex], [["read ok"], committedIndex]);
  durable.isBacklogged = false;
  server.loop.wake();
  clock.settle();
  assert.deepEqual([answers, server.store.currentRevision], [["read ok", "ok", "ok", "ok"], 5]);
});

test("a write that waited for its whole timeout fails, and is never applied", () => {
  const { durable, backend, answers, settle } = fixture();
  const { server, clock } = leadingServer(options, { backend });
  durable.isBacklogged = true;
  server.loop.propose("upkeep", "put", put(), settle);
  clock.advance(7200);
  durable.isBacklogged = false;
  clock.advance(200);
  assert.deepEqual([answers, server.store.currentRevision], [["etcdserver: request timed out"], 1]);
});

test("proposeAtOnce overtakes waiting proposals", () => {
  const { durable, backend, answers, settle } = fixture();
  const { server, clock } = leadingServer(options, { backend });
  durable.isBacklogged = true;
  server.loop.propose("upkeep", "put", put(), () => assert.fail("it waits"));
  server.loop.request(() => server.loop.proposeAtOnce("put", put(), settle));
  clock.settle();
  assert.deepEqual(answers, ["ok"]);
});

test("a leader with a slow disk appends 16 MiB, and accepts more as that is applied", () => {
  const { backend, answers, settle } = fixture();
  const { server, clock, wal } = leadingServer(options, { backend });
  wal.completesAtOnce = false;
  for (let count = 0; count < 80; count++) server.loop.propose("upkeep", "put", put(MiB), settle);
  clock.settle();
  assert.equal(wal.saves.flatMap(({ entries }) => entries).length, 16);
  while (wal.saves.length > 0) {
    wal.finish();
    clock.settle();
  }
  assert.deepEqual([answers.length, [...new Set(answers)]], [80, ["ok"]]);
});

test("a flood of forwarded proposals does not overtake the leader's own", () => {
  const { backend, answers, settle } = fixture();
  const { server, clock, wal } = leadingServer(options, { backend });
  const data = encodeInternalRaftRequest(
    makeInternalRaftRequest({
      header: makeRequestHeader({ ID: 7n }),
      request: { case: "put", value: put(MiB) },
    }),
  );
  const forward = (): void => {
    const entries = [newEntry(EntryType.EntryNormal, data)];
    server.loop.receive({ ...newMessage(MessageType.MsgProp, testMemberId), from: 2n, entries });
    clock.advance(1);
  };
  wal.completesAtOnce = false;
  for (let count = 0; count < 20; count++) forward();
  for (let count = 0; count < 10; count++) server.loop.propose("upkeep", "put", put(MiB), settle);
  const finishOne = (): void => {
    while (wal.saves[0]?.entries.length === 0) wal.finish();
    wal.finish();
  };
  while (answers.length < 10 && server.store.currentRevision < 60) {
    clock.advance(1);
    forward();
    finishOne();
  }
  assert.equal(answers.length, 10);
  assert.ok(server.store.currentRevision <= 33, `revision ${server.store.currentRevision}`);
});

test("a backlogged follower responds to heartbeats, and processes appends later, in order", () => {
  const { durable, server, clock, sent, receive } = follower();
  const first = server.loop.appliedIndex;
  durable.isBacklogged = true;
  for (let index = first + 1; index <= first + 3; index++) {
    const entries = [{ ...newEntry(EntryType.EntryNormal, foreignPut), index, term: 2 }];
    const logTerm = index === first + 1 ? 1 : 2;
    receive(MessageType.MsgApp, { index: index - 1, logTerm, commit: index, entries });
  }
  receive(MessageType.MsgHeartbeat);
  assert.deepEqual(
    sent.splice(0).map(({ type }) => type),
    [MessageType.MsgHeartbeatResp],
  );
  assert.equal(server.store.currentRevision, 1);
  durable.isBacklogged = false;
  server.loop.wake();
  clock.settle();
  assert.equal(server.store.currentRevision, 4);
  assert.ok(sent.length > 0 && sent.every(({ reject }) => !reject));
});

test("a follower accepts 32 MiB of missed entries ahead of what it has applied", () => {
  const { server, clock, wal, receive } = follower();
  const data = encodeInternalRaftRequest(
    makeInternalRaftRequest({ request: { case: "put", value: put(MiB) } }),
  );
  const first = server.loop.appliedIndex;
  // Nothing is applied before it is synced.
  wal.completesAtOnce = false;
  for (let index = first + 1; index <= first + 90; index++) {
    const entries = [{ ...newEntry(EntryType.EntryNormal, data), index, term: 2 }];
    const logTerm = index === first + 1 ? 1 : 2;
    receive(MessageType.MsgApp, { index: index - 1, logTerm, commit: first + 90, entries });
  }
  assert.equal(wal.saves.flatMap(({ entries }) => entries).length, 32);
  while (wal.saves.length > 0) {
    wal.finish();
    clock.settle();
    assert.ok(wal.saves.flatMap(({ entries }) => entries).length <= 32);
  }
  assert.equal(server.loop.appliedIndex, first + 90);
});

test("a follower forwards 16 MiB at a time, also to a new leader", () => {
  const { server, clock, commit, forwarded, answers, settle } = follower();
  for (let count = 0; count < 20; count++) server.loop.propose("upkeep", "put", put(MiB), settle);
  clock.settle();
  assert.equal(forwarded(2).length, 16);
  commit(3);
  assert.deepEqual([forwarded(3).length, answers], [16, []]);
});

test("a follower forwards the rest as its writes are applied", () => {
  const { server, clock, commit, forwarded, answers, settle } = follower();
  for (let count = 0; count < 18; count++) server.loop.propose("upkeep", "put", put(MiB), settle);
  clock.settle();
  commit(2, forwarded(2)[0]);
  assert.deepEqual([forwarded(2).length, answers], [17, ["ok"]]);
});

test("a write that the old leader dropped goes to the new one, before newer writes", () => {
  const { server, clock, receive, commit, forwarded, answers, settle } = follower();
  for (const bytes of [1, 2]) server.loop.propose("upkeep", "put", put(bytes), settle);
  clock.settle();
  receive(MessageType.MsgHeartbeat, { from: 3n, term: 3 });
  server.loop.propose("upkeep", "put", put(3), settle);
  clock.advance(300);
  assert.deepEqual(forwarded(3), [], "the new leader may yet commit the old one's entries");
  commit(3);
  assert.deepEqual(forwarded(3).slice(0, 2), forwarded(2));
  assert.deepEqual([forwarded(3).length, answers], [3, []]);
});

test("after a leader change, only the writes that were lost are proposed again", () => {
  const { server, clock, commit, forwarded, answers, settle } = follower();
  for (const bytes of [1, 2]) server.loop.propose("upkeep", "put", put(bytes), settle);
  clock.settle();
  const [kept, dropped] = forwarded(2);
  commit(2, kept);
  commit(3);
  assert.deepEqual([forwarded(3), answers], [[dropped], ["ok"]]);
  commit(3, dropped);
  assert.deepEqual([answers, server.store.currentRevision], [["ok", "ok"], 3]);
});

test("a lost proposeAtOnce proposal fails immediately, and is not sent to the next leader", () => {
  const { server, clock, commit, forwarded, answers, settle } = follower();
  server.loop.proposeAtOnce("put", put(), settle);
  clock.settle();
  commit(3);
  const lost = "etcdserver: request timed out, possibly due to previous leader failure";
  assert.deepEqual([forwarded(3), answers], [[], [lost]]);
});

// In etcd, a leader that has stalled passes such a write on when it wakes up.
test("a forwarded write whose client still waits goes to the next leader, also after a long election", () => {
  const { server, clock, receive, commit, forwarded, answers, settle } = follower();
  server.loop.propose("upkeep", "put", put(), settle);
  clock.advance(2500);
  receive(MessageType.MsgVote, { from: 3n, term: 3 });
  commit(3);
  assert.deepEqual([forwarded(3), answers], [forwarded(2), []]);
  commit(3, forwarded(3)[0]);
  assert.deepEqual(answers, ["ok"]);
});

test("clients are told of a missing leader in an election, but not in a transfer", () => {
  const { server, clock, receive } = follower();
  const context = new TextEncoder().encode("CampaignTransfer");
  receive(MessageType.MsgVote, { from: 3n, term: 3, context, index: 99, logTerm: 2 });
  assert.deepEqual([server.loop.lead, server.loop.lacksLeader], [0n, false]);
  clock.advance(600);
  assert.equal(server.loop.lacksLeader, true);
});

test("during a transfer, the new leader's clients are not told that there is no leader", () => {
  const { server, receive } = follower();
  receive(MessageType.MsgTimeoutNow);
  assert.deepEqual([server.loop.lead, server.loop.lacksLeader], [0n, false]);
});

// The transport counts a message until it is settled, and drops a peer's further messages at 4,096.
test("each message of another member is settled once, whether it is taken, held or dropped", () => {
  const entries = [newEntry(EntryType.EntryNormal, new Uint8Array(MiB))];
  const messages = [
    { ...newMessage(MessageType.MsgApp, testMemberId), term: 1 },
    { ...newMessage(MessageType.MsgHeartbeatResp, testMemberId), term: 1 },
    { ...newMessage(MessageType.MsgReadIndex, testMemberId), entries },
    // More than can be held.
    ...Array.from({ length: 70 }, () => ({
      ...newMessage(MessageType.MsgProp, testMemberId),
      entries,
    })),
  ];
  for (const state of ["following", "behind", "without a leader", "with a late leader"]) {
    const { server, clock, durable, receive } = follower();
    durable.isBacklogged = state === "behind";
    if (state.startsWith("with")) receive(MessageType.MsgTimeoutNow);
    const settled = messages.map(() => 0);
    for (const [at, message] of messages.entries())
      server.loop.receive({ ...message, from: 2n }, () => settled[at]!++);
    clock.settle();
    assert.equal(settled.includes(0), state.startsWith("with"), `${state}: some wait`);
    if (state === "with a late leader") receive(MessageType.MsgHeartbeat, { from: 3n, term: 3 });
    clock.advance(10_000);
    assert.deepEqual(new Set(settled), new Set([1]), state);
  }
});
