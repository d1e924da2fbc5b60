// Applications in the console's server: the table, the check in every preview, and what a schema hides.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Calls, PlanPreview } from "../../../src/centre/console/server/index.ts";
import { bothKinds } from "../../e2e/server-process.ts";
import { untilTrue } from "../../support/until.ts";
import { startFleet } from "./fleet.ts";
import { type Office, startOffice } from "./office.ts";
import { definition, definitionKey, schemaKey, schemaWith, shop, shopTeam } from "./shop.ts";
import { allOf, ask } from "./test-console.ts";

type Answer<Name extends keyof Calls> = NonNullable<Awaited<ReturnType<Calls[Name]>>>;
type Person = Awaited<ReturnType<Office["signIn"]>>;

interface Scene extends Office, Record<keyof typeof shopTeam, Person> {
  /** The revision that wrote the application. */
  readonly created: number;
}

const call = <Name extends keyof Calls>({ visitor }: Person, name: Name, args: object = {}) =>
  visitor.ask<Answer<Name>>(name, args);
const preview = (person: Person, action: string, args: object) =>
  person.visitor.ask<PlanPreview>("preview", { action, args });
const confirm = async (person: Person, action: string, args: object) =>
  (await person.review(action, args)).confirm();
const newKey = (key: string, text: string) => ({
  key,
  text,
  encoding: "text",
  lease: "",
  modRevision: 0,
});

/** The key of each finding of a kind, or its text if it has none. */
const found = (plan: PlanPreview, kind: string): string[] =>
  plan
    .effects!.findings.filter((group) => group.kind === kind)
    .flatMap(({ items }) => items.map(({ key, text }) => key ?? text));

/** Such as `prod db/pool 10 -> 20`. */
function altered({ effects }: PlanPreview): string[] {
  return effects!.environments.flatMap(({ name, altered: list }) =>
    list.map((each) => {
      const sides = [each.before, each.after].map((side) =>
        side.state === "set" ? side.value?.text : side.state,
      );
      return `${name} ${each.name} ${sides.join(" -> ")}`;
    }),
  );
}

async function showsTable({ developer, tester, plain, write }: Scene): Promise<void> {
  async function rowsFor(person: Person): Promise<string[]> {
    const { rows } = (await call(person, "application", { name: "shop" })).table!;
    return rows.map(({ name, cells }) => {
      const texts = cells.map((cell) => {
        if (cell.state !== "set") return cell.isMissing ? "missing" : cell.state;
        return (cell.value?.text ?? "hidden") + (cell.inheritedFrom ? " inherited" : "");
      });
      return `${name}: ${texts.join(", ")}`;
    });
  }
  await write({ "staging/shop/db/host": null, "prod/shop/db.pool": "20" });
  assert.deepEqual(await rowsFor(developer), [
    "db/host: missing, db.prod.internal",
    "db/pool: 10 inherited, 20",
    "level: info inherited, info inherited",
    "merchant: hidden, hidden",
    "timeoutMs: 2000, absent",
  ]);
  assert.ok((await rowsFor(tester)).includes("db/pool: 10 inherited, not-readable"));
  assert.equal(await call(plain, "application", { name: "shop" }), null);
  assert.equal(
    (await call(plain, "applications", { text: "", start: 0 })).missingGrants,
    "read on the prefix _quorate/applications/",
  );
  assert.equal((await call(plain, "identity")).hasApplications, undefined);
  assert.equal((await call(tester, "identity")).hasApplications, true);
  await write({ "_quorate/applications/broken/definition": "{", "prod/shop/level": "loud" });
  const { items } = await call(developer, "applications", { text: "", start: 0 });
  assert.deepEqual(
    items.map(({ name, problem }) => [name, problem !== undefined]),
    [
      ["broken", true],
      ["shop", false],
    ],
  );
  const { failed } = await call(developer, "applicationCheck", { name: "shop" });
  assert.deepEqual(
    failed.map(({ key }) => key),
    ["prod/shop/level"],
  );
}

async function checksEveryAction({ releaser, plain, root, write, state }: Scene): Promise<void> {
  const key = "prod/shop/db/pool";
  const move = { selection: { key: "staging/shop/db/pool" }, target: key };
  const actions = {
    put: newKey(key, "ten"),
    saveRows: { edits: [newKey(key, "ten")] },
    importFile: {
      file: { name: "a.yaml", base64: btoa("db:\n  pool: ten") },
      prefix: "prod/shop/",
      format: "",
    },
    promoteKeys: { source: "staging/shop/", target: "prod/shop/", names: ["db/pool"] },
    copy: move,
    rename: move,
  };
  for (const [action, args] of Object.entries(actions)) {
    await write({ "staging/shop/db/pool": "ten", [key]: null });
    await root.delete({ prefix: "_quorate/decisions/" });
    const plan = await preview(releaser, action, args);
    const { overrideToken } = plan.effects!;
    assert.deepEqual([plan.isRefused, found(plan, "misfit")], [true, [key]], action);
    assert.ok(altered(plan).includes("prod db/pool 10 -> ten"), action);
    await assert.rejects(
      confirm(releaser, action, args),
      /prod\/shop\/db\/pool must be an integer/,
      action,
    );
    await assert.rejects(
      confirm(releaser, action, { ...args, override: true }),
      /Nothing was written/,
      action,
    );
    assert.equal((await state())[key], undefined, action);
    await confirm(releaser, action, { ...args, override: overrideToken });
    assert.equal((await state())[key], "ten", action);
    const decisions = await root.list({ prefix: "_quorate/decisions/" }).all();
    const recorded = decisions.map(
      ({ text }) => (JSON.parse(text) as { overridesSchema: boolean }).overridesSchema,
    );
    assert.deepEqual(recorded, plan.recording.recordsOverride ? [true] : [], action);
    assert.equal(
      plan.recording.recordsOverride,
      ["put", "saveRows", "promoteKeys"].includes(action),
      action,
    );
  }
  // A user who may not read the applications is told that nothing was checked.
  const unchecked = await preview(plain, "put", newKey("prod/shop/level", "loud"));
  assert.match(found(unchecked, "unchecked")[0]!, /you may not read all of/);
  await confirm(plain, "put", newKey("prod/shop/level", "loud"));
}

async function neverBlocksGoingBack({ releaser, write, state }: Scene): Promise<void> {
  const key = "prod/shop/db/pool";
  for (const action of ["undo", "undelete", "revert"]) {
    const to = await write({ [key]: "ten" });
    const args = { selection: { key }, to, revision: await write({ [key]: null }) };
    const plan = await preview(releaser, action, args);
    assert.deepEqual([plan.isRefused, found(plan, "misfit").length], [false, 1], action);
    await confirm(releaser, action, args);
    assert.equal((await state())[key], "ten", action);
  }
}

async function checksAtApproval({ developer, releaser, write, state }: Scene): Promise<void> {
  const key = "prod/shop/db/pool";
  await confirm(developer, "put", { ...newKey(key, "50"), isRequest: true, reason: "More" });
  const { requests } = await call(releaser, "waitingRequests");
  assert.deepEqual(
    requests.map(({ keys }) => keys),
    [[key]],
  );
  const { id } = requests[0]!;
  const args = { id, digest: (await call(releaser, "changeRequest", { id })).open!.digest };
  const reviewed = await releaser.review("approveRequest", args);
  await write({ [schemaKey]: schemaWith({ poolMax: 40 }) });
  await assert.rejects(reviewed.confirm(), /must be an integer from 1 to 40/);
  const tokenOf = async () =>
    (await preview(releaser, "approveRequest", args)).effects!.overrideToken;
  const overridden = await releaser.review("approveRequest", {
    ...args,
    override: await tokenOf(),
  });
  await write({ [schemaKey]: schemaWith({ poolMax: 30 }) });
  await assert.rejects(
    overridden.confirm(),
    /from 1 to 30/,
    "an override covers only the schema that was seen",
  );
  assert.equal((await state())[key], undefined);
  await confirm(releaser, "approveRequest", { ...args, override: await tokenOf() });
  const { lines } = (await call(developer, "changeRequest", { id })).summary!;
  assert.deepEqual(
    lines.map(({ verb, remarks }) => [verb, remarks]),
    [
      ["Requested", []],
      ["Approved", ["overrode the schema"]],
    ],
  );
  assert.deepEqual((await call(releaser, "waitingRequests")).requests, []);
}

async function showsEffects({ releaser, tester, write, created }: Scene): Promise<void> {
  const shared = await preview(releaser, "put", {
    ...newKey("common/shop/level", "warn"),
    modRevision: created,
  });
  assert.deepEqual(altered(shared), ["staging level info -> warn", "prod level info -> warn"]);
  assert.deepEqual(shared.editor?.help?.choices, ["debug", "info", "warn"]);
  await write({
    "common/shop/hosts[0]": "a",
    "common/shop/hosts[1]": "b",
    "prod/shop/level": "warn",
  });
  assert.deepEqual(altered(await preview(releaser, "put", newKey("prod/shop/hosts[0]", "c"))), [
    "prod hosts[0] a -> c",
  ]);
  const deletion = await preview(releaser, "remove", { selection: { prefix: "prod/shop/l" } });
  assert.deepEqual(altered(deletion), ["prod level warn -> info"]);
  const required = await preview(releaser, "remove", { selection: { key: "prod/shop/db/host" } });
  assert.deepEqual([required.isRefused, found(required, "missing").length], [true, 1]);
  const collision = await preview(tester, "put", newKey("staging/shop/db.host", "x"));
  assert.equal(collision.isRefused, true);
  assert.match(found(collision, "undeliverable")[0]!, /collides/);
  await write({ [schemaKey]: "{" });
  const unchecked = await preview(tester, "put", newKey("staging/shop/db/pool", "5"));
  assert.equal(unchecked.effects!.passedCount, 0);
  assert.ok(found(unchecked, "unchecked").includes("staging/shop/db/pool"));
}

async function hidesMoved({ releaser, root, write }: Scene): Promise<void> {
  const environments = [{ name: "prod", prefixes: ["prod/shop/"], secrets: "prod/vault/" }];
  await write({ [definitionKey]: JSON.stringify({ version: 1, environments }) });
  const key = "prod/shop/stripe";
  const stored = await write({ [key]: "live-value" });
  const compactedAt = await write({ other: "" });
  await root.delete(key);
  const deleted = (await write({ other: "" })) - 1;
  const selection = { key };
  for (const isHidden of [false, true]) {
    const answers = await Promise.all([
      allOf(releaser.visitor.lines("changes", { selection })),
      call(releaser, "compare", { selection, from: String(stored), to: "" }),
      call(releaser, "oldestVersion", { key, compactedAt }),
      preview(releaser, "undo", { selection, revision: deleted }),
    ]);
    const shown = answers.map((each) => JSON.stringify(each).includes("live-value"));
    assert.deepEqual(
      shown,
      answers.map(() => !isHidden),
    );
    await write({ "prod/vault/stripe": "live-value" });
  }
}

async function hidesWriteOnly({ releaser, root, write, created }: Scene): Promise<void> {
  const key = "prod/shop/merchant";
  const selection = { prefix: "prod/" };
  const lease = await root.lease({ ttlSeconds: 600 });
  await root.put("common/shop/MERCHANT", "hush-leased", { lease });
  await confirm(releaser, "put", {
    ...newKey(key, "hush-new"),
    modRevision: created,
    isRequest: true,
    reason: "New",
  });
  const { id } = (await call(releaser, "waitingRequests")).requests[0]!;
  const revision = await write({ other: "" });
  const edit = { ...newKey(key, "mine"), modRevision: created };
  const plan = (action: string, args: object): [string, object] => ["preview", { action, args }];
  const calls: [string, object][] = [
    ["application", { name: "shop" }],
    ["changeRequest", { id }],
    ["changes", { selection }],
    ["compare", { selection, from: String(created - 1), to: "" }],
    ["environments", { source: "staging/shop/", target: "prod/shop/", start: 0 }],
    ["folder", selection],
    ["value", { key: `_quorate/requests/${id}` }],
    ["oldestVersion", { key, compactedAt: revision }],
    ["renderedFile", { prefixes: ["prod/shop/"], format: "json", separator: "/" }],
    ["services", { prefix: "common/" }],
    ["value", { key }],
    ["watch", { selection, after: created - 1 }],
    plan("put", edit),
    plan("saveRows", { edits: [edit] }),
    plan("remove", { selection }),
    plan("copy", { selection: { key }, target: "staging/shop/level" }),
    plan("revokeLease", { id: lease.id.toString(16) }),
    ["previewMore", { action: "remove", args: { selection }, start: 0, isWhole: false }],
  ];
  for (const isHidden of [true, false]) {
    for (const [name, args] of calls) {
      const lines =
        name === "changes"
          ? allOf(releaser.visitor.lines(name, args))
          : releaser.visitor.ask(name, args);
      assert.equal(
        !JSON.stringify(await lines).includes("hush"),
        isHidden,
        `${name} ${JSON.stringify(args)}`,
      );
    }
    await write({ [schemaKey]: null });
  }
}

async function promotesSafely({ releaser, developer, write, state }: Scene): Promise<void> {
  const prefixes = { source: "staging/shop/", target: "prod/shop/" };
  await confirm(releaser, "put", {
    ...newKey("prod/shop/timeoutMs", "8000"),
    reason: "Slow provider",
  });
  const compare = () => call(developer, "environments", { ...prefixes, start: 0 });
  const marks = async () => (await compare()).items.map((each) => [each.key, each.obstacle]);
  assert.deepEqual(await marks(), [
    ["db/host", "on-purpose"],
    ["merchant", "secret"],
    ["timeoutMs", "newer-target"],
  ]);
  const reasons = await call(developer, "changeReasons", {
    changes: (await compare()).lastChanges,
  });
  assert.deepEqual(
    reasons.map(({ key, lines }) => [key, lines[0]!.reason]),
    [["prod/shop/timeoutMs", "Slow provider"]],
  );
  const plan = await preview(releaser, "promoteKeys", {
    ...prefixes,
    names: ["db/host", "timeoutMs"],
  });
  assert.deepEqual(found(plan, "newer-target"), ["prod/shop/timeoutMs"]);
  const marking = { name: "shop", setting: "timeoutMs", differs: true };
  await assert.rejects(
    confirm(developer, "markDifference", marking),
    /your roles do not let you write _quorate/,
  );
  const reviewed = await releaser.review("markDifference", marking);
  await write({ [definitionKey]: JSON.stringify({ ...definition, owner: "team" }) });
  await assert.rejects(reviewed.confirm(), /somebody changed/);
  await confirm(releaser, "markDifference", marking);
  await confirm(releaser, "markDifference", { name: "shop", setting: "db.host", differs: false });
  assert.deepEqual(
    (await marks()).map(([, obstacle]) => obstacle === "on-purpose"),
    [false, false, true],
  );
  assert.match((await state())[definitionKey]!, /"owner"/);
  await write({ [definitionKey]: JSON.stringify({ ...definition, differ: ["db", "level"] }) });
  const warningsOf = async (setting: string) =>
    found(
      await preview(releaser, "markDifference", { name: "shop", setting, differs: false }),
      "definition",
    );
  assert.deepEqual(await warningsOf("level"), []);
  assert.deepEqual(await warningsOf("db/pool"), [
    "This removes the mark on db, so the other settings that it covers lose it too.",
  ]);
}

async function declares({ releaser, write, state }: Scene): Promise<void> {
  const environments = [
    { name: "prod", prefixes: ["prod/mail/", ""] },
    { name: "", prefixes: [] },
  ];
  const args = { name: "mail", environments, format: "env", modRevision: 0 };
  const key = "_quorate/applications/mail/definition";
  assert.ok((await call(releaser, "prefixSuggestions", { typed: [] })).includes("staging/shop/"));
  await assert.rejects(
    confirm(releaser, "declareApplication", { ...args, name: "a/b" }),
    /cannot be saved yet/,
  );
  await assert.rejects(
    confirm(releaser, "declareApplication", { ...args, name: "shop" }),
    /already exists/,
  );
  const typed = await preview(releaser, "put", newKey("_quorate/applications/mail/schema", "{"));
  assert.match(typed.warnings!.join(), /^Nothing will be checked for mail/);
  await write({ [definitionKey]: JSON.stringify(definition, undefined, 2) });
  const { modRevision } = await call(releaser, "application", { name: "shop" });
  const emptied = JSON.stringify(definition).replace("prod/shop/", "prod/shpo/");
  for (const [text, kind, count] of [
    [emptied, "undeliverable", 1],
    ["{", "definition", 2],
  ] as const) {
    const edited = await preview(releaser, "put", { ...newKey(definitionKey, text), modRevision });
    const [, ...others] = found(edited, kind);
    assert.deepEqual([edited.isRefused, found(edited, kind).length], [true, count]);
    // A damaged definition also stops hiding what its schema marks.
    for (const other of others) assert.match(other, /would show .*merchant in clear/);
  }
  const unchanged = { ...definition, name: "shop", format: "json", modRevision };
  assert.equal((await preview(releaser, "declareApplication", unchanged)).count, 0);
  const before = await state();
  const reviewed = await releaser.review("declareApplication", args);
  assert.match(
    JSON.stringify(found(await preview(releaser, "declareApplication", args), "undeliverable")),
    /machines of mail in prod would refuse all settings: the prefix ..prod\/mail\/.. is empty/,
  );
  await write({ [key]: "theirs" });
  await assert.rejects(reviewed.confirm(), /somebody changed/);
  await write({ [key]: null });
  await confirm(releaser, "declareApplication", args);
  const { [key]: stored, ...others } = await state();
  assert.deepEqual(others, before);
  assert.partialDeepStrictEqual(JSON.parse(stored!), {
    format: "env",
    environments: [{ name: "prod", prefixes: ["prod/mail/"] }],
  });
}

async function allowsBusyKeys({ releaser, root, write, state, created }: Scene): Promise<void> {
  for (const part of ["a", "b"]) {
    const keys = Array.from({ length: 70 }, (_, at) => `prod/shop/${part}${at}`);
    await write(Object.fromEntries(keys.map((key) => [key, "1"])));
  }
  const args = { selection: { prefix: "prod/shop/" }, to: created, skipsChanged: true };
  const revert = await releaser.review("revert", args);
  await write({ "prod/shop/a5": "busy" });
  await assert.rejects(revert.confirm(), /1 key in the meantime: prod\/shop\/a5/);
  const left = Object.keys(await state()).filter((key) => /^prod\/shop\/[ab]\d/.test(key));
  assert.deepEqual(left, ["prod/shop/a5"]);

  const lease = await root.lease({ ttlSeconds: 600, keepAlive: false });
  await root.put("prod/shop/beat", "1", { lease });
  const id = lease.id.toString(16).padStart(16, "0");
  const revocation = await releaser.review("revokeLease", { id });
  await root.put("prod/shop/beat", "2", { lease });
  await revocation.confirm();
  assert.equal(await root.get("prod/shop/beat"), undefined);
}

const cases = {
  "a busy key blocks neither a revert that skips it nor a revocation": allowsBusyKeys,
  "the table has the values that a machine would get, as far as the user may read them": showsTable,
  "every action that writes a wrong value needs an override, and a decision records it":
    checksEveryAction,
  "a schema never blocks an undo, an undelete or a revert": neverBlocksGoingBack,
  "a request is checked against the schema of the moment of its approval": checksAtApproval,
  "a preview shows every effective value that changes, and a refusal of render": showsEffects,
  "every page hides a writeOnly setting, and only because of its schema": hidesWriteOnly,
  "a setting that has become a secret is hidden under its earlier key": hidesMoved,
  "a comparison knows what differs on purpose, and which target is newer": promotesSafely,
  "a declaration writes only its definition, and never replaces another": declares,
};

for (const kind of bothKinds)
  test(`applications in the console, on ${kind}`, async (t) => {
    await using office = await startOffice(kind, shopTeam);
    const people = {
      developer: await office.signIn("developer"),
      releaser: await office.signIn("releaser"),
      tester: await office.signIn("tester"),
      plain: await office.signIn("plain"),
    };
    for (const [name, body] of Object.entries(cases))
      await t.test(name, async () => {
        await office.root.delete({ prefix: "" });
        await body({ ...office, ...people, created: await office.write(shop) });
      });
  });

test("a machine is up to date only while it runs and has every change, including a deletion", async () => {
  await using fleet = await startFleet("quorate");
  const { etcd, url } = fleet;
  for (const [key, value] of Object.entries(shop)) await etcd.put(key, value);
  const shows = (expected: string) =>
    untilTrue(expected, async () => {
      const summaries = await ask<Answer<"applicationMachines">>(url, "applicationMachines", {
        name: "shop",
      });
      return (
        summaries
          .flatMap(({ environment, exceptions, delivered }) =>
            [...exceptions.rows, ...delivered.rows].map(({ state }) => `${environment} ${state}`),
          )
          .join() === expected
      );
    });
  const renderer = fleet.render("web1", "common/shop/ prod/shop/");
  await shows("prod delivered");
  renderer.child.kill("SIGSTOP");
  await etcd.delete("common/shop/level");
  await shows("prod waiting");
  renderer.child.kill("SIGCONT");
  await shows("prod delivered");
  const follower = fleet.render("web2", "--app=shop --env=prod");
  await shows("prod delivered,prod delivered");
  follower.child.kill("SIGSTOP");
  const edited = await fleet.put(definitionKey, JSON.stringify({ ...definition, differ: [] }));
  await fleet.shows(edited, "0 of 1", "web2 waiting");
  follower.child.kill("SIGCONT");
  await fleet.shows(edited, "1 of 1");
  const { headline } = await fleet.look(await fleet.put(schemaKey, "{}"));
  assert.equal(headline, "No running machine reports that it reads these keys.");
  await fleet.kill(follower, "web2");
  await fleet.kill(renderer, "web1");
  await fleet.compact();
  await shows("prod silent,prod silent");
});
