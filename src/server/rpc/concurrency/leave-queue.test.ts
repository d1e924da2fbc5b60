// Tests of lock and election clients that give up while connected to a follower. The test acts as
// the leader.
import assert from "node:assert/strict";
import { test } from "node:test";
import { decodeUtf8, encodeUtf8 } from "../../../base/index.ts";
import * as proto from "../../../core/proto/index.ts";
import { MessageType } from "../../../core/raft/index.ts";
import { type CancelReason, InProcessCall } from "../../../io/grpc/index.ts";
import { followingServer } from "../../member/follower.fixture.ts";
import { invoke } from "../call.fixture.ts";
import { testServices } from "../services.fixture.ts";

const reasons: readonly CancelReason[] = ["reset", "deadline", "connection"];
const peer = { address: "", commonName: "root" };
const name = encodeUtf8("q");
const key = encodeUtf8("q/2");
const leader = proto.makeLeaderKey({ name, key, rev: 2, lease: 2n });

type Request = readonly [path: string, bytes: Uint8Array];
const lock: Request = ["/v3lockpb.Lock/Lock", proto.encodeLockRequest({ name, lease: 2n })];
const unlock: Request = ["/v3lockpb.Lock/Unlock", proto.encodeUnlockRequest({ key })];
const campaign: Request = [
  "/v3electionpb.Election/Campaign",
  proto.encodeCampaignRequest({ name, lease: 2n, value: new Uint8Array(0) }),
];
const writes: readonly Request[] = [
  lock,
  unlock,
  campaign,
  ["/v3electionpb.Election/Proclaim", proto.encodeProclaimRequest({ leader, value: name })],
  ["/v3electionpb.Election/Resign", proto.encodeResignRequest({ leader })],
];

class Rig {
  readonly member = followingServer({ clientCertAuth: true });
  readonly served = testServices(this.member);
  readonly answers: string[] = [];

  constructor() {
    this.apply("leaseGrant", proto.encodeLeaseGrantRequest({ ID: 2n, TTL: 600 }));
  }

  /** Commits and applies a write, as if it had come through another member. */
  apply(kind: proto.InternalRaftRequestRequestCase, value: Uint8Array): void {
    const authRevision = this.member.server.auth.revision;
    const header = proto.makeRequestHeader({ ID: 1n, username: "root", authRevision });
    const request = proto.makeInternalRaftRequest({ header, request: { case: kind, value } });
    this.member.commit(2, proto.encodeInternalRaftRequest(request));
  }

  enableAuth(): void {
    const user = proto.makeAuthUserAddRequest({ name: "root", options: { noPassword: true } });
    this.apply("authUserAdd", proto.encodeAuthUserAddRequest(user));
    this.apply(
      "authUserGrantRole",
      proto.encodeAuthUserGrantRoleRequest({ user: "root", role: "root" }),
    );
    this.apply("authEnable", new Uint8Array(0));
    assert.ok(this.member.server.auth.isEnabled);
  }

  put(text: string): void {
    this.apply("put", proto.encodePutRequest(proto.makePutRequest({ key: encodeUtf8(text) })));
  }

  remove(text: string): void {
    const request = proto.makeDeleteRangeRequest({ key: encodeUtf8(text) });
    this.apply("deleteRange", proto.encodeDeleteRangeRequest(request));
  }

  call([path, bytes]: Request): InProcessCall {
    const call = new InProcessCall({
      path,
      peer,
      onMessage: () => true,
      onEnd: ({ message }) => this.answers.push(message || "ok"),
    });
    invoke(this.served.methods.get(path)!, call, bytes);
    this.member.clock.settle();
    return call;
  }

  /** Starts a call and commits its first transaction, so that its key is in the queue. */
  waiter(request: Request): InProcessCall {
    const call = this.call(request);
    this.commitLast();
    return call;
  }

  leave(call: InProcessCall, reason: CancelReason): void {
    call.cancel(reason);
    this.member.clock.settle();
  }

  sent(term: number): Uint8Array[] {
    return ["txn", "deleteRange"].flatMap((kind) => this.member.forwarded(term, kind));
  }

  commitLast(): void {
    this.member.commit(2, this.sent(2).at(-1));
  }

  /** Starts a new term, without a leaderless period in between. */
  replaceLeader(): void {
    this.member.commit(3);
  }

  keys(): string[] {
    const keys: string[] = [];
    const range = { key: name, rangeEnd: encodeUtf8("r"), serializable: true };
    const path = "/etcdserverpb.KV/Range";
    const onMessage = (bytes: Uint8Array): boolean => {
      for (const kv of proto.decodeRangeResponse(bytes).kvs)
        keys.push(decodeUtf8(proto.decodeKeyValue(kv).key)!);
      return true;
    };
    const call = new InProcessCall({ path, peer, onMessage, onEnd: () => {} });
    const request = proto.encodeRangeRequest(proto.makeRangeRequest(range));
    invoke(this.served.methods.get(path)!, call, request);
    this.member.clock.settle();
    return keys;
  }
}

for (const request of writes) {
  test(`${request[0]} waits for a leader only as long as its client does`, () => {
    for (const reason of [...reasons, undefined]) {
      const rig = new Rig();
      rig.member.clock.advance(2000);
      const call = rig.call(request);
      if (reason !== undefined) rig.leave(call, reason);
      rig.replaceLeader();
      assert.equal(rig.sent(3).length, reason === undefined ? 1 : 0, String(reason));
    }
  });

  test(`${request[0]} goes to the next leader only if its client still waits`, () => {
    for (const reason of [...reasons, undefined]) {
      const rig = new Rig();
      const call = rig.call(request);
      if (reason !== undefined) rig.leave(call, reason);
      rig.replaceLeader();
      const counts = [rig.sent(2).length, rig.sent(3).length];
      assert.deepEqual(counts, [1, reason === undefined ? 1 : 0], String(reason));
    }
  });
}

test("an Unlock that was lost over a second ago fails, and does not go to the next leader", () => {
  const rig = new Rig();
  rig.call(unlock);
  rig.member.clock.advance(1100);
  rig.replaceLeader();
  assert.deepEqual(rig.sent(3), []);
  assert.match(rig.answers.join(), /previous leader failure/);
});

for (const request of [lock, campaign]) {
  const [path] = request;

  test(`${path} deletes nothing if its client leaves during the first transaction`, () => {
    for (const reason of reasons) {
      const rig = new Rig();
      rig.leave(rig.call(request), reason);
      rig.commitLast();
      assert.deepEqual([rig.sent(2).length, rig.keys()], [1, ["q/2"]], reason);
    }
  });

  test(`a cancelled ${path} deletes its key ahead of other writes, even if it is next in line`, () => {
    for (const reason of reasons) {
      const rig = new Rig();
      rig.put("q/1");
      const call = rig.waiter(request);
      const permit = rig.served.scheduler.writes.tryAcquire({}, 2 ** 30)!;
      rig.leave(call, reason);
      permit.release();
      assert.equal(rig.sent(2).length, 3);
      rig.remove("q/1");
      for (const entry of rig.sent(2).slice(1)) rig.member.commit(2, entry);
      assert.deepEqual(rig.keys(), [], reason);
    }
  });

  test(`a cancelled ${path} deletes a key that it did not create, unless that is now the oldest`, () => {
    for (const isHeld of [false, true]) {
      const rig = new Rig();
      rig.put("q/1");
      rig.put("q/2");
      rig.leave(rig.waiter(request), "reset");
      if (isHeld) rig.remove("q/1");
      rig.commitLast();
      assert.deepEqual(rig.keys(), [isHeld ? "q/2" : "q/1"]);
    }
  });

  test(`with auth on, a cancelled ${path} deletes its key, unless that is now the oldest`, () => {
    for (const isHeld of [false, true]) {
      const rig = new Rig();
      rig.enableAuth();
      rig.put("q/1");
      rig.leave(rig.waiter(request), "reset");
      if (isHeld) rig.remove("q/1");
      rig.commitLast();
      assert.deepEqual(rig.keys(), [isHeld ? "q/2" : "q/1"]);
    }
  });

  for (const isHeld of [false, true]) {
    const outcome = isHeld ? "spares a key that holds by then" : "removes a key that still waits";

    test(`at the next leader, the clean-up of ${path} ${outcome}`, () => {
      const rig = new Rig();
      rig.put("q/1");
      rig.leave(rig.waiter(request), "deadline");
      if (isHeld) rig.remove("q/1");
      rig.replaceLeader();
      assert.equal(rig.sent(3).length, 1);
      rig.member.commit(3, rig.sent(3)[0]);
      assert.deepEqual(rig.keys(), [isHeld ? "q/2" : "q/1"]);
    });

    test(`after a wait for a leader, the clean-up of ${path} ${outcome}`, () => {
      const rig = new Rig();
      rig.put("q/1");
      const call = rig.waiter(request);
      rig.member.clock.advance(2000);
      rig.leave(call, "deadline");
      rig.member.clock.advance(5000);
      rig.member.receive(MessageType.MsgHeartbeat);
      assert.equal(rig.sent(2).length, 2);
      if (isHeld) rig.remove("q/1");
      rig.commitLast();
      assert.deepEqual(rig.keys(), [isHeld ? "q/2" : "q/1"]);
    });
  }

  test(`a repeated ${path} follows the clean-up to the next leader, and keeps its new key`, () => {
    const rig = new Rig();
    rig.put("q/1");
    rig.leave(rig.waiter(request), "deadline");
    rig.call(request);
    rig.replaceLeader();
    assert.equal(rig.sent(3).length, 2);
    for (const entry of rig.sent(3)) rig.member.commit(3, entry);
    assert.deepEqual(rig.keys(), ["q/1", "q/2"]);
  });

  test(`the clean-up of ${path} ends at the request timeout`, () => {
    const rig = new Rig();
    rig.put("q/1");
    rig.leave(rig.waiter(request), "deadline");
    rig.member.clock.advance(8000);
    rig.replaceLeader();
    assert.deepEqual(rig.sent(3), []);
  });
}
