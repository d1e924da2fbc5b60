// Runs the manual's recipe for JUnit. Maven downloads its plugins and the client.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { cpSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { outputIn } from "../client/recipe-tools.ts";
import { UserProject } from "../client/user-project.ts";

const skip = spawnSync("mvn", ["--version"]).status !== 0 && "needs Maven";

test("the recipe for JUnit passes", { skip }, async () => {
  using project = new UserProject();
  const withServer = [project.program("quorate"), "test-server", "--"];
  project.paste("test-your-program.md", "EtcdTest.java", "src/test/java");
  cpSync(join(import.meta.dirname, "junit-pom.xml"), join(project.folder, "pom.xml"));
  const quickJava =
    "JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1 " + (process.env["JAVA_TOOL_OPTIONS"] ?? "");
  const printed = await outputIn(project.folder, [
    quickJava,
    ...withServer,
    "mvn",
    "-B",
    "-ntp",
    "test",
  ]);
  assert.match(printed, /Tests run: 1, Failures: 0, Errors: 0, Skipped: 0/);
});
