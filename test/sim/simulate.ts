// Runs the simulator in processes of its own.
import { spawn } from "node:child_process";
import { join } from "node:path";

const main = join(import.meta.dirname, "../../sim/main.ts");
/** Every core is busy, so the collector's helper threads would only cost processor time. */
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
