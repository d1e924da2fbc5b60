import assert from "node:assert/strict";
import { setTimeout as pause } from "node:timers/promises";
import { patienceMs } from "./patience.ts";

/** Waits for a state that no event announces. A fixed pause can end before the sockets were read. */
export async function untilTrue(
  what: string,
  holds: () => boolean | Promise<boolean>,
): Promise<void> {
  const endMs = performance.now() + patienceMs;
  for (;;) {
    const answer = holds();
    if (await answer) return;
    assert.ok(performance.now() < endMs, `never: ${what}`);
    // A condition that asks a server or starts a program is looked at less often.
    await pause(answer instanceof Promise ? 50 : 10);
  }
}
