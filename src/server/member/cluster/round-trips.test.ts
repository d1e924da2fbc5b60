import assert from "node:assert/strict";
import { test } from "node:test";
import { RoundTrips } from "./round-trips.ts";

const MiB = 1024 * 1024;

test("a write takes the round trips to the leader and to the nearest majority", () => {
  const trips = new RoundTrips();
  assert.equal(trips.commitMs(1n, []), 0);
  for (const [id, ms] of [
    [2n, 1],
    [3n, 80],
    [4n, 160],
    [5n, 160],
  ] as const)
    trips.add(id, ms);
  assert.equal(trips.commitMs(1n, [2n, 3n]), 1);
  assert.equal(trips.commitMs(3n, [2n, 3n]), 81);
  assert.equal(trips.commitMs(1n, [2n, 3n, 4n, 5n]), 80);
});

test("the limit on appends in flight follows the farthest member's lowest round-trip time", () => {
  const trips = new RoundTrips();
  for (const ms of [1, 300, 200]) trips.add(2n, ms);
  assert.equal(trips.inflightBytes, 2 * MiB);
  trips.add(3n, 40);
  assert.equal(trips.inflightBytes, 8_000_000);
  for (let probe = 0; probe < 16; probe++) trips.add(3n, 500);
  assert.equal(trips.inflightBytes, 16 * MiB);
  trips.remove(3n);
  assert.equal(trips.inflightBytes, 2 * MiB);
});
