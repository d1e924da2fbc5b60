// The time in which the cluster is down does not count for a canary.
import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { greenMsOf } from "../../src/centre/canaries/index.ts";
import { connect } from "../../src/client/index.ts";
import { Workspace } from "../centre/commands/render-workspace.ts";
import { putRequest } from "../centre/console/canary-fleet.ts";
import { ServerProcess } from "../e2e/server-process.ts";
import { outputOf, quorate } from "../support/quorate.ts";

const holdMs = 15_000;

test("a canary that fails during an outage does not pass, although its machine is slow to return", async () => {
  await using server = await ServerProcess.start({ kind: "quorate" });
  await using etcd = connect(server.endpoint);
  await using space = new Workspace(server.endpoint);
  await outputOf(etcd, "app", "create", "shop", "--env=prod");
  await etcd.put("shop/prod/greeting", "one");
  const machine = space.start(
    `exec quorate run --app shop --env prod --report web --allow GREETING --watch --min-healthy 200ms \
      --health '[ $GREETING = one ] || [ ! -e late ]' -- sleep 1000`,
  );
  await outputOf(etcd, "app", "status", "shop", "--env=prod", "--wait");
  const revision = await putRequest(etcd, "shop/prod/1", { "shop/prod/greeting": "two" });
  const request = ["shop/prod/1", `--revision=${revision}`];
  const job = space.start(
    `exec quorate request canary ${request.join(" ")} --machine web --hold ${holdMs}ms --timeout 1h`,
  );
  await job.prints(/1 of 1 running machine has the canary/);

  await server.kill();
  space.write("late", "");
  await Promise.all([machine.prints(/healthy with its last good/), sleep(greenMsOf(holdMs))]);
  machine.child.kill("SIGSTOP");
  try {
    await server.restart();
    assert.equal(await job.status, 1, job.output());
  } finally {
    machine.child.kill("SIGCONT");
  }
  assert.match(job.output(), /the canary has failed/);
  const approval = await quorate(etcd, "request", "approve", ...request);
  assert.match(approval.err, /problem: the canary on shop\/prod has failed/);
});
