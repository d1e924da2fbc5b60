// The console presents the same review as the commands, and writes the change that it has completed.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Calls, PlanPreview } from "../../../src/centre/console/server/index.ts";
import { fileOf, keysBelow } from "../commands/pipeline.ts";
import { quorate } from "../../support/quorate.ts";
import { type Office, startOffice } from "./office.ts";
import { passwordOf } from "./team.ts";
import { definition, definitionKey, shop, shopTeam } from "./shop.ts";

type Answer<Name extends keyof Calls> = NonNullable<Awaited<ReturnType<Calls[Name]>>>;
type Person = Awaited<ReturnType<Office["signIn"]>>;

interface Scene extends Office {
  readonly releaser: Person;
  readonly developer: Person;
}

const preview = ({ visitor }: Person, action: string, args: object) =>
  visitor.ask<PlanPreview>("preview", { action, args });
const confirm = async (person: Person, action: string, args: object) =>
  (await person.review(action, args)).confirm();
const newKey = (key: string, text: string) => ({
  key,
  text,
  encoding: "text",
  lease: "",
  modRevision: 0,
});

const findingsIn = ({ effects }: PlanPreview): string[] =>
  effects!.findings
    .flatMap(({ kind, blocks, items }) => items.map(({ key }) => `${kind} ${key} ${blocks}`))
    .sort();

async function findsTheSame({ root, releaser, write }: Scene): Promise<void> {
  await write({
    "staging/shop/timeoutMs": "1",
    "staging/shop/db/pool": "ten",
    "staging/shop/n[0]": "a",
  });
  await write({ "prod/shop/timeoutMs": "2", "prod/shop/n[0]": "b", "prod/shop/n[1]": "c" });
  await write({ "staging/shop/level/inner": "1" });
  const commandFindings = async (...words: string[]): Promise<string[]> => {
    const { out } = await quorate(
      root,
      `--user=releaser:${passwordOf("releaser")}`,
      ...words,
      "--dry-run",
      "--json",
    );
    const { findings } = JSON.parse(out) as {
      findings: { kind: string; key?: string; blocks: boolean }[];
    };
    return findings.map(({ kind, key, blocks }) => `${kind} ${key} ${blocks}`).sort();
  };
  const kinds = new Set<string>();
  for (const names of [["db/pool"], ["db/host", "timeoutMs"], ["n[0]"], ["level/inner"]]) {
    const found = await commandFindings("promote", "--app=shop", "staging", "prod", ...names);
    const args = { application: "shop", source: "staging", target: "prod", names };
    assert.deepEqual(findingsIn(await preview(releaser, "promoteKeys", args)), found);
    for (const each of found) kinds.add(each.split(" ")[0]!);
  }
  for (const kind of ["misfit", "equalized", "newer-target", "surplus-item", "undeliverable"])
    assert.ok(kinds.has(kind), kind);
  assert.deepEqual(
    findingsIn(await preview(releaser, "put", newKey("prod/shop/db/pool", "ten"))),
    await commandFindings("import", fileOf("a.yaml", "db: {pool: ten}"), "--prefix=prod/shop/"),
  );
}

async function differsAsInTable({ developer, write }: Scene): Promise<void> {
  await write({ "prod/shop/level": "warn", "staging/shop/db.pool": "10" });
  const { visitor } = developer;
  const { table } = await visitor.ask<Answer<"application">>("application", { name: "shop" });
  const asked = { application: "shop", source: "staging", target: "prod", start: 0 };
  const { items } = await visitor.ask<Answer<"environments">>("environments", asked);
  const different = table!.rows.filter(({ comparison }) => comparison === "different");
  assert.deepEqual(
    different.map(({ name }) => name),
    ["db/host", "level", "merchant", "timeoutMs"],
  );
  assert.deepEqual(
    items.map(({ key }) => key),
    different.map(({ name }) => name),
  );
}

async function copiesItems({ root, releaser, write }: Scene): Promise<void> {
  await write({
    "common/shop/r[0].id": "a",
    "common/shop/r[0].uri": "b",
    "common/shop/r[1].id": "c",
  });
  await write({ "common/shop/pages[404]": "a", "common/shop/pages[500]": "b" });
  const edits = [newKey("staging/shop/r[0].uri", "new"), newKey("staging/shop/pages[404]", "new")];
  assert.equal((await preview(releaser, "saveRows", { edits })).count, 4);
  await confirm(releaser, "saveRows", { edits });
  assert.deepEqual(await keysBelow(root, "staging/shop/r"), {
    "[0].id": "a",
    "[0].uri": "new",
    "[1].id": "c",
  });
}

async function noticesInheritedChange({ root, releaser, write }: Scene): Promise<void> {
  const modRevision = await write({ "common/shop/hosts": "a\nb\nc\nd\n" });
  const edit = {
    ...newKey("staging/shop/hosts", "A\nb\nc\nd\n"),
    opened: { encoding: "text", text: "a\nb\nc\nd\n", lease: "" },
    origin: { key: "common/shop/hosts", modRevision },
  };
  assert.equal(
    (await preview(releaser, "saveRows", { edits: [edit] })).editor!.conflict,
    undefined,
  );
  await write({ "common/shop/hosts": "a\nb\nc\n" });
  const { conflict } = (await preview(releaser, "saveRows", { edits: [edit] })).editor!;
  assert.match(conflict!.message, /common\/shop\/hosts: Somebody changed this key/);
  await assert.rejects(confirm(releaser, "saveRows", { edits: [edit] }));
  await confirm(releaser, "saveRows", conflict!.merge!);
  assert.equal((await root.get("staging/shop/hosts"))?.text, "A\nb\nc\n");
}

async function placesSecrets({ root, releaser, developer, write }: Scene): Promise<void> {
  const environments = definition.environments.map((each) => ({
    ...each,
    secrets: `vault/${each.name}/`,
  }));
  await write({
    [definitionKey]: JSON.stringify({ ...definition, environments }),
    "prod/shop/merchant": null,
  });
  const merchant = newKey("prod/shop/merchant", "hush");
  const requested = await preview(developer, "put", {
    ...merchant,
    isRequest: true,
    reason: "new",
  });
  assert.deepEqual(
    [requested.isRefused, findingsIn(requested)],
    [true, ["misplaced-secret prod/shop/merchant true", "unchecked undefined false"]],
  );
  await confirm(releaser, "put", merchant);
  const token = newKey("prod/shop/token", "hush");
  await assert.rejects(confirm(releaser, "put", token), /may be a secret/);
  await confirm(releaser, "put", { ...token, asSecrets: true });
  await confirm(releaser, "put", { ...newKey("prod/shop/saltRounds", "9"), asSettings: true });
  assert.deepEqual(await keysBelow(root, "vault/prod/"), { merchant: "hush", token: "hush" });
  assert.deepEqual(Object.keys(await keysBelow(root, "prod/shop/")), ["db/host", "saltRounds"]);
  const { table } = await developer.visitor.ask<Answer<"application">>("application", {
    name: "shop",
  });
  assert.deepEqual(
    table!.rows.find(({ name }) => name === "db/host")!.cells.map(({ state }) => state),
    ["set", "set"],
  );
}

const cases = {
  "the same changes get the same findings in the console and in a command": findsTheSame,
  "the table and the promotion agree on what differs": differsAsInTable,
  "an edit of one inherited item copies the rest of its list, but not of a map": copiesItems,
  "an override that began as a copy notices a change of the inherited key": noticesInheritedChange,
  "a secret goes to the prefix for secrets, and a doubtful name is asked about": placesSecrets,
};

test("the review in the console", async (t) => {
  const team = { ...shopTeam, releaser: { ...shopTeam.releaser, "vault/": "readwrite" } } as const;
  await using office = await startOffice("quorate", team);
  const people = {
    developer: await office.signIn("developer"),
    releaser: await office.signIn("releaser"),
  };
  for (const [name, body] of Object.entries(cases))
    await t.test(name, async () => {
      await office.root.delete({ prefix: "" });
      await office.write(shop);
      await body({ ...office, ...people });
    });
});
