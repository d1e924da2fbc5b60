// The doctor finds a member whose key index is wrong, though its records equal the others'.
import assert from "node:assert/strict";
import { test } from "node:test";
import { connect } from "../../src/client/index.ts";
import { TreeIndex } from "../../src/core/mvcc/tree/index.ts";
import { startTestCluster } from "../../src/testing/index.ts";
import { run } from "../e2e/command.ts";
import { projectRoot } from "../project-root.ts";

test("the doctor compares what the members serve", async (context) => {
  await using cluster = await startTestCluster();
  await using etcd = connect({ endpoints: cluster.endpoints });
  await etcd.put("a", "1");
  const doctor = async (): Promise<string> =>
    (await run(`${projectRoot}/bin/quorate`, ["doctor", `--endpoints=${cluster.endpoints.join()}`]))
      .stdout;
  const count = context.mock.method(TreeIndex.prototype, "count");
  assert.doesNotMatch(await doctor(), /different keys|could not be compared/);
  (count.mock.calls[0]!.this as TreeIndex).count = () => 7;
  assert.match(await doctor(), /members serve different keys at revision 2:.*with\s+7\s+keys/s);
});
