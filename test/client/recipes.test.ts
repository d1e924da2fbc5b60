// Runs each recipe of docs/test-your-program.md with its own test runner, against the built package.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { cpSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { run } from "../e2e/command.ts";
import { npmTool } from "../npm-tool.ts";
import { waitMsMax } from "../wait-limit.ts";
import { goIsMissing } from "../peers/peers.ts";
import { longTest } from "../long-test.ts";
import { projectRoot } from "../project-root.ts";
import { UserProject } from "./user-project.ts";

const page = "test-your-program.md";
const project = new UserProject();
after(() => project[Symbol.dispose]());

/** Set by `npm run test:long`. Those recipes fetch packages, and use the test server as another does. */
const runsAll = process.env["QUORATE_RECIPES"] === "all";

const node = process.execPath;
const withServer = [project.program("quorate"), "test-server", "--"];
const works = (program: string, ...args: string[]): boolean =>
  spawnSync(program, args).status === 0;

/** Runs a command, which may begin with variables, and returns all that it printed. */
async function output(...command: string[]): Promise<string> {
  // With that variable an inner `node --test` would run nothing.
  const args = ["-u", "NODE_TEST_CONTEXT", "NO_COLOR=1", ...command];
  const options = { directory: project.folder, waitMillisecondsMax: 3 * waitMsMax };
  const { code, stdout, stderr } = await run("env", args, options);
  assert.equal(code, 0, stdout + stderr);
  return stdout + stderr;
}

test("the recipes for node:test pass on the machine's own Node", async () => {
  const files = ["lease.test.mjs", "cluster.test.mjs"];
  for (const file of files) project.paste(page, file);
  assert.match(await output("node", "--test", ...files), / pass 2\n/);
});

if (runsAll) {
  test("the recipe for Vitest passes", async () => {
    project.paste(page, "vitest.test.mjs");
    const vitest = npmTool("vitest", "5.1.2");
    symlinkSync(vitest, join(project.folder, "node_modules/vitest"));
    const limits = [`--testTimeout=${waitMsMax}`, `--hookTimeout=${waitMsMax}`];
    const command = [join(vitest, "vitest.mjs"), "run", ...limits, "vitest.test.mjs"];
    assert.match(await output(node, ...command), /Tests +2 passed/);
  });

  test("the recipe for Jest passes", async () => {
    project.paste(page, "jest.test.js");
    const jest = join(npmTool("jest", "30.5.2"), "bin/jest.js");
    const printed = await output(node, jest, `--testTimeout=${waitMsMax}`, "jest.test.js");
    assert.match(printed, /Tests: +1 passed/);
  });
}

if (runsAll) {
  test("the recipe for pytest passes", async (t) => {
    if (!works("python3", "-c", "import pip, pytest")) return t.skip("pytest is missing");
    project.paste(page, "test_lease.py");
    await output(
      "python3",
      "-m",
      "pip",
      "install",
      "--no-compile",
      "--target=python",
      "etcd3gw==2.7.0",
    );
    const pytest = ["python3", "-m", "pytest", "test_lease.py"];
    assert.match(await output("PYTHONPATH=python", ...withServer, ...pytest), / 1 passed/);
  });

  test("the recipe for JUnit passes", async (t) => {
    if (!works("mvn", "--version")) return t.skip("Maven is missing");
    project.paste(page, "EtcdTest.java", "src/test/java");
    cpSync(join(import.meta.dirname, "junit-pom.xml"), join(project.folder, "pom.xml"));
    const quickJava =
      "JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1 " + (process.env["JAVA_TOOL_OPTIONS"] ?? "");
    const printed = await output(quickJava, ...withServer, "mvn", "-B", "-ntp", "test");
    assert.match(printed, /Tests run: 1, Failures: 0, Errors: 0, Skipped: 0/);
  });
}

longTest("the recipe for Go passes", async (t) => {
  if (!works("go", "version")) return t.skip(goIsMissing);
  project.paste(page, "etcd_test.go");
  // With the modules and flags of the peers, Go finds the client compiled in its cache.
  for (const file of ["go.mod", "go.sum"]) {
    cpSync(join(projectRoot, "test/peers", file), join(project.folder, file));
  }
  const go = ["go", "test", "-v", "-trimpath", "-vet=off", "."];
  assert.match(
    await output("CGO_ENABLED=0", "GOFLAGS=", ...withServer, ...go),
    /--- PASS: TestStoresAKey/,
  );
});
