// Runs the tests of the client, and of etcdctl's streams, with etcd 3.5 and 3.6 as Go's member and proxy.
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { join } from "node:path";
import { before, describe, test } from "node:test";
import { projectRoot } from "../project-root.ts";

/** The folders in test/peers whose go.mod pins each version. */
const modules = { "3.5": "olderrelease", "3.6": "lastrelease" };

const files = [
  ..."access cluster connection keyspace leases locks proxy restore values watch writes"
    .split(" ")
    .map((name) => `test/client/${name}.test.ts`),
  "test/e2e/ctl/counterparts.test.ts",
];

for (const [version, module] of Object.entries(modules)) {
  describe(`etcd ${version}`, () => {
    const program = join(projectRoot, ".cache", `etcd-${version}`);
    before(() => {
      const cwd = join(projectRoot, "test/peers", module);
      execFileSync("go", ["build", "-o", program, "go.etcd.io/etcd/server/v3"], { cwd });
      assert.ok(String(execFileSync(program, ["--version"])).includes(`Version: ${version}.`));
    });
    for (const file of files) {
      test(file, () => {
        // With NODE_TEST_CONTEXT, Node would take the child for a part of this run, and run nothing.
        const { NODE_TEST_CONTEXT: _, ...inherited } = process.env;
        const { status, stdout } = spawnSync(
          process.execPath,
          ["--test", "--test-reporter=tap", "--test-skip-pattern=\\(quorate\\)$", file],
          { cwd: projectRoot, env: { ...inherited, QUORATE_ETCD: program }, encoding: "utf8" },
        );
        assert.equal(status, 0, stdout);
        assert.match(stdout, /^# pass [1-9]/m);
      });
    }
  });
}
