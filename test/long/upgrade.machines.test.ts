// Machines of the last release and of today take turns in one environment, and each obeys the other's holds.
import assert from "node:assert/strict";
import { mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { connect } from "../../src/client/index.ts";
import { ServerProcess } from "../e2e/server-process.ts";
import { lastRelease } from "../released/releases.ts";
import { healthFlags, Renderer } from "../released/renderer.ts";
import { projectRoot } from "../support/project-root.ts";
import { outputOf, quorate } from "../support/quorate.ts";
import { untilTrue } from "../support/until.ts";
import { releasedBuild } from "./released-build.ts";

test("machines of the last release and of today share their turns and holds", async () => {
  const builds = { earlier: await releasedBuild(lastRelease), today: projectRoot };
  await using server = await ServerProcess.start({ kind: "quorate" });
  const { endpoint } = server;
  await using etcd = connect(endpoint);
  await outputOf(etcd, "app", "create", "shop", "--env=prod");
  const status = ["app", "status", "shop", "--env=prod"];
  const shows = (pattern: RegExp): Promise<void> =>
    untilTrue(String(pattern), async () => pattern.test((await quorate(etcd, ...status)).out));
  const machineOf = (name: keyof typeof builds) => {
    const directory = join(server.dataDirectory, "..", name);
    mkdirSync(directory, { recursive: true });
    const renderer = new Renderer({ build: builds[name], directory, endpoint }, [
      "--app=shop",
      "--env=prod",
    ]);
    return {
      output: renderer.output,
      start: () => renderer.watch(`--report=${name}`, ...healthFlags),
    };
  };
  for (const [first, second] of [
    ["earlier", "today"],
    ["today", "earlier"],
  ] as const) {
    await etcd.put("shop/prod/greeting", `good before ${first}`);
    await using _failing = machineOf(first).start();
    {
      await using _stopped = machineOf(second).start();
      await outputOf(etcd, ...status, "--wait", "--machines=2");
    }
    await etcd.put("shop/prod/greeting", "bad");
    await shows(new RegExp(`${first}: failed. It went back`));
    await using _held = machineOf(second).start();
    await shows(new RegExp(`${second}: failed. It is held back`));
    assert.match(readFileSync(machineOf(second).output, "utf8"), /good/);
    await etcd.put("shop/prod/greeting", "fixed");
    await outputOf(etcd, ...status, "--wait", "--machines=2");
  }
});
