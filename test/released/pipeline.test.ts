// The record of `apply` and the position of `quorate events` that a release stored keep their meaning.
import assert from "node:assert/strict";
import { copyFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { test } from "node:test";
import type { ServerProcess } from "../e2e/server-process.ts";
import { outputOf, refusalOf } from "../support/quorate.ts";
import { connectTo, eventsIn, openRequestOf, releasesSince, startOn } from "./released-data.ts";

const prod = ["--app=shop", "--env=prod"];
const conflictsIn = (text: string): string[] => text.match(/(?<=problem: )\S+(?= was )/g) ?? [];

/** The path is removed with the server. */
const pathNextTo = ({ dataDirectory }: ServerProcess, name: string): string =>
  join(dirname(dataDirectory), name);

for (const release of releasesSince("0.11.0")) {
  const archive = release.path("pipeline.tar.gz");

  test(`a hotfix on top of what ${release.version} applied is the only conflict`, async () => {
    await using server = await startOn(archive);
    await using etcd = connectTo(server);
    const file = pathNextTo(server, "prod.yaml");
    writeFileSync(file, 'db: { pool: 20 }\nhosts: [c]\nzip: "04321"\n');
    const apply = ["apply", file, ...prod, "--prune"];
    const refusal = await refusalOf(etcd, ...apply);
    assert.deepEqual(conflictsIn(refusal), ["shop/prod/db/pool"]);
    assert.match(refusal, /Incident 42/);
    await outputOf(etcd, ...apply, "--exclude=db/pool");
    assert.deepEqual(JSON.parse(await outputOf(etcd, "render", ...prod)), {
      db: { pool: 60 },
      hosts: ["c"],
      zip: "04321",
    });
  });

  test(`a compressed record of ${release.version} adopts a hotfix when its request is approved`, async () => {
    await using server = await startOn(archive);
    await using etcd = connectTo(server);
    const file = pathNextTo(server, "staging.json");
    writeFileSync(file, JSON.stringify({ limit0: 2, limit999: 2 }));
    const apply = ["apply", file, "--app=shop", "--env=staging"];
    assert.deepEqual(conflictsIn(await refusalOf(etcd, ...apply)), ["shop/staging/limit0"]);
    await outputOf(etcd, "request", "approve", ...(await openRequestOf(etcd)));
    await outputOf(etcd, ...apply);
    assert.equal((await etcd.get("shop/staging/limit0"))?.text, "2");
  });

  test(`events continue after the state file of ${release.version}, without a gap or a repeat`, async () => {
    await using server = await startOn(archive);
    await using etcd = connectTo(server);
    const state = pathNextTo(server, "events.state");
    copyFileSync(release.path("events.state"), state);
    const next = async (): Promise<object[]> =>
      eventsIn(await outputOf(etcd, "events", "--app=shop", `--state=${state}`));
    const { revision } = await etcd.put("shop/prod/zip", "55555");
    const recorded = eventsIn(release.text("events.ndjson"));
    assert.partialDeepStrictEqual(recorded, [{ reason: "Incident 42" }, { kind: "request" }]);
    const events = await next();
    assert.equal(events.length, recorded.length + 1);
    assert.partialDeepStrictEqual(events, [...recorded, { kind: "change", revision }]);
    assert.deepEqual(await next(), []);
  });
}
