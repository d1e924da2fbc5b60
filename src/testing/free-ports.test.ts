import assert from "node:assert/strict";
import { test } from "node:test";
import { withFreePorts } from "./free-ports.ts";

// Without reservations, 400 random ports of Linux's 7,000 candidates nearly always hold a pair.
test("a reserved port is not handed out again while nobody listens on it", async () => {
  const { ports, release } = await withFreePorts(400, (reserved) => Promise.resolve(reserved));
  release();
  assert.equal(new Set(ports).size, 400);
});
