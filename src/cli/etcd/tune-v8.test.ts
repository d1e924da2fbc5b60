import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { test } from "node:test";

/** Allocates objects that survive a collection, and prints the largest semi-space in MiB. */
const load = `
  import { getHeapSpaceStatistics } from "node:v8";
  import { setImmediate } from "node:timers/promises";
  import { tuneV8 } from ${JSON.stringify(import.meta.resolve("./tune-v8.ts"))};
  tuneV8();
  const kept = [];
  let largest = 0;
  for (let turn = 0; turn < 400; turn++) {
    for (let at = 0; at < 10_000; at++) kept[(turn % 10) * 10_000 + at] = { pair: [turn, at] };
    await setImmediate();
    const young = getHeapSpaceStatistics().find((space) => space.space_name === "new_space");
    largest = Math.max(largest, young.space_used_size + young.space_available_size);
  }
  console.log(Math.round(largest / 2 ** 20));`;

const semiSpaceMiB = (...flags: string[]): number =>
  Number(execFileSync(process.execPath, [...flags, "--input-type=module", "-e", load]));

test("a semi-space grows to 16 MiB without any flag, and further if a flag says so", () => {
  assert.equal(semiSpaceMiB(), 16);
  assert.ok(semiSpaceMiB("--max-semi-space-size=32") > 24);
});
