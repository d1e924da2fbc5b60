// An undo stores what it takes back and why, and nothing else counts as one.
import assert from "node:assert/strict";
import { test } from "node:test";
import { kinds } from "../../client/servers.ts";
import { outputOf, quorate } from "../../support/quorate.ts";
import { revisionOf, shopOn, teamOn } from "./applying.ts";
import { applying, keysBelow, serverWith } from "./pipeline.ts";

const prod = ["--app=shop", "--env=prod"];

for (const kind of kinds) {
  test(`the history, the feed and a conflict name an undo and its reason (${kind})`, async (t) => {
    const { root, run, passes, release } = await teamOn(t, kind);
    for (const pool of [5, 80]) await release(...applying(`pool: ${pool}`));
    const revision = await revisionOf(root);
    await passes("ann", "undo", String(revision), ...prod, "--reason=Too many");
    const history = await passes("dev", "history", "shop/prod/pool", "--reasons");
    assert.match(history.out, new RegExp(`by ann .*undid revision ${revision}\\): Too many`));
    const events = await passes("dev", "events", "--app=shop", `--since=${revision + 1}`);
    assert.partialDeepStrictEqual(JSON.parse(events.out), { undoes: revision, reason: "Too many" });
    const { err } = await run("dev", ...applying("pool: 8", "--dry-run"));
    assert.match(err, new RegExp(`by ann .* an undo of revision ${revision} \\("Too many"\\)`));
    await release(...applying("pool: 8", "--overwrite=pool"));
  });

  test(`a decision is undone by undos of all its keys, and by nothing else (${kind})`, async (t) => {
    const { root, run, passes, request, release } = await teamOn(t, kind);
    await release(...applying("a: 1\nb: 1"));
    const approve = ["request", "approve", ...(await request(...applying("a: 2\nb: 2")))];
    await passes("rel", ...approve);
    const undo = ["undo", String(await revisionOf(root)), ...prod];
    const isUndone = async (): Promise<boolean> =>
      (await run("rel", ...approve)).err.includes("has been undone");
    for (const value of [1, 2]) {
      await release(...applying(`a: ${value}\nb: ${value}`));
      assert.equal(await isUndone(), false);
    }
    await passes("rel", ...undo, "--exclude=shop/prod/b", "--partial");
    assert.equal(await isUndone(), false);
    await passes("rel", ...undo);
    assert.equal(await isUndone(), true);
    await passes("rel", "undo", String(await revisionOf(root)), ...prod);
    assert.equal(await isUndone(), false);
  });
}

test("an undo of other keys stores a decision only for a reason", async (t) => {
  const etcd = await serverWith(t, { "a/b": "1" });
  await outputOf(etcd, "undo", await revisionOf(etcd));
  assert.deepEqual(await keysBelow(etcd, ""), {});
  await outputOf(etcd, "undo", await revisionOf(etcd), "--reason=It was right");
  assert.match(await outputOf(etcd, "history", "a/b", "--reasons"), /It was right/);
});

test("an undo without a reason does not need its record", async (t) => {
  const { root, run, passes } = await teamOn(t, "quorate");
  await root.auth.addRole("own");
  await root.auth.allow("own", "readwrite", { prefix: "shop/" });
  await root.auth.grantRole("dev", "own");
  const { revision } = await root.put("shop/prod/pool", "5");
  const undo = ["undo", String(revision), "shop/prod/"];
  const { err } = await run("dev", ...undo, "--reason=r");
  assert.match(err, /cannot have a reason: you need readwrite on the prefix _quorate\/decisions/);
  await passes("dev", ...undo);
  assert.deepEqual(await keysBelow(root, "shop/prod/"), {});
});

test("an undo of 10,000 settings is one transaction with its record", async (t) => {
  const etcd = await shopOn(t);
  const yaml = Array.from({ length: 10_000 }, (_, at) => `setting${at}: ${"v".repeat(70)}\n`);
  await outputOf(etcd, ...applying(yaml.join("")));
  const revision = await revisionOf(etcd);
  const { status, err } = await quorate(etcd, "undo", revision, ...prod, "--reason=r");
  assert.deepEqual([status, await revisionOf(etcd)], [0, revision + 1], err);
});
