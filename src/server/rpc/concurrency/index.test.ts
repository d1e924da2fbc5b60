import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { test } from "node:test";
import { encodeUtf8, ownBytes } from "../../../base/index.ts";
import { Code } from "../../../core/errors/index.ts";
import {
  decodeCampaignResponse,
  decodeKeyValue,
  decodeLeaderResponse,
  decodeLockResponse,
  decodeRangeResponse,
  encodeCampaignRequest,
  encodeDeleteRangeRequest,
  encodeLeaderRequest,
  encodeLeaseGrantRequest,
  encodeLeaseRevokeRequest,
  encodeLockRequest,
  encodeProclaimRequest,
  encodePutRequest,
  encodeRangeRequest,
  type LeaderKey,
  makeCampaignRequest,
  makeDeleteRangeRequest,
  makeLeaderRequest,
  makeLeaseGrantRequest,
  makeLeaseRevokeRequest,
  makeLockRequest,
  makeProclaimRequest,
  makePutRequest,
  makeRangeRequest,
} from "../../../core/proto/index.ts";
import type { Metadata } from "../../../io/grpc/index.ts";
import { leadingServer, type TestServer } from "../../member/member.fixture.ts";
import type { Services } from "../index.ts";
import { testServices } from "../services.fixture.ts";
import { FakeCallEnd, invoke } from "../call.fixture.ts";

const noMetadata = { get: () => undefined, getAll: () => [], getBinary: () => undefined };
const hasLeader = {
  ...noMetadata,
  get: (name: string) => (name === "hasleader" ? "true" : undefined),
};

/** A fake call whose client can cancel or stop reading. */
class Call extends FakeCallEnd {
  readonly path: string;
  readonly metadata;
  readonly peer = { address: "test", commonName: undefined };
  readonly messages: Uint8Array[] = [];
  reads = true;
  bufferedBytes = 0;
  onDrain: (() => void) | undefined;

  constructor(path: string, metadata: Pick<Metadata, "get">) {
    super();
    this.path = path;
    this.metadata = metadata;
  }
  reply(message: Uint8Array): void {
    if (this.ended) return;
    this.messages.push(ownBytes(message));
    this.end({ code: 0, message: "" });
  }
  send(message: Uint8Array): boolean {
    this.messages.push(ownBytes(message));
    if (!this.reads) this.bufferedBytes += 8 * 1024 * 1024;
    return this.reads;
  }
  goAway(): void {
    this.ended = true;
    this.cancel();
  }
}

class World {
  readonly test: TestServer = leadingServer();
  readonly services: Services;

  constructor() {
    const options = { maxTxnOps: 128, maxRequestBytes: 4096, sha256: () => createHash("sha256") };
    this.services = testServices(this.test, options);
  }

  /** Begins a call and does not wait. */
  begin(path: string, request: Uint8Array, metadata: Pick<Metadata, "get"> = noMetadata): Call {
    const call = new Call(path, metadata);
    const handler = this.services.methods.get(path)!;
    invoke(handler, call, request);
    return call;
  }

  call(path: string, request: Uint8Array): Call {
    const call = this.begin(path, request);
    this.settle();
    return call;
  }

  settle(): void {
    this.test.clock.settle();
  }

  grant(...ids: bigint[]): void {
    for (const ID of ids) {
      const request = encodeLeaseGrantRequest(makeLeaseGrantRequest({ ID, TTL: 600 }));
      this.call("/etcdserverpb.Lease/LeaseGrant", request);
    }
  }

  revoke(ID: bigint): void {
    const request = encodeLeaseRevokeRequest(makeLeaseRevokeRequest({ ID }));
    this.call("/etcdserverpb.Lease/LeaseRevoke", request);
  }

  remove(key: string): void {
    const request = encodeDeleteRangeRequest(makeDeleteRangeRequest({ key: encodeUtf8(key) }));
    this.call("/etcdserverpb.KV/DeleteRange", request);
  }

  put(key: string, value: string): void {
    const fields = { key: encodeUtf8(key), value: encodeUtf8(value) };
    this.call("/etcdserverpb.KV/Put", encodePutRequest(makePutRequest(fields)));
  }

  keys(): string[] {
    const all = { key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) };
    const call = this.call("/etcdserverpb.KV/Range", encodeRangeRequest(makeRangeRequest(all)));
    const { kvs } = decodeRangeResponse(call.messages[0]!);
    return kvs.map((bytes) => new TextDecoder().decode(decodeKeyValue(bytes).key));
  }
}

const lockRequest = (lease: bigint): Uint8Array =>
  encodeLockRequest(makeLockRequest({ name: encodeUtf8("q"), lease }));
const lockPath = "/v3lockpb.Lock/Lock";
const campaignRequest = (lease: bigint): Uint8Array =>
  encodeCampaignRequest(
    makeCampaignRequest({ name: encodeUtf8("e"), lease, value: encodeUtf8("v") }),
  );
const campaignPath = "/v3electionpb.Election/Campaign";
const expired = { code: Code.Unknown, message: "mutex: session is expired" };

test("sessions get a lock in the order in which they requested it", () => {
  const world = new World();
  world.grant(1n, 2n, 3n);
  const calls = [1n, 2n, 3n].map((lease) => world.call(lockPath, lockRequest(lease)));
  for (const [at, call] of calls.entries()) {
    assert.deepEqual(
      calls.map(({ ended }) => ended),
      calls.map((_, other) => other <= at),
    );
    const { key, header } = decodeLockResponse(call.messages[0]!);
    assert.equal(new TextDecoder().decode(key), `q/${at + 1}`);
    assert.equal(header?.revision, [2, 5, 6][at]);
    world.remove(`q/${at + 1}`);
  }
  assert.equal(world.test.server.hub.counts.watchers, 0, "nobody is watched for any more");
});

test("a cancelled waiter leaves the queue, and its watch ends", () => {
  const world = new World();
  world.grant(1n, 2n, 3n);
  const [, second, third] = [1n, 2n, 3n].map((lease) => world.call(lockPath, lockRequest(lease)));
  second!.goAway();
  world.settle();
  assert.deepEqual(world.keys(), ["q/1", "q/3"]);
  assert.equal(world.test.server.hub.counts.watchers, 1);
  world.remove("q/1");
  assert.equal(third!.status?.code, Code.OK);
  assert.deepEqual(second!.messages, []);
});

test("a Lock call that is cancelled before Raft accepts its transaction never joins the queue", () => {
  const world = new World();
  world.grant(1n, 2n);
  const first = world.begin(lockPath, lockRequest(1n));
  first.goAway();
  world.settle();
  assert.deepEqual(world.keys(), [], "a lock nobody was told of is held by nobody");
  world.call(lockPath, lockRequest(1n));
  const second = world.begin(lockPath, lockRequest(2n));
  second.goAway();
  world.settle();
  assert.deepEqual(world.keys(), ["q/1"]);
});

test("a session keeps its lock when its second Lock call is cancelled", () => {
  const world = new World();
  world.grant(1n);
  world.call(lockPath, lockRequest(1n));
  world.begin(lockPath, lockRequest(1n)).goAway();
  world.settle();
  assert.deepEqual(world.keys(), ["q/1"]);
});

test("a lock is not granted to a session whose lease was revoked while it waited", () => {
  const world = new World();
  world.grant(1n, 2n);
  world.call(lockPath, lockRequest(1n));
  const second = world.call(lockPath, lockRequest(2n));
  world.revoke(2n);
  assert.equal(second.ended, false);
  world.remove("q/1");
  assert.deepEqual(second.status, expired);
});

test("a lock is not granted to a call whose key another call has recreated", () => {
  const world = new World();
  world.grant(1n, 2n, 3n);
  world.call(lockPath, lockRequest(1n));
  const early = world.call(lockPath, lockRequest(2n));
  world.call(lockPath, lockRequest(3n));
  world.remove("q/2");
  const late = world.call(lockPath, lockRequest(2n));
  world.remove("q/1");
  assert.deepEqual(early.status, expired, "the third is before it now");
  assert.equal(late.ended, false);
  world.remove("q/3");
  assert.equal(late.status?.code, Code.OK);
});

test("an expired candidate is not reported as elected, and a cancelled one leaves the queue", () => {
  const world = new World();
  world.grant(1n, 2n, 3n);
  const calls = [1n, 2n, 3n].map((lease) => world.call(campaignPath, campaignRequest(lease)));
  world.revoke(2n);
  calls[2]!.goAway();
  world.settle();
  assert.deepEqual(world.keys(), ["e/1"]);
  world.remove("e/1");
  const notLeader = { code: Code.Unknown, message: "election: not leader" };
  assert.deepEqual(calls[1]!.status, notLeader);
});

const proclaim = (world: World, leader: LeaderKey | undefined, value: string): Call => {
  const request = makeProclaimRequest({ leader, value: encodeUtf8(value) });
  return world.call("/v3electionpb.Election/Proclaim", encodeProclaimRequest(request));
};

test("an observer that stops reading is paused, and misses nothing when it continues", () => {
  const world = new World();
  world.grant(1n);
  const campaign = world.call(campaignPath, campaignRequest(1n));
  const { leader } = decodeCampaignResponse(campaign.messages[0]!);
  const request = encodeLeaderRequest(makeLeaderRequest({ name: encodeUtf8("e") }));
  const observer = world.call("/v3electionpb.Election/Observe", request);
  const values = (): string[] =>
    observer.messages.map((bytes) =>
      new TextDecoder().decode(decodeKeyValue(decodeLeaderResponse(bytes).kv!).value),
    );
  observer.reads = false;
  for (const value of ["a", "b", "c"]) proclaim(world, leader, value);
  assert.deepEqual(values(), ["v", "a"]);
  observer.reads = true;
  observer.bufferedBytes = 0;
  observer.onDrain?.();
  world.settle();
  assert.deepEqual(values(), ["v", "a", "b", "c"]);
  observer.goAway();
  world.settle();
  assert.equal(world.test.server.hub.counts.watchers, 0);
});

test("an observer sees the first leader, and the next one after a resignation", () => {
  const world = new World();
  world.grant(1n, 2n);
  const request = encodeLeaderRequest(makeLeaderRequest({ name: encodeUtf8("e") }));
  const observer = world.call("/v3electionpb.Election/Observe", request);
  assert.deepEqual(observer.messages, []);
  world.put("e", "beside the prefix");
  world.call(campaignPath, campaignRequest(1n));
  world.call(campaignPath, campaignRequest(2n));
  world.remove("e/1");
  const keys = observer.messages.map((bytes) =>
    new TextDecoder().decode(decodeKeyValue(decodeLeaderResponse(bytes).kv!).key),
  );
  assert.deepEqual(keys, ["e/1", "e/2"]);
});

test("without a leader, only observers that require one get an error", () => {
  const world = new World();
  const request = encodeLeaderRequest(makeLeaderRequest({ name: encodeUtf8("e") }));
  const [cut, patient] = [hasLeader, noMetadata].map((metadata) =>
    world.begin("/v3electionpb.Election/Observe", request, metadata),
  );
  world.settle();
  world.services.endStreamsRequiringLeader();
  world.settle();
  assert.deepEqual(cut!.status, { code: Code.Unavailable, message: "etcdserver: no leader" });
  assert.equal(patient!.ended, false);
  assert.equal(world.test.server.hub.counts.watchers, 1);
});

test("etcd errors lose their code as in etcd, and a request without a leader key is refused", () => {
  const world = new World();
  const unknownLease = "etcdserver: requested lease not found";
  assert.deepEqual(world.call(lockPath, lockRequest(9n)).status, {
    code: Code.Unknown,
    message: unknownLease,
  });
  assert.deepEqual(proclaim(world, undefined, "x").status, {
    code: Code.Unknown,
    message: '"leader" field must be provided',
  });
  assert.deepEqual(world.keys(), []);
});
