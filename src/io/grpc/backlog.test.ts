import assert from "node:assert/strict";
import { test } from "node:test";
import { Backlog, BacklogPool } from "./backlog.ts";

function poolOf(bytesMax: number): { pool: BacklogPool; round: () => void } {
  const due: (() => void)[] = [];
  const round = (): void => due.splice(0).forEach((run) => run());
  return { pool: new BacklogPool(bytesMax, { later: (run) => void due.push(run) }), round };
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

test("many waiters resume over several rounds, and uploads are told of the relief", () => {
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
