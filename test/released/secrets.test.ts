// The list of secrets, the owner of a secret and the record of an undo that a release stored keep their meaning.
import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { test, type TestContext } from "node:test";
import type { ServerProcess } from "../e2e/server-process.ts";
import { outputOf, refusalOf } from "../support/quorate.ts";
import { connectTo, eventsIn, releasesSince, startOn } from "./released-data.ts";

const prod = ["--app=shop", "--env=prod"];

/** The record knows a file by its path from the working directory. */
function workNextTo(t: TestContext, { dataDirectory }: ServerProcess): void {
  const start = process.cwd();
  process.chdir(dirname(dataDirectory));
  t.after(() => process.chdir(start));
}

function applying(path: string, text: string): string[] {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
  return ["apply", path, ...prod];
}

for (const release of releasesSince("0.12.0")) {
  const archive = release.path("secrets.tar.gz");

  test(`a name that ${release.version} listed is a secret, although none is stored`, async () => {
    await using server = await startOn(archive);
    await using etcd = connectTo(server);
    // Without the history, only the list knows the name.
    await etcd.compact((await etcd.put("other", "")).revision, { physical: true });
    await outputOf(etcd, "set", ...prod, "door=1234", "floor=2");
    assert.equal((await etcd.get("secrets/shop/prod/door"))?.text, "1234");
    assert.equal(await etcd.get("shop/prod/door"), undefined);
    assert.equal((await etcd.get("shop/prod/floor"))?.text, "2");
  });

  test(`a file replaces only the secret that it owned in ${release.version}`, async (t) => {
    await using server = await startOn(archive);
    await using etcd = connectTo(server);
    workNextTo(t, server);
    const flags = ["--only-secrets", "--overwrite=*"];
    for (const [path, text] of [
      ["secrets.yaml", "licence: first\npager: leaked"],
      ["other/secrets.yaml", "licence: second"],
    ] as const)
      assert.match(await refusalOf(etcd, ...applying(path, text), ...flags), /does not own/);
    await outputOf(etcd, ...applying("secrets.yaml", "licence: second\npager: rotated"), ...flags);
    assert.deepEqual(JSON.parse(await outputOf(etcd, "render", ...prod)), {
      licence: "second",
      pager: "rotated",
      pool: 20,
    });
  });

  test(`an undo of ${release.version} keeps its reason and the revision that it took back`, async (t) => {
    await using server = await startOn(archive);
    await using etcd = connectTo(server);
    workNextTo(t, server);
    const undoes = (await etcd.get("shop/prod/pool"))!.modRevision - 1;
    const events = eventsIn(await outputOf(etcd, "events", "--app=shop", `--since=${undoes}`));
    assert.partialDeepStrictEqual(events, [{ undoes, reason: "Too many connections" }]);
    const refusal = await refusalOf(etcd, ...applying("prod.yaml", "pool: 90"));
    assert.match(refusal, new RegExp(`an undo of revision ${undoes}\\b.*Too many connections`));
  });
}
