// Runs the test runners of other languages.
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { run } from "../e2e/command.ts";
import { projectRoot } from "../support/project-root.ts";
import { waitMsMax } from "../support/wait-limit.ts";

/** Runs a command, which may begin with variables, and returns all that it printed. */
export async function outputIn(directory: string, command: readonly string[]): Promise<string> {
  // With that variable an inner `node --test` would run nothing.
  const args = ["-u", "NODE_TEST_CONTEXT", "NO_COLOR=1", ...command];
  const options = { directory, waitMillisecondsMax: 3 * waitMsMax };
  const { code, stdout, stderr } = await run("env", args, options);
  assert.equal(code, 0, stdout + stderr);
  return stdout + stderr;
}

/** For the `skip` option. */
export const whyNoPytest = (): string | false =>
  spawnSync("python3", ["-c", "import pip, pytest"]).status !== 0 &&
  "needs Python with pip and pytest";

/** Installs a Python package unless it is there, and returns the directory for PYTHONPATH. */
export function pythonPackage(
  name: string,
  version: string,
  dependencies: readonly string[] = [],
): string {
  const folder = join(projectRoot, `.cache/tools/${name}-${version}`);
  const args = [
    "-m",
    "pip",
    "install",
    "--no-compile",
    `--target=${folder}`,
    `${name}==${version}`,
    ...dependencies,
  ];
  if (!existsSync(folder)) execFileSync("python3", args, { stdio: "pipe" });
  return folder;
}

export const pythonClient = (): string => pythonPackage("etcd3gw", "2.7.0");

export const pydantic = (): string =>
  pythonPackage("pydantic-settings", "2.17.0", [
    "annotated-types==0.9.0",
    "pydantic==2.14.4",
    "pydantic-core==2.50.5",
    "python-dotenv==1.2.5",
    "typing-extensions==4.16.0",
    "typing-inspection==0.4.5",
  ]);

export const pythonParsers = (): string =>
  [pythonPackage("PyYAML", "6.0.3"), pythonPackage("python-dotenv", "1.2.2")].join(":");
