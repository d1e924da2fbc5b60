import assert from "node:assert/strict";
import { test } from "node:test";
import { EtcdError } from "../../../core/errors/index.ts";
import {
  decodeInternalRaftRequest,
  encodeInternalRaftRequest,
  encodePutRequest,
  makeInternalRaftRequest,
  makePutRequest,
  makeRequestHeader,
} from "../../../core/proto/index.ts";
import {
  EntryType,
  type Message,
  MessageType,
  newEntry,
  newMessage,
} from "../../../core/raft/index.ts";
import { encodeUtf8, InvariantError } from "../../../base/index.ts";
import type { Settled } from "./raft-loop.ts";
import { leadingServer, testMemberId, testServer } from "../member.fixture.ts";

const put = (key: string, valueBytes = 1): Uint8Array =>
  encodePutRequest(makePutRequest({ key: encodeUtf8(key), value: new Uint8Array(valueBytes) }));

const textOf = (outcome: Settled): string =>
  outcome instanceof EtcdError ? outcome.message : `revision ${outcome.revision}`;

const answers: string[] = [];
const record = (outcome: Settled): unknown => answers.push(textOf(outcome));

test("nothing is acknowledged before the log says that it is durable", () => {
  const { server, clock, wal } = leadingServer();
  const outcomes: string[] = [];
  wal.completesAtOnce = false;
  server.loop.propose("upkeep", "put", put("a"), (outcome) => outcomes.push(textOf(outcome)));
  clock.settle();
  assert.equal(wal.saves.length, 1);
  assert.equal(wal.saves[0]!.entries.length, 1);
  assert.deepEqual(outcomes, []);
  assert.equal(server.store.currentRevision, 1);
  wal.finish();
  clock.settle();
  assert.deepEqual(outcomes, ["revision 2"]);
});

test("the proposals of one turn share one save, and finish in order", () => {
  const { server, clock, wal } = leadingServer();
  const outcomes: string[] = [];
  wal.completesAtOnce = false;
  for (const key of ["a", "b", "c"]) {
    server.loop.propose("upkeep", "put", put(key), (outcome) => outcomes.push(textOf(outcome)));
  }
  clock.settle();
  assert.deepEqual(
    wal.saves.map(({ entries }) => entries.length),
    [3],
  );
  wal.finish();
  clock.settle();
  assert.deepEqual(outcomes, ["revision 2", "revision 3", "revision 4"]);
});

test("proposals that exceed a turn's limit are split over several saves, and finish in order", () => {
  const { server, clock, wal } = leadingServer({ maxRequestBytes: 2 << 20 });
  const outcomes: string[] = [];
  wal.completesAtOnce = false;
  for (const [key, megabytes] of [
    ["a", 1.5],
    ["b", 1.5],
    ["c", 0.1],
    ["d", 0.1],
  ] as const) {
    const value = megabytes * (1 << 20);
    server.loop.propose("upkeep", "put", put(key, value), (outcome) =>
      outcomes.push(textOf(outcome)),
    );
  }
  clock.settle();
  assert.deepEqual(
    wal.saves.map(({ entries }) => entries.length),
    [1, 3],
  );
  wal.finish();
  wal.finish();
  server.loop.readIndex(() => outcomes.push("read"));
  clock.settle();
  assert.deepEqual(outcomes, ["revision 2", "revision 3", "revision 4", "revision 5", "read"]);
});

test("overlapping saves are acknowledged separately", () => {
  const { server, clock, wal } = leadingServer();
  const outcomes: string[] = [];
  wal.completesAtOnce = false;
  for (const key of ["a", "b"]) {
    server.loop.propose("upkeep", "put", put(key), (outcome) =>
      outcomes.push(`${key} ${textOf(outcome)}`),
    );
    clock.settle();
  }
  assert.equal(wal.saves.length, 2);
  wal.finish();
  clock.settle();
  assert.deepEqual(outcomes, ["a revision 2"]);
  wal.finish();
  clock.settle();
  assert.deepEqual(outcomes, ["a revision 2", "b revision 3"]);
});

test("a log that fails stops the member: all waiting callers fail, and nothing is acknowledged", () => {
  const { server, clock, wal, failures } = leadingServer();
  const outcomes: string[] = [];
  wal.completesAtOnce = false;
  server.loop.propose("upkeep", "put", put("a"), (outcome) => outcomes.push(textOf(outcome)));
  clock.settle();
  server.loop.propose("upkeep", "put", put("b"), (outcome) => outcomes.push(textOf(outcome)));
  server.loop.readIndex((error) => outcomes.push(error?.message ?? "read"));
  wal.finish(new Error("fdatasync: input/output error"));
  clock.settle();
  const stopped = "etcdserver: server stopped";
  assert.deepEqual(outcomes, [stopped, stopped, stopped]);
  assert.deepEqual(
    failures.map(({ message }) => message),
    ["fdatasync: input/output error"],
  );
  assert.ok(server.loop.isStopped);
  assert.equal(server.store.currentRevision, 1);
});

test("a stopped member rejects writes and reads immediately", () => {
  const { server, clock } = leadingServer();
  const outcomes: string[] = [];
  server.loop.stop();
  server.loop.propose("upkeep", "put", put("a"), (outcome) => outcomes.push(textOf(outcome)));
  server.loop.readIndex((error) => outcomes.push(error?.message ?? "read"));
  server.loop.receive(newMessage(MessageType.MsgHeartbeat, testMemberId));
  clock.advance(10_000);
  assert.deepEqual(outcomes, ["etcdserver: server stopped", "etcdserver: server stopped"]);
});

test("a request longer than --max-request-bytes is refused before it is logged", () => {
  const { server, clock, wal } = leadingServer({ maxRequestBytes: 100 });
  answers.length = 0;
  wal.completesAtOnce = false;
  server.loop.propose("upkeep", "put", put("a", 100), record);
  clock.settle();
  assert.deepEqual(answers, ["etcdserver: request is too large"]);
  assert.deepEqual(wal.saves, []);
});

test("without a leader, a proposal times out and is never sent", () => {
  const sent: Message[] = [];
  const { server, clock } = testServer(
    {},
    { peerIds: [testMemberId, 2n, 3n], send: (messages) => sent.push(...messages) },
  );
  answers.length = 0;
  server.start(() => {});
  clock.advance(50);
  server.loop.propose("upkeep", "put", put("a"), record);
  clock.advance(6949);
  assert.deepEqual(answers, []);
  clock.advance(151);
  assert.deepEqual(answers, ["context deadline exceeded"]);
  // A leader that appears now must not be sent a write that was reported as failed.
  const { term } = server.loop;
  const heartbeat = newMessage(MessageType.MsgHeartbeat, testMemberId);
  server.loop.receive({ ...heartbeat, from: 2n, term: term + 1 });
  clock.advance(0);
  const forwarded = sent.filter(({ type }) => type === MessageType.MsgProp);
  const puts = forwarded
    .flatMap(({ entries }) => entries)
    .filter(({ data }) => decodeInternalRaftRequest(data).request?.case === "put");
  assert.equal(server.loop.lead, 2n);
  assert.equal(puts.length, 0);
});

test("proposals that wait for a leader are bounded in bytes", () => {
  const { server, clock } = testServer(
    { maxRequestBytes: 40 * 1024 * 1024 },
    { peerIds: [testMemberId, 2n, 3n] },
  );
  answers.length = 0;
  const large = put("a", 32 * 1024 * 1024);
  for (let count = 0; count < 9; count++) server.loop.propose("upkeep", "put", large, record);
  assert.deepEqual(answers, ["etcdserver: too many requests", "etcdserver: too many requests"]);
  server.start(() => {});
  clock.advance(8000);
  server.loop.propose("upkeep", "put", large, record);
  assert.equal(answers.filter((text) => text.endsWith("too many requests")).length, 2);
});

/** A follower that learns of committed entries while its disk is stalled. */
function behind(
  options: Parameters<typeof testServer>[0],
  count: number,
  data: Uint8Array = new Uint8Array(0),
) {
  const sent: Message[] = [];
  const send = (messages: readonly Message[]): void => void sent.push(...messages);
  const made = testServer(options, { peerIds: [testMemberId, 2n, 3n], send });
  /** The kinds of the clients' requests that went to the leader since the last call. */
  const forwarded = (): (string | undefined)[] =>
    sent
      .splice(0)
      .flatMap(({ type, entries }) => (type === MessageType.MsgProp ? entries : []))
      .map(({ data }) => decodeInternalRaftRequest(data).request?.case)
      .filter((kind) => kind !== "clusterMemberAttrSet");
  const { server, clock, wal } = made;
  answers.length = 0;
  server.start(() => {});
  clock.settle();
  const first = server.loop.appliedIndex;
  const append = (more: number): void => {
    const index = Math.max(server.loop.committedIndex, first);
    const entries = Array.from({ length: more }, (_, at) => ({
      ...newEntry(EntryType.EntryNormal, data),
      index: index + 1 + at,
      term: 2,
    }));
    const message = newMessage(MessageType.MsgApp, testMemberId);
    const logTerm = index === first ? 1 : 2;
    const commit = index + more;
    server.loop.receive({ ...message, from: 2n, term: 2, index, logTerm, commit, entries });
    clock.settle();
  };
  append(0);
  wal.completesAtOnce = false;
  append(count);
  return { ...made, first, append, forwarded };
}

test("a member more than 5000 entries behind lets proposals wait until it has caught up", () => {
  const { server, clock, wal, first, append, forwarded } = behind({}, 5000);
  server.loop.propose("upkeep", "put", put("a"), record);
  clock.settle();
  append(1);
  assert.deepEqual(forwarded(), ["put"]);
  assert.deepEqual([server.loop.committedIndex, server.loop.appliedIndex], [first + 5001, first]);
  server.loop.propose("upkeep", "put", put("a"), record);
  server.loop.propose("upkeep", "leaseRevoke", new Uint8Array(0), record);
  clock.settle();
  assert.deepEqual(forwarded(), []);
  while (wal.saves.length > 0) wal.finish();
  clock.settle();
  assert.deepEqual([forwarded(), answers], [["put", "leaseRevoke"], []]);
});

test("a large commit is applied over several turns", () => {
  const request = makeInternalRaftRequest({
    header: makeRequestHeader({ ID: 7n }),
    request: { case: "put", value: put("a", 1 << 20) },
  });
  const { server, clock, wal, first } = behind({}, 7, encodeInternalRaftRequest(request));
  const applied = (): number => server.loop.appliedIndex - first;
  wal.finish();
  assert.equal(applied(), 2);
  server.loop.turn();
  assert.equal(applied(), 4);
  clock.settle();
  assert.equal(applied(), 7);
  assert.equal(server.store.currentRevision, 8);
});

test("with the gate PriorityRequest the revocation of a lease overtakes waiting writes", () => {
  const { server, clock, forwarded } = behind({ prioritizesRevokes: true }, 10_000);
  server.loop.propose("upkeep", "put", put("a"), record);
  server.loop.propose("upkeep", "leaseRevoke", new Uint8Array(0), record);
  clock.settle();
  assert.deepEqual([forwarded(), answers], [["leaseRevoke"], []]);
});

test("a failed assertion during an apply stops the member instead of the process", () => {
  const { server, clock, failures } = leadingServer();
  answers.length = 0;
  const write = (): never => {
    throw new InvariantError("two revisions are one");
  };
  Object.defineProperty(server.store, "write", { value: write });
  server.loop.propose("upkeep", "put", put("a"), record);
  clock.advance(0);
  assert.equal(failures.length, 1);
  assert.match(failures[0]!.message, /two revisions are one/);
  assert.deepEqual(answers, ["etcdserver: server stopped"]);
});

test("a term and vote are on disk before any message carries them", () => {
  const sent: Message[] = [];
  const { server, clock, wal } = testServer(
    { preVote: false },
    { peerIds: [testMemberId, 2n, 3n], send: (messages) => sent.push(...messages) },
  );
  wal.completesAtOnce = false;
  server.start(() => {});
  clock.advance(2100);
  while (wal.saves.length > 0 && wal.saves[0]!.state?.vote !== testMemberId) {
    wal.finish();
    clock.advance(100);
  }
  for (let round = 0; round < 30 && wal.saves.length === 0; round++) clock.advance(100);
  assert.ok(wal.saves.some(({ state }) => state?.vote === testMemberId));
  const votes = (): number => sent.filter(({ type }) => type === MessageType.MsgVote).length;
  assert.equal(votes(), 0);
  while (wal.saves.length > 0) wal.finish();
  clock.settle();
  assert.ok(votes() >= 2);
});

test("a waiting read is served once a lone member has elected itself", () => {
  const { server, clock } = testServer();
  const reads: string[] = [];
  server.start(() => {});
  server.loop.readIndex((error) => reads.push(error?.message ?? "ok"));
  clock.advance(700);
  assert.deepEqual(reads, ["ok"]);
});

test("a member whose proposal queue is full at startup publishes its attributes later", () => {
  const { server, clock } = testServer({ maxRequestBytes: 32 * 1024 * 1024 });
  answers.length = 0;
  let ready = 0;
  const large = put("a", 32 * 1024 * 1024 - 100);
  for (let count = 0; count < 9; count++) server.loop.propose("upkeep", "put", large, record);
  const rest = put("a", 1);
  while (answers.length < 2) server.loop.propose("upkeep", "put", rest, record);
  server.start(() => ready++);
  clock.settle();
  assert.equal(ready, 0);
  clock.advance(1000);
  assert.equal(ready, 1);
});

test("a read that arrives during a round starts the next round as soon as that one ends", () => {
  const seen: string[] = [];
  let question: Message | undefined;
  const send = (messages: readonly Message[]): void => {
    for (question of messages.filter(({ type }) => type === MessageType.MsgReadIndex))
      seen.push("asked");
  };
  const { server, clock } = testServer({}, { peerIds: [testMemberId, 2n, 3n], send });
  const fromLeader = (type: MessageType, fields: Partial<Message> = {}): void => {
    server.loop.receive({ ...newMessage(type, testMemberId), from: 2n, term: 2, ...fields });
    clock.settle();
  };
  server.start(() => {});
  fromLeader(MessageType.MsgHeartbeat);
  for (const name of ["first", "second"]) {
    server.loop.readIndex(() => seen.push(name));
    clock.settle();
  }
  fromLeader(MessageType.MsgReadIndexResp, { index: 1, entries: question!.entries });
  assert.deepEqual(seen, ["asked", "asked", "first"]);
});

test("a removed leader ignores a peer's read index requests, but handles its other messages", () => {
  const sent: Message[] = [];
  const { server, clock } = leadingServer({}, { send: (messages) => sent.push(...messages) });
  let taken = 0;
  const answersTo = (type: MessageType, fields: Partial<Message>): number[] => {
    server.loop.receive({ ...newMessage(type, testMemberId), from: 2n, ...fields }, () => taken++);
    clock.settle();
    return sent.splice(0).map((answer) => answer.type);
  };
  const read = { entries: [newEntry(EntryType.EntryNormal, encodeUtf8("12345678"))] };
  assert.deepEqual(answersTo(MessageType.MsgReadIndex, read), [MessageType.MsgReadIndexResp]);
  server.loop.refuseRequests();
  assert.deepEqual(answersTo(MessageType.MsgReadIndex, read), []);
  assert.deepEqual(answersTo(MessageType.MsgHeartbeat, { term: server.loop.term + 1 }), [
    MessageType.MsgHeartbeatResp,
  ]);
  // Each message must be settled, because the transport counts it until then.
  assert.equal(taken, 3);
});
