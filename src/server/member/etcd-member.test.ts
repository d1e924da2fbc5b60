// Tests a member of a three-member cluster that is elected by scripted responses, and deposed at
// the worst moment.
import assert from "node:assert/strict";
import { test } from "node:test";
import {
  decodeInternalRaftRequest,
  encodeLeaseGrantRequest,
  makeLeaseGrantRequest,
} from "../../core/proto/index.ts";
import { type Message, MessageType, newMessage } from "../../core/raft/index.ts";
import { testMemberId, type TestServer, testServer } from "./member.fixture.ts";

const other = 2n;

/** The responses of a peer that grants every vote and accepts every entry. */
const answers: Partial<Record<number, (to: Message) => Partial<Message> & Pick<Message, "type">>> =
  {
    [MessageType.MsgPreVote]: ({ term }) => ({ type: MessageType.MsgPreVoteResp, term }),
    [MessageType.MsgVote]: ({ term }) => ({ type: MessageType.MsgVoteResp, term }),
    [MessageType.MsgApp]: ({ term, index, entries }) => ({
      type: MessageType.MsgAppResp,
      term,
      index: index + entries.length,
    }),
    [MessageType.MsgHeartbeat]: ({ term, context }) => ({
      type: MessageType.MsgHeartbeatResp,
      term,
      context,
    }),
  };

class Cluster {
  readonly host: TestServer;
  /** The messages sent to the peer, oldest first. */
  readonly sent: Message[] = [];
  /** While this is set, heartbeat responses are held here. */
  held: Message[] | undefined;

  constructor() {
    this.host = testServer(
      {},
      {
        peerIds: [testMemberId, other, 3n],
        send: (messages) => {
          for (const message of messages) if (message.to === other) this.#toOther(message);
        },
      },
    );
    this.host.server.start(() => {});
    for (let waitedMs = 0; !this.host.server.loop.isLeader && waitedMs < 10_000; waitedMs += 100) {
      this.host.clock.advance(100);
    }
    assert.ok(this.host.server.loop.isLeader);
  }

  #toOther(message: Message): void {
    this.sent.push(message);
    const answer = answers[message.type]?.(message);
    if (answer === undefined) return;
    const whole = {
      ...newMessage(answer.type as MessageType, testMemberId),
      ...answer,
      from: other,
    };
    if (this.held !== undefined && whole.type === MessageType.MsgHeartbeatResp) {
      this.held.push(whole);
    } else this.host.clock.soon(() => this.host.server.loop.receive(whole));
  }

  /** Delivers the peer's first heartbeat as the new leader. */
  depose(): void {
    const { loop } = this.host.server;
    const heartbeat = newMessage(MessageType.MsgHeartbeat, testMemberId);
    loop.receive({ ...heartbeat, from: other, term: loop.term + 1 });
  }

  revocationsForwarded(): number {
    return this.sent
      .filter(({ type }) => type === MessageType.MsgProp)
      .flatMap(({ entries }) => entries)
      .filter(({ data }) => decodeInternalRaftRequest(data).request?.case === "leaseRevoke").length;
  }

  /** Grants a lease, and runs until it has expired and the leader is confirming its leadership. */
  expireLease(): void {
    const { server, clock } = this.host;
    const grant = encodeLeaseGrantRequest(makeLeaseGrantRequest({ ID: 7n, TTL: 2 }));
    server.loop.propose("upkeep", "leaseGrant", grant, () => {});
    clock.advance(200);
    assert.equal(server.lessor.size, 1);
    clock.advance(1700);
    // Expiry is checked every half second, so a read index request follows soon after the deadline.
    while (server.lessor.status(7n, clock.now) === "alive") clock.advance(10);
    this.held = [];
    for (let waitedMs = 0; !this.held.some(({ context }) => context.length > 0); waitedMs += 10) {
      assert.ok(waitedMs < 1000);
      clock.advance(10);
    }
  }

  /** Delivers the held heartbeat responses, and runs one turn. */
  confirm(): void {
    for (const message of this.held!.splice(0)) this.host.server.loop.receive(message);
    this.held = undefined;
    this.host.server.loop.turn();
  }
}

test("a leader that a quorum confirms revokes what has expired", () => {
  const cluster = new Cluster();
  cluster.expireLease();
  cluster.confirm();
  cluster.host.clock.advance(1000);
  assert.equal(cluster.host.server.lessor.size, 0);
});

test("a leader deposed just after it was confirmed asks its successor to revoke nothing", () => {
  const cluster = new Cluster();
  cluster.expireLease();
  cluster.confirm();
  cluster.depose();
  cluster.host.clock.settle();
  cluster.host.clock.advance(900);
  assert.equal(cluster.host.server.loop.lead, other);
  assert.equal(cluster.revocationsForwarded(), 0);
});
