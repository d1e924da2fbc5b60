// Tests of a client's write at a follower, for each way in which the client can leave and each
// state of the proposal.
import assert from "node:assert/strict";
import { test } from "node:test";
import { errors } from "../../../core/errors/index.ts";
import * as proto from "../../../core/proto/index.ts";
import { MessageType } from "../../../core/raft/index.ts";
import { type CancelReason, InProcessCall } from "../../../io/grpc/index.ts";
import { followingServer, type TestFollower } from "../../member/follower.fixture.ts";
import { invoke } from "../call.fixture.ts";
import type { ServiceOptions, Services } from "../index.ts";
import { testServices } from "../services.fixture.ts";

const MiB = 1024 * 1024;
const key = Uint8Array.of(1);
const put = (bytes = 1): Uint8Array =>
  proto.encodePutRequest(proto.makePutRequest({ key, value: new Uint8Array(bytes) }));
const revoke = proto.encodeLeaseRevokeRequest({ ID: 7n });
const reasons: readonly CancelReason[] = ["reset", "deadline", "connection"];

class Rig {
  readonly member: TestFollower;
  readonly served: Services;
  readonly answers: string[] = [];

  constructor(options: Partial<ServiceOptions> = {}, prioritizesRevokes = false) {
    this.member = followingServer({
      maxRequestBytes: 2 * MiB,
      strictReconfigCheck: false,
      prioritizesRevokes,
    });
    this.served = testServices(this.member, options);
  }

  /** Starts a call. Returns a function that makes its client leave. */
  call(method: string, request: Uint8Array, deadlineMs?: number): (reason: CancelReason) => void {
    const path = `/etcdserverpb.${method}`;
    const call = new InProcessCall({
      path,
      peer: { address: "", commonName: undefined },
      onMessage: () => true,
      onEnd: ({ message }) => this.answers.push(message || "ok"),
    });
    invoke(this.served.methods.get(path)!, Object.assign(call, { deadlineMs }), request);
    return (reason) => call.cancel(reason);
  }

  /** Advances the clock while the leader keeps sending heartbeats. */
  pass(ms: number): void {
    for (let left = ms; left > 0; left -= 100) {
      this.member.clock.advance(100);
      this.member.receive(MessageType.MsgHeartbeat);
    }
  }

  /** Runs `act` while the write gate is full, so that its writes are queued. */
  behindFullGate(act: () => void): void {
    const permit = this.served.scheduler.writes.tryAcquire({}, 2 ** 30)!;
    act();
    permit.release();
    this.member.clock.settle();
  }
}

const writes: readonly (readonly [method: string, kind: string, request: Uint8Array])[] = [
  ["KV/Put", "put", put()],
  [
    "KV/DeleteRange",
    "deleteRange",
    proto.encodeDeleteRangeRequest(proto.makeDeleteRangeRequest({ key })),
  ],
  ["KV/Compact", "compaction", proto.encodeCompactionRequest({ revision: 1, physical: false })],
  ["Lease/LeaseGrant", "leaseGrant", proto.encodeLeaseGrantRequest({ ID: 7n, TTL: 5 })],
  ["Lease/LeaseRevoke", "leaseRevoke", revoke],
  ["Auth/AuthDisable", "authDisable", new Uint8Array(0)],
  ["Auth/UserChangePassword", "authUserChangePassword", new Uint8Array(0)],
  ["Maintenance/Alarm", "alarm", new Uint8Array(0)],
  ["Cluster/MemberRemove", "confChange", proto.encodeMemberRemoveRequest({ ID: 3n })],
];

for (const [method, kind, request] of writes) {
  test(`${method} waits for a leader only as long as its client does`, () => {
    for (const reason of [...reasons, undefined]) {
      const rig = new Rig();
      const { clock, commit, forwarded, server } = rig.member;
      clock.advance(2000);
      assert.equal(server.loop.lead, 0n);
      const leave = rig.call(method, request);
      clock.advance(200);
      if (reason !== undefined) leave(reason);
      commit(3);
      assert.equal(forwarded(3, kind).length, reason === undefined ? 1 : 0, String(reason));
    }
  });

  test(`${method} that is read after a freeze is carried out only if its client is still there`, () => {
    for (const reason of [...reasons, undefined]) {
      const rig = new Rig();
      const { clock, forwarded } = rig.member;
      rig.pass(100);
      clock.pause(1001);
      const leave = rig.call(method, request);
      if (reason !== undefined) clock.later(() => clock.later(() => leave(reason)));
      clock.settle();
      assert.equal(forwarded(2, kind).length, reason === undefined ? 1 : 0, String(reason));
    }
  });

  test(`${method} survives its connection's close after a short pause, or once a freeze is over`, () => {
    for (const pauseMs of [999, 5000]) {
      const rig = new Rig();
      const { clock, forwarded } = rig.member;
      rig.pass(100);
      clock.pause(pauseMs);
      if (pauseMs > 1000) clock.advance(0);
      rig.call(method, request)("connection");
      clock.settle();
      assert.equal(forwarded(2, kind).length, 1, String(pauseMs));
    }
  });

  test(`${method} is carried out for a program that sends it to a healthy member and exits`, () => {
    const rig = new Rig();
    rig.behindFullGate(() => {
      rig.call(method, request)("connection");
      rig.pass(300);
    });
    assert.equal(rig.member.forwarded(2, kind).length, 1);
  });
}

test("after a freeze, writes count as possibly old only while connections or writes keep arriving", () => {
  for (const backlog of ["nothing", "connections", "writes"]) {
    const rig = new Rig();
    const { clock, forwarded, server } = rig.member;
    rig.pass(100);
    clock.pause(1001);
    rig.call("Lease/LeaseRevoke", revoke)("connection");
    const iterate = (left: number): void => {
      if (left === 0) return rig.call("KV/Put", put())("connection");
      if (backlog === "connections") server.loop.freezes.noteConnection();
      if (backlog === "writes") rig.call("Lease/LeaseRevoke", revoke)("connection");
      clock.later(() => iterate(left - 1));
    };
    iterate(40);
    clock.settle();
    assert.equal(forwarded(2, "put").length, backlog === "nothing" ? 1 : 0, backlog);
  }
});

test("a second after a freeze, writes count as possibly old only while connections are queued", () => {
  for (const hasQueue of [true, false]) {
    const rig = new Rig();
    const { clock, server } = rig.member;
    const { freezes } = server.loop;
    rig.pass(100);
    clock.pause(1001);
    const verdicts: boolean[] = [];
    const iterate = (): void => {
      if (hasQueue) freezes.noteConnection();
      if (verdicts.push(freezes.mayBeOld(clock.nowMs())) === 20) return;
      clock.pause(100);
      clock.later(iterate);
    };
    iterate();
    clock.settle();
    assert.deepEqual([verdicts[5], verdicts[19]], [true, hasQueue]);
  }
});

test("a queued write whose connection has closed is dropped after a second, or at its deadline", () => {
  for (const [waitMs, timeoutMs] of [
    [1100, 5000],
    [300, 250],
  ] as const) {
    const rig = new Rig();
    rig.behindFullGate(() => {
      rig.call("KV/Put", put(), rig.member.clock.nowMs() + timeoutMs)("connection");
      rig.pass(waitMs);
      assert.equal(rig.member.server.loop.pendingProposals, 0);
    });
    assert.deepEqual(rig.member.forwarded(2), []);
  }
});

test("queued writes of closed connections hold at most 16 MiB", () => {
  const rig = new Rig();
  rig.behindFullGate(() => {
    for (let count = 0; count < 30; count++) rig.call("KV/Put", put(MiB))("connection");
    assert.equal(rig.member.server.loop.pendingProposals, 16);
  });
});

test("a lost write whose client has left does not go to the next leader", () => {
  for (const reason of reasons) {
    const rig = new Rig();
    const { clock, commit, forwarded, server } = rig.member;
    const leave = rig.call("KV/Put", put());
    clock.settle();
    leave(reason);
    server.loop.request((raft) => raft.forgetLeader());
    clock.settle();
    commit(3);
    assert.deepEqual([forwarded(2).length, forwarded(3).length], [1, 0], reason);
  }
});

test("a queued revoke is carried out however its client leaves", () => {
  for (const reason of reasons) {
    const rig = new Rig();
    rig.behindFullGate(() => {
      rig.call("Lease/LeaseRevoke", revoke)(reason);
      rig.pass(3000);
    });
    assert.equal(rig.member.forwarded(2, "leaseRevoke").length, 1, reason);
  }
});

test("a queued revoke whose client has left is dropped if the leader is lost or replaced", () => {
  for (const reason of reasons) {
    for (const outageMs of [0, 2000]) {
      const rig = new Rig();
      const { clock, commit, forwarded, server } = rig.member;
      rig.behindFullGate(() => {
        rig.call("Lease/LeaseRevoke", revoke)(reason);
        clock.advance(outageMs);
        commit(outageMs === 0 ? 3 : 2);
      });
      assert.notEqual(server.loop.lead, 0n);
      assert.deepEqual([forwarded(2, "leaseRevoke"), forwarded(3, "leaseRevoke")], [[], []]);
    }
  }
});

test("with PriorityRequest a revoke does not queue", () => {
  const rig = new Rig({}, true);
  rig.behindFullGate(() => {
    rig.call("Lease/LeaseRevoke", revoke);
    rig.pass(100);
    assert.equal(rig.member.forwarded(2, "leaseRevoke").length, 1);
  });
});

test("the request timeout counts from the request, whether the write is queued or in raft", () => {
  for (const queuedMs of [0, 3000, 7000]) {
    const rig = new Rig();
    rig.behindFullGate(() => {
      rig.call("KV/Put", put());
      rig.pass(queuedMs);
    });
    assert.equal(rig.answers.length, queuedMs === 7000 ? 1 : 0);
    rig.pass(7000 - queuedMs);
    assert.deepEqual(rig.answers, [errors.timeout().message]);
    assert.equal(rig.member.forwarded(2).length, queuedMs === 7000 ? 0 : 1);
    assert.equal(rig.member.server.loop.meters.proposalsFailed, 1);
  }
});

test("writes continue when the link to the leader is restored, and lost ones are not resent", () => {
  const rig = new Rig();
  const { server, clock, forwarded, commit } = rig.member;
  for (let count = 0; count < 16; count++) rig.call("KV/Put", put(MiB));
  rig.call("KV/Put", put());
  server.loop.reconnected(3n);
  rig.pass(500);
  assert.equal(forwarded(2).length, 16);
  server.loop.reconnected(2n);
  clock.settle();
  assert.equal(forwarded(2).length, 17);
  for (const at of [0, 16]) commit(2, forwarded(2)[at]);
  assert.deepEqual(rig.answers, ["ok", "ok"], "one that has arrived after all is answered");
});

test("a follower records the duration of its writes", () => {
  const rig = new Rig();
  const { server, forwarded, commit } = rig.member;
  rig.call("KV/Put", put());
  rig.pass(500);
  commit(2, forwarded(2)[0]);
  assert.equal(server.loop.meters.requestSeconds.ok.get("put")?.sum, 0.5);
});

test("a write that a quota rejects releases its permit immediately", () => {
  const reserve = (): never => {
    throw errors.noSpace();
  };
  const rig = new Rig({ quotas: { reserve } });
  rig.call("KV/Put", put(MiB));
  assert.deepEqual(
    [rig.answers, rig.served.scheduler.writes.used],
    [[errors.noSpace().message], 0],
  );
});

test("a write releases its quota reservation whether it is cancelled, rejected or timed out", () => {
  let reserved = 0;
  const reserve = (): (() => void) => {
    reserved++;
    return () => reserved--;
  };
  const rig = new Rig({ quotas: { reserve } });
  rig.call("KV/Put", put())("reset");
  rig.call("KV/Put", put(3 * MiB));
  rig.call("KV/Put", put());
  assert.equal(reserved, 1);
  rig.pass(7000);
  assert.equal(reserved, 0);
});
