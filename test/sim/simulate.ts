// Runs the simulator in processes of its own.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { join } from "node:path";
import { byTier } from "../tier.ts";

const main = join(import.meta.dirname, "../../sim/main.ts");
/** Both cores are busy, so the collector's helper threads would only cost processor time. */
const frugalCollector = ["--no-parallel-scavenge", "--min-semi-space-size=16"];

export function simulate(...args: string[]): Promise<{ code: number | null; text: string }> {
  return new Promise((resolve) => {
    const child = spawn(process.execPath, [...frugalCollector, main, ...args], {
      stdio: ["ignore", "pipe", "inherit"],
    });
    let text = "";
    child.stdout.setEncoding("utf8").on("data", (part: string) => {
      text += part;
    });
    child.on("close", (code) => resolve({ code, text }));
  });
}

/** In the long tier, two processes take half of the seeds each. Otherwise the other core has other work. */
export async function assertSeedsHold(
  first: number,
  count: number,
  ...args: string[]
): Promise<void> {
  const share = byTier(count, count / 2);
  const runs = byTier([first], [first, first + share]).map((from) =>
    simulate(...args, "--from", String(from), "--seeds", String(share), "--brief"),
  );
  for (const { code, text } of await Promise.all(runs)) {
    assert.equal(code, 0, text);
    console.log(text.trim());
  }
}
