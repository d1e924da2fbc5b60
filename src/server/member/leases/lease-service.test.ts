import assert from "node:assert/strict";
import { test } from "node:test";
import { EtcdError } from "../../../core/errors/index.ts";
import { leadingServer, type TestServer, testServer } from "../member.fixture.ts";

/** Asks for a lease's time, and lets 700 ms pass. */
function timeToLive({ server, clock }: TestServer, id: bigint): unknown[] {
  const outcomes: unknown[] = [];
  server.leases.timeToLive(
    id,
    { wantsKeys: true },
    (time) =>
      outcomes.push(time instanceof EtcdError ? time : time && { ...time, keys: [...time.keys] }),
    () => false,
  );
  clock.advance(700);
  return outcomes;
}

test("a leader reports a lease's remaining time and keys, or that it does not exist", () => {
  const leader = leadingServer();
  const key = Uint8Array.of(1);
  leader.server.lessor.grant(7n, 60, leader.clock.nowMs());
  leader.server.lessor.setLease(key, 7n);
  leader.clock.advance(1500);
  assert.deepEqual(timeToLive(leader, 7n), [{ ttl: 58, grantedTtl: 60, keys: [key] }]);
  assert.deepEqual(timeToLive(leader, 8n), [undefined]);
});

test("a member without peers responds to TimeToLive once it is the leader", () => {
  const member = testServer();
  member.server.start(() => {});
  assert.deepEqual(timeToLive(member, 7n), [undefined]);
});
