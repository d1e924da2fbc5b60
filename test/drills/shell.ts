// The manual's blocks, and a shell to paste them into.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { fencesOf } from "../../tools/manual/markdown.ts";
import { run } from "../e2e/command.ts";
import { projectRoot } from "../support/project-root.ts";
import { assertInPart } from "./parts.ts";

const pages = [
  "docs/production.md",
  "docs/upgrade.md",
  "docs/recovery.md",
  "docs/shared-console.md",
  "docs/reference/setup.md",
];

/** By the heading of their section and their place in it, such as "A full disk 2". */
const blocks = new Map<string, ReturnType<typeof fencesOf>[number]>(
  pages
    .flatMap((page) => readFileSync(join(projectRoot, page), "utf8").split(/^#{1,3} /m))
    .flatMap((section) =>
      fencesOf(section)
        .filter(({ remark }) => /test\/(?:long\/)?drills/.test(remark))
        .map((fence, at) => [`${section.split("\n")[0]} ${at + 1}`, fence] as const),
    ),
);

/** Those that only the slow drills run do not count. */
export const unusedBlocks = new Set(
  [...blocks].filter(([, { remark }]) => remark.includes("test/drills")).map(([name]) => name),
);

/** `firstLine` replaces the line that the page tells its reader to change. */
export function block(name: string, firstLine?: string): string {
  const body = blocks.get(name)?.body;
  assert.ok(body !== undefined, `the manual has the block "${name}"`);
  unusedBlocks.delete(name);
  return firstLine === undefined ? body : body.replace(/^.*/, firstLine);
}

export interface Pasted {
  /** Whether no command failed. */
  readonly isOk: boolean;
  readonly output: string;
}

export class Shell {
  /** Where the commands run. */
  readonly home: string;
  readonly #path: string;
  readonly #enter: () => readonly string[];

  constructor(home: string, path: string, enter = (): readonly string[] => []) {
    this.home = home;
    this.#path = `${path}:/usr/sbin:/usr/bin:/sbin:/bin`;
    this.#enter = enter;
  }

  /** As in a terminal, the next line runs also after a failure. */
  async attempt(commands: string): Promise<Pasted> {
    assertInPart(commands);
    const script = `exec 2>&1; cd; failed=0; trap failed=1 ERR\n${commands}\nexit $((failed || $?))`;
    const variables = [`HOME=${this.home}`, `PATH=${this.#path}`, "LC_ALL=C"];
    const words = ["-i", ...variables, ...this.#enter(), "bash", "-c", script];
    const { code, stdout, stderr } = await run("env", words);
    return { isOk: code === 0, output: stdout + stderr };
  }

  /** Expects success, and returns the output. */
  async paste(commands: string): Promise<string> {
    const { isOk, output } = await this.attempt(commands);
    assert.ok(isOk, `${commands}\n${output}`);
    return output;
  }
}
