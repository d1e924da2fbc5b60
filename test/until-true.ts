import assert from "node:assert/strict";
import { setTimeout as pause } from "node:timers/promises";
import { patienceMs } from "./patience.ts";

/** Waits for a state that no event announces. A fixed pause can end before the sockets were read. */
export async function untilTrue(what: string, holds: () => boolean): Promise<void> {
  const end = performance.now() + patienceMs;
  while (!holds()) {
    assert.ok(performance.now() < end, `never: ${what}`);
    await pause(5);
  }
}
