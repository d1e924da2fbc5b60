// The failed canaries, the failed attempt and the last good settings that a release stored still protect machines.
import assert from "node:assert/strict";
import { copyFileSync, mkdirSync, readFileSync, realpathSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { test } from "node:test";
import type { Etcd } from "../../src/client/index.ts";
import { parseStatus } from "../../src/settings/status.ts";
import type { ServerProcess } from "../e2e/server-process.ts";
import { projectRoot } from "../support/project-root.ts";
import { outputOf, refusalOf } from "../support/quorate.ts";
import { untilTrue } from "../support/until.ts";
import { connectTo, eventsIn, openRequestOf, releasesSince, startOn } from "./released-data.ts";
import { healthFlags, Renderer } from "./renderer.ts";

const status = ["app", "status", "shop", "--env=prod"];
const lastGood = { colour: "blue", greeting: "hello" };

const rendererOf = ({ dataDirectory, endpoint }: ServerProcess): Renderer =>
  new Renderer({ build: projectRoot, directory: realpathSync(dirname(dataDirectory)), endpoint }, [
    "--app=shop",
    "--env=prod",
  ]);

const contentOf = ({ output }: Renderer): Record<string, string> =>
  JSON.parse(readFileSync(output, "utf8")) as Record<string, string>;

async function stateOf(etcd: Etcd, machine: string): Promise<string | undefined> {
  const { rows } = JSON.parse(await outputOf(etcd, ...status, "--json")) as {
    rows: { name: string; state: string }[];
  };
  return rows.find(({ name }) => name === machine)?.state;
}

for (const release of releasesSince("0.11.0")) {
  const archive = release.path("rollout.tar.gz");

  test(`a canary that failed in ${release.version} blocks its approval, and an override is remembered`, async () => {
    await using server = await startOn(archive);
    await using etcd = connectTo(server);
    const approve = ["request", "approve", ...(await openRequestOf(etcd))];
    assert.match(await refusalOf(etcd, ...approve), /the canary on .* has failed, as recorded at/);
    assert.equal((await etcd.get("shop/prod/colour"))?.text, "blue");
    await outputOf(etcd, ...approve, "--override-check");
    assert.equal((await etcd.get("shop/prod/colour"))?.text, "bad");
    const history = await outputOf(etcd, "history", "shop/prod/greeting", "--reasons");
    assert.match(history, /overrode a failed canary/);
  });

  test(`an attempt that failed in ${release.version} holds its change back until a fix`, async () => {
    await using server = await startOn(archive);
    await using etcd = connectTo(server);
    // A command would call web1 silent as soon as its lease has expired.
    const [stored] = await etcd.list({ prefix: "_quorate/delivery/+shop/prod/~status/" }).all();
    const wentBack = { name: "web1", rollout: { step: "went-back" } };
    assert.partialDeepStrictEqual(parseStatus(stored!.bytes), wentBack);
    const renderer = rendererOf(server);
    writeFileSync(renderer.output, JSON.stringify(lastGood));
    await using _watcher = renderer.watch("--report=web2", ...healthFlags);
    await untilTrue("web2 holds it back", async () => (await stateOf(etcd, "web2")) === "held");
    assert.deepEqual(contentOf(renderer), lastGood);
    assert.match(await refusalOf(etcd, ...status, "--wait"), /web1 has failed/);
    await etcd.put("shop/prod/greeting", "fixed");
    await untilTrue("the fix arrives", () => contentOf(renderer)["greeting"] === "fixed");
  });

  test(`a renderer that ended with a bad file goes back to its last good settings of ${release.version}`, async () => {
    await using server = await startOn(archive);
    const renderer = rendererOf(server);
    await renderer.once();
    assert.equal(contentOf(renderer)["greeting"], "bad");
    mkdirSync(dirname(renderer.recordPath("last-good")), { mode: 0o700 });
    copyFileSync(release.path("rendered.last-good"), renderer.recordPath("last-good"));
    await using _watcher = renderer.watch("--report=web2", ...healthFlags);
    await untilTrue("it goes back", () => contentOf(renderer)["greeting"] !== "bad");
    assert.deepEqual(contentOf(renderer), lastGood);
  });

  test(`a renderer goes back to the canary that it saved in ${release.version}, once its value is stored`, async () => {
    await using server = await startOn(archive);
    await using etcd = connectTo(server);
    await etcd.put("shop/prod/colour", "green");
    const renderer = rendererOf(server);
    writeFileSync(renderer.output, JSON.stringify(lastGood));
    mkdirSync(dirname(renderer.recordPath("last-good")), { mode: 0o700 });
    for (const kind of ["last-good", "canary"] as const)
      copyFileSync(release.path(`rendered.${kind}`), renderer.recordPath(kind));
    await using _watcher = renderer.watch("--report=web2", ...healthFlags);
    await untilTrue("it fails", async () => (await stateOf(etcd, "web2")) === "went-back");
    await untilTrue("it goes back", () => contentOf(renderer)["greeting"] !== "bad");
    assert.deepEqual(contentOf(renderer), { ...lastGood, colour: "green" });
  });
}

for (const release of releasesSince("0.12.0")) {
  const archive = release.path("rollout.tar.gz");

  test(`the failure of a canary that a machine of ${release.version} stored blocks the approval by itself`, async () => {
    await using server = await startOn(archive);
    await using etcd = connectTo(server);
    assert.equal((await etcd.delete("_quorate/canaries/+shop/prod/canary~verdicts")).deleted, 1);
    const refusal = await refusalOf(etcd, "request", "approve", ...(await openRequestOf(etcd)));
    assert.match(refusal, /the canary on .* has failed.*web1/);
  });

  test(`the failures that a machine of ${release.version} stored are events that name it`, async () => {
    await using server = await startOn(archive);
    await using etcd = connectTo(server);
    const events = await outputOf(etcd, "events", "--app=shop", "--since=1");
    const failed = { action: "failed", machine: "web1" };
    assert.partialDeepStrictEqual(eventsIn(events), [
      { kind: "canary", action: "passed" },
      { kind: "canary", ...failed },
      { kind: "canary", ...failed },
      { kind: "rollout", ...failed },
    ]);
  });
}
