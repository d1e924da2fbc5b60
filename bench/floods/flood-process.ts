import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import { setPriority } from "node:os";
import type { outcomes } from "./loops.ts";

/** A running flood. */
export class FloodProcess {
  outcomes: typeof outcomes = { answered: 0, failed: 0, lastError: "" };
  readonly #child: ChildProcess;

  private constructor(child: ChildProcess) {
    this.#child = child;
    child.on("message", (message: typeof outcomes) => (this.outcomes = message));
  }

  /** With a higher `nice`, the flood takes less processor time from the server and the quiet client. */
  static async start(name: string, endpoint: string, nice: number): Promise<FloodProcess> {
    const child = fork(new URL("flooder.ts", import.meta.url), [name, endpoint]);
    const flood = new FloodProcess(child);
    await Promise.race([once(child, "message"), once(child, "exit")]);
    flood.assertRunning();
    setPriority(child.pid!, nice);
    return flood;
  }

  assertRunning(): void {
    const { exitCode, signalCode } = this.#child;
    if ((exitCode ?? signalCode) !== null) throw new Error("the flood ended by itself");
  }

  [Symbol.dispose](): void {
    this.#child.kill("SIGKILL");
  }
}
