// The seed for random tests. A local run tries new histories. `.ci/run` fixes the seed, so that a change
// does not fail on a rare bug that was there before.
import { randomInt } from "node:crypto";
import { env } from "node:process";
import type { TestContext } from "node:test";

/**
 * Returns QUORATE_SEED or a new seed, and reports it through `context` so that a failure can be
 * repeated.
 */
export function seedOf(context?: TestContext): number {
  const seed = Number(env["QUORATE_SEED"] ?? randomInt(2 ** 31));
  context?.diagnostic(`QUORATE_SEED=${seed}`);
  return seed;
}
