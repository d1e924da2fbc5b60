// The last release's console and renderers next to today's.
import assert from "node:assert/strict";
import { existsSync, mkdirSync, readFileSync, realpathSync } from "node:fs";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { connect } from "../../src/client/index.ts";
import { ask, answers, startTestConsole } from "../console/test-console.ts";
import { longTimeouts, run } from "../e2e/command.ts";
import { freePorts, ServerProcess } from "../e2e/server-process.ts";
import { projectRoot } from "../project-root.ts";
import { actOnRequest, confirmAction } from "../released/console-actions.ts";
import { lastRelease } from "../released/releases.ts";
import { Renderer } from "../released/renderer.ts";
import { untilTrue } from "../until.ts";
import { waitMsMax } from "../wait-limit.ts";
import { releasedBuild } from "./released-build.ts";

const released = await releasedBuild(lastRelease);

async function quorate(build: string, endpoint: string, args: string[]): Promise<string> {
  const at = [`--endpoints=${endpoint}`, ...longTimeouts];
  const { code, stdout, stderr } = await run(join(build, "bin/quorate"), [...args, ...at]);
  assert.equal(code, 0, stderr);
  return stdout;
}

test("the last release and today's render the same bytes in every format", async () => {
  await using server = await ServerProcess.start({ kind: "quorate" });
  await using etcd = connect({ endpoints: server.endpoint, timeoutMs: waitMsMax });
  const values = ["", "007", "1.10", "0.25", "true", "no", "{}", '["a",1e3]', "值 #=:", "a\n'b"];
  for (const [at, value] of values.entries()) await etcd.put(`prod/values/v${at}`, value);
  const layered = ["common/db/host", "common/db/max-size", "common/hosts[0]", "common/hosts[1]"];
  for (const key of [...layered, "prod/db.host", "prod/hosts[0]"]) await etcd.put(key, key);
  const renders = [
    ...["env", "properties", "json", "yaml"].map((format) => `common/ prod/ --format=${format}`),
    "common/ prod/ --format=yaml --strings",
    "common/ prod/ --format=env --keep-case --env-prefix=APP_ --allow=APP_db_*",
    "prod/values/v9 --format=raw",
  ];
  for (const line of renders) {
    const args = ["render", ...line.split(" ")];
    const expected = await quorate(released, server.endpoint, args);
    assert.notEqual(expected, "", line);
    assert.equal(await quorate(projectRoot, server.endpoint, args), expected, line);
  }
});

async function isDeliveredToBoth(url: string, revision: number): Promise<boolean> {
  type Delivery = { isGreen: boolean; counts: { having: number } };
  const change = { selection: { prefix: "prod/" }, revision };
  for await (const { isGreen, counts } of answers<Delivery>(url, "delivery", change))
    return isGreen && counts.having === 2;
  return false;
}

test("the last release's console decides a request whose canary runs, and both consoles count both renderers", async () => {
  const address = `127.0.0.1:${(await freePorts(1))[0]}`;
  const oldUrl = `http://${address}/`;
  await using server = await ServerProcess.start({
    kind: "quorate",
    program: join(released, "bin/etcd"),
    flags: [`--quorate-console=${address}`],
  });
  const { endpoint } = server;
  using today = await startTestConsole([endpoint]);
  const { etcd } = today;
  await etcd.put("prod/pool", "10");
  const environments = [{ name: "prod", prefixes: ["prod/"] }];
  const declaration = { name: "shop", environments, format: "json", modRevision: 0 };
  await confirmAction(today.url, "declareApplication", declaration);
  const renderers = [released, projectRoot].map((build, at) => {
    const directory = join(realpathSync(dirname(server.dataDirectory)), `machine-${at}`);
    mkdirSync(directory);
    return new Renderer({ build, directory, endpoint });
  });
  const group = "prod/first";
  await using _old = renderers[0]!.watch("--report=old");
  await using _new = renderers[1]!.watch("--report=new", `--canary=${group}`);
  const filesHave = (...pools: number[]): Promise<void> =>
    untilTrue(`the files have ${pools.join(" and ")}`, () =>
      renderers.every(
        ({ output }, at) =>
          existsSync(output) && readFileSync(output, "utf8").includes(`"pool": ${pools[at]}\n`),
      ),
    );

  const decisions = [
    { requester: projectRoot, action: "rejectRequest", state: "rejected", pool: 10 },
    { requester: released, action: "approveRequest", state: "applied", pool: 20 },
  ];
  await etcd.put("staging/pool", "20");
  for (const { requester, action, state, pool } of decisions) {
    const words = ["promote", "staging/", "prod/", "pool", "--request", "--reason=load", "--json"];
    const printed = await quorate(requester, endpoint, words);
    const { request: id } = JSON.parse(printed) as { request: string };
    const replaces = (await etcd.get(`_quorate/canaries/${group}`))?.modRevision ?? 0;
    await actOnRequest(today.url, "startCanary", { id, group, replaces });
    await filesHave(10, 20);
    await actOnRequest(oldUrl, action, { id, reason: "tried" });
    await filesHave(pool, pool);
    const { modRevision } = (await etcd.get("prod/pool"))!;
    for (const url of [oldUrl, today.url]) {
      assert.partialDeepStrictEqual(await ask(url, "changeRequest", { id }), {
        summary: { state },
      });
      await untilTrue(`${url} is green`, () => isDeliveredToBoth(url, modRevision));
    }
  }
});
