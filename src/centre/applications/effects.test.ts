import assert from "node:assert/strict";
import { test } from "node:test";
import { changesOf, declare, emptyCluster, mayRead, store, text } from "./applications.fixture.ts";
import type { KeyChange } from "./changed-environments.ts";
import type { Cell } from "./effective.ts";
import { effectsOf, type EnvironmentEffect } from "./effects.ts";
import { type KnownApplications, readApplications } from "./list.ts";
import type { ReadAtOptions, ReadOptions } from "./read-options.ts";
import { readSnapshotOfChanges } from "./snapshot.ts";

const etcd = await emptyCluster();
const stored = {
  "common/hosts[0]": "a",
  "common/hosts[1]": "b",
  "common/db/pool": "5",
  "prod/db/pool": "9",
  "staging/debug": "true",
};

const cellText = (cell: Cell): string => (cell.state === "set" ? text(cell.value) : cell.state);

const linesOf = ({ environment, altered, overridden, refusal }: EnvironmentEffect): string[] => [
  environment.name,
  ...altered.map(
    ({ name, before, after, isSideEffect }) =>
      `${isSideEffect ? "also " : ""}${name}: ${cellText(before)} -> ${cellText(after)}`,
  ),
  ...overridden.map(({ key, by }) => `${text(by)} overrides ${text(key)}`),
  ...(refusal === undefined ? [] : [refusal]),
];

async function readEffects(
  known: KnownApplications,
  changes: readonly KeyChange[],
  options: ReadAtOptions,
): Promise<EnvironmentEffect[]> {
  return effectsOf(await readSnapshotOfChanges(etcd, known, changes, options), changes);
}

async function linesAfter(
  changes: Record<string, string | undefined>,
  options: ReadOptions = {},
): Promise<string[][]> {
  await declare(etcd, "shop");
  const at = await store(etcd, stored);
  const known = await readApplications(etcd);
  return (await readEffects(known, changesOf(changes), { ...options, at })).map(linesOf);
}

test("a setting that differs on purpose is named if it gets another environment's value", async () => {
  await declare(etcd, "shop", { differ: ["host", "zone"] });
  const at = await store(etcd, {
    "staging/host": "s",
    "prod/host": "p",
    "staging/pool": "1",
    "common/zone": "a",
  });
  const known = await readApplications(etcd);
  const equalized = async (changes: Record<string, string>) =>
    (await readEffects(known, changesOf(changes), { at })).flatMap((each) => each.equalized);
  assert.deepEqual(await equalized({ "prod/host": "s", "prod/pool": "1" }), [
    {
      key: Buffer.from("prod/host"),
      prefix: "prod/",
      keyName: "host",
      environment: "staging",
      isReplaced: true,
    },
  ]);
  assert.deepEqual(await equalized({ "prod/host": "q", "common/zone": "b" }), []);
  assert.deepEqual(await equalized({ "prod/host": "s", "staging/host": "t" }), []);
});

test("a change to a shared prefix names every environment, also where it is overridden", async () => {
  assert.deepEqual(await linesAfter({ "common/db/pool": "6", "other/a": "1" }), [
    ["staging", "db.pool: 5 -> 6"],
    ["prod", "prod/db/pool overrides common/db/pool"],
  ]);
});

test("an override of a list's first item drops the others", async () => {
  assert.deepEqual(await linesAfter({ "prod/hosts[0]": "c" }), [
    ["prod", "hosts[0]: a -> c", "also hosts[1]: b -> absent"],
  ]);
});

test("deleting an override shows the value that then applies, and that the prefix is empty", async () => {
  assert.deepEqual(await linesAfter({ "prod/db/pool": undefined }), [
    ["prod", "db.pool: 9 -> 5", 'the prefix "prod/" is empty, and is not optional'],
  ]);
});

test("a second spelling in one prefix makes render refuse", async () => {
  const [lines] = await linesAfter({ "prod/db.pool": "9" });
  assert.deepEqual(lines, [
    "prod",
    'the key "prod/db/pool" collides with "prod/db.pool": both are named db.pool',
  ]);
});

test("an environment that the user may not read is named, and its values are unknown", async () => {
  const permissions = mayRead("common/", "staging/");
  assert.deepEqual(await linesAfter({ "common/db/pool": "6" }, { permissions }), [
    ["staging", "db.pool: 5 -> 6"],
    ["prod", "db.pool: not-readable -> not-readable"],
  ]);
});

test("writing a runtime variable is a refusal, but one that is already stored is not", async () => {
  await declare(etcd, "jvm", {
    format: "env",
    environments: [{ name: "prod", prefixes: ["jvm/"] }],
  });
  const at = await store(etcd, { "jvm/JAVA_OPTS": "-Xmx1g" });
  const known = await readApplications(etcd);
  const refusalOf = async (key: string) =>
    (await readEffects(known, changesOf({ [key]: "x" }), { at }))[0]?.refusal;
  assert.equal(await refusalOf("jvm/port"), undefined);
  assert.match((await refusalOf("jvm/path"))!, /would set PATH,/);
});
