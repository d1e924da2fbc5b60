// Runs any release's `quorate render` in a directory that also keeps its records.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createHash } from "node:crypto";
import { join } from "node:path";
import { run } from "../e2e/command.ts";

/** A record has a digest of its command, so these two must stay as they were recorded. */
export const checkFlag = "--check=touch checked";
export const reloadFlag = "--reload=touch reloaded";

/** The program is healthy unless its file has the word "bad". */
export const healthFlags = [
  `--health=test -s "$QUORATE_FILE" && ! grep -q bad "$QUORATE_FILE"`,
  "--min-healthy=0s",
  "--health-timeout=5s",
];

export class Renderer {
  readonly output: string;
  readonly #program: string;
  readonly #directory: string;
  readonly #args: readonly string[];

  /** `build` has the release's `bin`. `directory` must not be reached through a symbolic link. */
  constructor(
    { build, directory, endpoint }: Record<"build" | "directory" | "endpoint", string>,
    selection: readonly string[] = ["prod/"],
  ) {
    this.output = join(directory, "app.json");
    this.#program = join(build, "bin/quorate");
    this.#directory = directory;
    this.#args = ["render", ...selection, `--output=${this.output}`, `--endpoints=${endpoint}`];
  }

  recordPath(kind: "reloaded" | "checked" | "json" | "last-good" | "canary"): string {
    const name = createHash("sha256").update(this.output).digest("hex");
    return join(this.#directory, "quorate", `${name}.${kind}`);
  }

  async once(...flags: string[]): Promise<void> {
    const { code, stderr } = await run(this.#program, [...this.#args, ...flags], {
      directory: this.#directory,
      environment: { XDG_STATE_HOME: this.#directory },
    });
    assert.equal(code, 0, stderr);
  }

  watch(...flags: string[]): AsyncDisposable {
    const child = spawn(this.#program, [...this.#args, "--watch", ...flags], {
      cwd: this.#directory,
      env: { ...process.env, XDG_STATE_HOME: this.#directory },
      stdio: ["ignore", "ignore", "inherit"],
    });
    const ended = once(child, "close");
    return {
      async [Symbol.asyncDispose]() {
        child.kill();
        await ended;
      },
    };
  }
}
