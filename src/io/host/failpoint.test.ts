import assert from "node:assert/strict";
import { test } from "node:test";
import { afterFailpoint, type Clock } from "./index.ts";

test("a request is delayed only by a failpoint that sleeps", () => {
  const waits: number[] = [];
  const clock = { after: (ms: number) => void waits.push(ms) } as unknown as Clock;
  let served = 0;
  const serve = (): void => void served++;
  afterFailpoint(undefined, "place", clock, serve);
  afterFailpoint(() => undefined, "place", clock, serve);
  assert.equal(served, 2);
  afterFailpoint((_name, sleep) => sleep?.(20), "place", clock, serve);
  assert.deepEqual([served, waits], [2, [20]]);
});
