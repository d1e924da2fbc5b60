import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { test } from "node:test";

/** Runs a script in a process with the server's flags, and returns its output. */
function run(script: string, ...flags: string[]): string {
  const source = `
    import * as flags from "${import.meta.resolve("./v8-flags.ts")}";
    flags.setV8Flags();
    ${script}`;
  const args = [...flags, "--input-type=module", "--eval", source];
  return execFileSync(process.execPath, args, { encoding: "utf8" }).trim();
}

test("a function that becomes hot during a pause reaches Turbofan afterwards", () => {
  const script = `
    const hot = (number) => (number * 31 + 7) % 1009;
    for (const isPaused of [true, false]) {
      flags.pauseTurbofan(isPaused);
      Array(500_000).fill(1).forEach(hot);
      console.log(%ActiveTierIsMaglev(hot), %ActiveTierIsTurbofan(hot));
    }`;
  const output = run(script, "--allow-natives-syntax", "--no-concurrent-recompilation");
  assert.equal(output, "true false\nfalse true");
});

test("Turbofan is left alone if the user has chosen the compilers", () => {
  const script = "console.log(flags.canPauseTurbofan())";
  assert.deepEqual([run(script), run(script, "--no-turbofan")], ["true", "false"]);
});
