import assert from "node:assert/strict";
import { test } from "node:test";
import { errors } from "../../../core/errors/index.ts";
import {
  decodeLeaseKeepAliveResponse,
  encodeLeaseKeepAliveRequest,
  makeLeaseKeepAliveRequest,
} from "../../../core/proto/index.ts";
import type { ServerCall } from "../../../io/grpc/index.ts";
import { leadingServer } from "../../member/member.fixture.ts";
import { KeepAliveStream } from "./keep-alive.ts";

type Renewed = (outcome: number | ReturnType<typeof errors.noLeader>) => void;

/** Opens a keepalive stream whose renewals the test completes by hand. */
function stream(): {
  ask: (id: bigint) => void;
  renewals: Map<bigint, Renewed>;
  seen: string[];
  sink: KeepAliveStream;
  isPaused: () => boolean;
  settle: () => void;
} {
  const { server, clock } = leadingServer();
  const renewals = new Map<bigint, Renewed>();
  server.leases.renew = (id, done) => void renewals.set(id, done);
  const seen: string[] = [];
  let isPaused = false;
  const call = {
    ended: false,
    send(message: Uint8Array) {
      const { ID, TTL } = decodeLeaseKeepAliveResponse(message);
      return seen.push(`${ID}: ${TTL}`) > 0;
    },
    end({ message }: { message: string }) {
      this.ended = true;
      seen.push(`end: ${message}`);
    },
    pause: () => void (isPaused = true),
    resume: () => void (isPaused = false),
  };
  const sink = new KeepAliveStream({ member: server }, call as unknown as ServerCall, () => {});
  const ask = (ID: bigint): void =>
    sink.message(encodeLeaseKeepAliveRequest(makeLeaseKeepAliveRequest({ ID })));
  return { ask, renewals, seen, sink, isPaused: () => isPaused, settle: () => clock.settle() };
}

test("the renewals of one stream run concurrently, and their responses are sent in order", () => {
  const { ask, renewals, seen, sink, isPaused, settle } = stream();
  const most = 1000;
  for (let step = 1; step <= 10; step++) {
    while (!isPaused()) ask(BigInt(renewals.size + 1));
    assert.equal(renewals.size, 100 * step, "others are served in between");
    settle();
  }
  assert.ok(isPaused());
  assert.equal(renewals.size, most);
  for (let id = most; id > 1; id--) renewals.get(BigInt(id))!(10);
  assert.deepEqual([seen, isPaused()], [[], true]);
  renewals.get(1n)!(10);
  assert.deepEqual(
    seen,
    Array.from({ length: most }, (_, at) => `${at + 1}: 10`),
  );
  assert.ok(!isPaused());
  ask(0n);
  sink.halfClose();
  assert.equal(seen.length, most, "who has said all is still answered");
  renewals.get(0n)!(0);
  assert.deepEqual(seen.slice(most), ["0: 0", "end: "]);
});

test("a failed renewal ends the stream after the responses to the earlier ones", () => {
  const { ask, renewals, seen } = stream();
  for (const id of [1n, 2n, 3n]) ask(id);
  renewals.get(2n)!(errors.noLeader());
  renewals.get(3n)!(10);
  assert.deepEqual(seen, []);
  renewals.get(1n)!(10);
  assert.deepEqual(seen, ["1: 10", "end: etcdserver: no leader"]);
});
