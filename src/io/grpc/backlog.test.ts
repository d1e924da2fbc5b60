import assert from "node:assert/strict";
import { test } from "node:test";
import { Backlog, BacklogPool } from "./backlog.ts";
import type { CallUsage } from "./method.ts";

function poolOf(bytesMax: number): { pool: BacklogPool; round: () => void } {
  const due: (() => void)[] = [];
  const round = (): void => due.splice(0).forEach((run) => run());
  const later = (run: () => void): void => void due.push(run);
  // A second passes with each round.
  const after = (_ms: number, run: () => void) => (later(run), () => {});
  return { pool: new BacklogPool(bytesMax, { later, after }), round };
}

test("over the limit, only connections with more than an equal share are full", () => {
  const { pool } = poolOf(100);
  const [large, small, idle] = [new Backlog(pool), new Backlog(pool), new Backlog(pool)];
  large.add(90);
  small.add(10);
  assert.equal(large.isFull, false);
  small.add(10);
  assert.deepEqual([large.isFull, small.isFull, idle.isFull], [true, false, false]);
});

test("waiters resume in order when another connection frees the pool, until it is full again", () => {
  const { pool, round } = poolOf(100);
  const [one, other] = [new Backlog(pool), new Backlog(pool)];
  one.add(60);
  other.add(60);
  const resumed: number[] = [];
  const calls = [0, 1, 2, 3].map((at) => ({ at }));
  for (const call of calls) {
    one.wait(call, () => {
      resumed.push(call.at);
      one.add(30);
    });
  }
  one.cancel(calls[0]!);
  other.add(-60);
  round();
  assert.deepEqual([resumed, one.mustWait], [[1, 2], true]);
  one.add(-120);
  round();
  assert.deepEqual([resumed, one.mustWait], [[1, 2, 3], false]);
});

test("many waiters resume over several rounds, and uploads are notified", () => {
  const { pool, round } = poolOf(1);
  const backlog = new Backlog(pool);
  let [resumed, reliefs] = [0, 0];
  pool.onRelieved = () => reliefs++;
  backlog.add(2);
  for (let at = 0; at < 100; at++) backlog.wait({}, () => resumed++);
  backlog.add(-2);
  round();
  assert.deepEqual([resumed, reliefs], [64, 1]);
  round();
  assert.equal(resumed, 100);
});

test("an exhausted pool holds back all but light calls, until those that read nothing are evicted", () => {
  const { pool, round } = poolOf(100);
  const evicted: string[] = [];
  const holderOf = (name: string, bytes: number) => {
    const backlog = new Backlog(pool);
    const evict = (): void => {
      evicted.push(name);
      backlog.countUnread(call, bytes, 0);
    };
    const call = { usage: undefined, evict };
    backlog.countUnread(call, 0, bytes);
    return () => backlog.countUnread(call, bytes, --bytes);
  };
  const read = holderOf("slow", 90);
  holderOf("stalled", 300);
  const idle = new Backlog(pool);
  const callOf = (goesFirst: boolean, unreadBytes = 2 ** 30) => ({
    usage: { goesFirst, group: { unreadBytes } } as CallUsage,
    evict: () => {},
  });
  assert.deepEqual([idle.holdsBack(callOf(true)), idle.holdsBack(callOf(false))], [false, true]);
  assert.equal(idle.holdsBack(callOf(false, 0)), false, "a heavy client that reads");
  for (let second = 0; second < 10; second++) round();
  assert.deepEqual(evicted, [], "nobody waits yet");
  let resumed = 0;
  idle.wait({}, () => resumed++);
  for (let second = 0; second < 10; second++) {
    read();
    round();
  }
  assert.deepEqual([evicted, resumed, pool.bytes], [["stalled"], 1, 80]);
});
