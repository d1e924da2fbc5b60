import assert from "node:assert/strict";
import { test } from "node:test";
import { definitionKeyOf, schemaKeyOf } from "../../../settings/index.ts";
import { changesOf, declare, emptyCluster, mayRead, store, text } from "../applications.fixture.ts";
import { readApplications } from "../list.ts";
import type { ReadOptions } from "../read-options.ts";
import { bytesOf, fromPydantic, fromZod } from "../schema/schemas.fixture.ts";
import { readSnapshotOfChanges } from "../snapshot.ts";
import { checkChanges } from "./changes.ts";
import { withinTime } from "./time-limit.ts";

const etcd = await emptyCluster();
const schemaKey = schemaKeyOf("shop");
const stored = { "common/db/host": "a", "common/db/login": "abcdefgh", "common/db/pool": "5" };

async function declareShop(keys: Record<string, string | Uint8Array> = {}): Promise<void> {
  await declare(etcd, "shop");
  await store(etcd, { [schemaKey]: bytesOf(fromZod), ...stored, ...keys });
}

async function linesOf(
  changes: Record<string, string | undefined>,
  options: ReadOptions = {},
): Promise<string[]> {
  const known = await readApplications(etcd, options);
  const at = known.revision;
  const made = changesOf(changes);
  const snapshot = await readSnapshotOfChanges(etcd, known, made, { ...options, at });
  const check = await withinTime((run) => checkChanges(snapshot, made, run));
  return [
    ...check.keys.map(
      (each) =>
        `${text(each.key)} in ${each.environments.join()} ${each.outcome}` +
        (each.outcome === "passed" ? "" : `: ${each.reason}`),
    ),
    ...check.missing.map(({ keyName, environment }) => `${environment} lacks ${keyName}`),
  ];
}

test("a setting is checked at its path after the prefixes are combined", async () => {
  await declareShop({ "prod/debug": "true" });
  assert.deepEqual(await linesOf({ "common/debug": "false", "prod/db.pool": "ten" }), [
    "prod/db.pool in prod failed: must be an integer from 1 to 100",
    "common/debug in staging,prod passed",
  ]);
});

test("deleting an override checks the value that then applies", async () => {
  await declareShop({ "common/db/pool": "ten", "prod/db/pool": "9" });
  assert.deepEqual(await linesOf({ "prod/db/pool": undefined }), [
    "common/db/pool in prod failed: must be an integer from 1 to 100",
  ]);
});

test("a required setting without a default is reported when a change makes it missing", async () => {
  await declareShop({ "prod/db/host": "b" });
  const deletions = { "common/db/host": undefined, "common/db/pool": undefined };
  assert.deepEqual(await linesOf(deletions), ["staging lacks db/host"]);
  assert.deepEqual(await linesOf({ "prod/tls/cert": "x" }), [
    "prod/tls/cert in prod passed",
    "prod lacks tls/chain",
  ]);
  await declare(etcd, "shop", { format: "env" });
  await store(etcd, { [schemaKey]: bytesOf(fromPydantic) });
  assert.deepEqual(await linesOf({ ...deletions, "prod/MAIL_PORT": "25" }), [
    "prod/MAIL_PORT in prod passed",
    "staging lacks db/host",
    "prod lacks mail/relay",
  ]);
});

test("an unknown name fails only in a prefix that no other application reads", async () => {
  await declareShop();
  const changes = { "common/other": "1", "prod/other": "1" };
  const outcomesFor = async (...prefixes: string[]): Promise<string[]> =>
    (await linesOf(changes, { permissions: mayRead(...prefixes) })).map(
      (line) => line.split(":")[0]!,
    );
  const shared = ["prod/other in prod failed", "common/other in staging,prod not-checked"];
  assert.deepEqual(await outcomesFor(""), [
    "common/other in staging,prod failed",
    "prod/other in prod failed",
  ]);
  assert.deepEqual(await outcomesFor("_quorate/applications/shop/", "common/", "prod/"), shared);
  await declare(etcd, "mail", { environments: [{ name: "all", prefixes: ["common/"] }] });
  assert.deepEqual(await outcomesFor(""), shared);
});

test("nothing passes under a schema that is broken or unreadable, and each check reads it again", async () => {
  await declareShop();
  const changes = { "prod/db/pool": "5" };
  assert.deepEqual(await linesOf(changes, { permissions: mayRead(definitionKeyOf("shop")) }), [
    "prod/db/pool in prod not-checked: you may not read the schema",
  ]);
  assert.deepEqual(await linesOf(changes, { permissions: mayRead("_quorate/") }), [
    "prod/db/pool in prod passed",
  ]);
  await store(etcd, { [schemaKey]: "{" });
  assert.deepEqual(await linesOf(changes), [
    "prod/db/pool in prod not-checked: the schema is broken: it is not valid JSON",
  ]);
  await etcd.delete(schemaKey);
  assert.deepEqual(await linesOf(changes), []);
});

test("a pattern that takes exponential time is interrupted, and the other settings are still checked", async () => {
  const properties = { slow: { pattern: "^(a+)+$" }, port: { type: "integer" } };
  await declareShop({ [schemaKey]: bytesOf({ properties }) });
  assert.deepEqual(await linesOf({ "prod/slow": `${"a".repeat(60)}!`, "prod/port": "x" }), [
    "prod/port in prod failed: must be an integer",
    "prod/slow in prod not-checked: the check ran out of time",
  ]);
});

test("of many unknown names, all fail but only the first get a suggestion", async () => {
  await declareShop();
  const keys = Array.from({ length: 40 }, (_, at) => [`prod/level${at}`, "info"] as const);
  const lines = await linesOf(Object.fromEntries(keys));
  assert.equal(lines.filter((line) => line.includes("failed: is not a known")).length, 40);
  assert.equal(lines.filter((line) => line.endsWith("Did you mean level?")).length, 30);
});
