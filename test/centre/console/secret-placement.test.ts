// Every reviewed way to write a value meets every kind of value. A developer then reads all that they can.
import assert from "node:assert/strict";
import { test } from "node:test";
import { requestsPrefix } from "../../../src/settings/index.ts";
import { fileOf, keysBelow } from "../commands/pipeline.ts";
import { outputOf, quorate } from "../../support/quorate.ts";
import { connectAs } from "../commands/team.ts";
import { type Office, startOffice } from "./office.ts";
import { passwordOf } from "./team.ts";

/** A "guess" only looks secret, and a "fact" is a secret in another place. */
type Kind = "secret" | "fact" | "guess" | "plain";
const answers = ["secret", "all-plain", "plain", "override"] as const;
type Answer = (typeof answers)[number] | "none";

interface Situation {
  readonly kind: Kind;
  readonly name: string;
  /** A `#` is replaced by a number that no other value has. */
  readonly value?: string;
  /** What the target has already, and which prefix for secrets has the name. */
  readonly earlier?: string;
  readonly secrets?: string;
  /** The prefix from which a copy or promotion takes the value. */
  readonly source?: string;
  /** The kind in the shared prefix, if it is another. */
  readonly shared?: Kind;
}

const situations: readonly Situation[] = [
  { kind: "guess", name: "password" },
  { kind: "guess", name: "password", earlier: "changeme" },
  { kind: "guess", name: "pin", value: "#", earlier: "0" },
  { kind: "guess", name: "url", value: "pg://app:#@db", earlier: "pg://app:changeme@db" },
  { kind: "secret", name: "licence", earlier: "changeme" },
  { kind: "secret", name: "merchant", secrets: "secrets/shop/prod/" },
  {
    kind: "fact",
    name: "merchant",
    secrets: "secrets/shop/dev/",
    earlier: "changeme",
    shared: "secret",
  },
  { kind: "fact", name: "markedInDev", shared: "secret" },
  { kind: "secret", name: "account", source: "secrets/bank/prod/" },
  { kind: "secret", name: "tokenUrl", source: "secrets/bank/prod/" },
  { kind: "guess", name: "apiKey" },
  { kind: "plain", name: "tokenUrl" },
  { kind: "plain", name: "saltRounds", value: "#", earlier: "10" },
  { kind: "plain", name: "host" },
];

const schemaOf = (properties: object): string =>
  JSON.stringify({ type: "object", additionalProperties: { type: "object", properties } });
const marked = { licence: { writeOnly: true }, tokenUrl: { writeOnly: false } };
const schemas = {
  "_quorate/applications/shop/schema": schemaOf(marked),
  "_quorate/applications/shop/environments/dev/schema": schemaOf({
    ...marked,
    markedInDev: { writeOnly: true },
    apiKey: { writeOnly: false },
  }),
};

interface Attempt {
  readonly prefix: string;
  readonly source: string;
  readonly keyName: string;
  readonly value: string;
  readonly answer: Answer;
}

interface Way {
  readonly write: (attempt: Attempt) => Promise<unknown>;
  /** It can redirect a secret, has a source, writes only to an environment's own prefix, never asks, or replaces only its own secrets. */
  readonly traits: readonly ("moves" | "copies" | "own" | "approves" | "owns")[];
}

const flagsOf = ({ keyName, answer }: Attempt): string[] =>
  ({
    none: [],
    secret: [`--secret=${keyName}`],
    "all-plain": ["--not-secret=*"],
    plain: [`--not-secret=${keyName}`],
    override: ["--override-check"],
  })[answer];

const yamlOf = ({ keyName, value }: Attempt): string =>
  `${keyName.replace("/", ":\n  ")}: ${value}\n`;

/** Such a request can be made with etcdctl, or before a name became a secret. */
async function plantRequest({ root }: Office, { prefix, keyName, value }: Attempt) {
  await root.put(`staged/${keyName}`, value);
  const definitions = await root.list({ prefix: "_quorate/applications/shop/definition" }).all();
  await root.delete(definitions[0]!.key);
  const words = ["promote", "staged/", prefix, keyName, "--request", "--reason=r", "--json"];
  const { request } = JSON.parse(await outputOf(root, login, ...words)) as { request: string };
  await root.put(definitions[0]!.key, definitions[0]!.bytes);
  return { id: request, revision: (await root.get(requestsPrefix + request))!.modRevision };
}

const login = `--user=root:${passwordOf("root")}`;

function commandWays(office: Office): Record<string, Way> {
  const run = (attempt: Attempt, ...words: string[]) =>
    quorate(office.root, login, ...words, ...flagsOf(attempt));
  const overwrite = "--overwrite=*";
  const file = (attempt: Attempt): string => fileOf("a.yaml", yamlOf(attempt));
  const apply = (attempt: Attempt, ...more: string[]) =>
    run(
      attempt,
      "apply",
      file(attempt),
      "--app=shop",
      "--env=prod",
      "--reason=r",
      overwrite,
      ...more,
    );
  const promote = (attempt: Attempt, ...more: string[]) =>
    run(attempt, "promote", attempt.source, attempt.prefix, attempt.keyName, ...more);
  return {
    apply: { traits: ["moves", "own", "owns"], write: apply },
    "apply --request": { traits: ["own"], write: (each) => apply(each, "--request") },
    set: {
      traits: ["moves", "own"],
      write: (each) =>
        run(each, "set", "--app=shop", "--env=prod", `${each.keyName}=${each.value}`),
    },
    import: {
      traits: ["moves"],
      write: (each) => run(each, "import", file(each), `--prefix=${each.prefix}`, overwrite),
    },
    promote: { traits: ["moves", "copies"], write: promote },
    "promote --request": {
      traits: ["copies"],
      write: (each) => promote(each, "--request", "--reason=r"),
    },
    "request approve": {
      traits: ["approves"],
      async write(each) {
        const { id, revision } = await plantRequest(office, each);
        await run(each, "request", "approve", id, `--revision=${revision}`);
        await office.root.delete(requestsPrefix + id);
      },
    },
  };
}

async function rowOf({ root }: Office, { prefix, keyName, value }: Attempt) {
  const key = prefix + keyName;
  const modRevision = (await root.get(key))?.modRevision ?? 0;
  return { key, modRevision, text: value, encoding: "text", lease: "" };
}

async function consoleWays(office: Office): Promise<Record<string, Way>> {
  const { review, visitor } = await office.signIn("root");
  /** It ticks only what the dialog offers. */
  async function act({ answer }: Attempt, action: string, args: object): Promise<void> {
    const first = await review(action, args);
    const wanted = { secret: /^asSecrets/, "all-plain": /^asSettings/, plain: /^asSetting/ };
    const ticks = (first.options ?? [])
      .filter(({ name }) => answer !== "none" && answer !== "override" && wanted[answer].test(name))
      .map(({ name }): [string, true] => [name, true]);
    const override = answer === "override" ? first.effects?.overrideToken : undefined;
    const answered = { ...args, ...Object.fromEntries(ticks), override };
    let plan = ticks.length > 0 || override ? await review(action, answered) : first;
    const conflict = plan.editor?.conflict;
    if (conflict) plan = await review(action, { ...answered, ...conflict.override });
    await plan.confirm().catch((error: unknown) => assert.match(String(error), /secret/));
  }
  const put = async (each: Attempt, more: object = {}) =>
    act(each, "put", { ...(await rowOf(office, each)), ...more });
  const move = (action: string): Way => ({
    traits: ["copies"],
    write: (each) =>
      act(each, action, {
        selection: { key: each.source + each.keyName },
        target: each.prefix + each.keyName,
      }),
  });
  return {
    put: { traits: ["moves"], write: put },
    "put with a TTL": { traits: [], write: (each) => put(each, { ttl: "1h" }) },
    "put as a request": {
      traits: [],
      write: (each) => put(each, { isRequest: true, reason: "r" }),
    },
    saveRows: {
      traits: ["moves"],
      write: async (each) => act(each, "saveRows", { edits: [await rowOf(office, each)] }),
    },
    copy: move("copy"),
    rename: move("rename"),
    importFile: {
      traits: ["moves"],
      write(each) {
        const file = { name: "a.yaml", base64: btoa(yamlOf(each)) };
        const overwrite = { [`overwriteSecret:${each.prefix}${each.keyName}`]: true };
        return act(each, "importFile", { file, prefix: each.prefix, format: "", ...overwrite });
      },
    },
    promoteKeys: {
      traits: ["moves", "copies"],
      write: (each) =>
        act(each, "promoteKeys", {
          source: each.source,
          target: each.prefix,
          names: [each.keyName],
        }),
    },
    approveRequest: {
      traits: ["approves"],
      async write(each) {
        const { id } = await plantRequest(office, each);
        const { open } = await visitor.ask<{ open: { digest: string } }>("changeRequest", { id });
        await act(each, "approveRequest", { id, digest: open.digest, showsSecrets: true });
        await office.root.delete(requestsPrefix + id);
      },
    },
  };
}

const isAllowed = (kind: Kind, answer: Answer): boolean =>
  kind === "plain" ||
  (kind === "guess" && answer === "all-plain") ||
  (kind !== "secret" && answer === "plain");

async function addApplications({ root }: Office): Promise<void> {
  await root.auth.addUser("ann", "pw");
  for (const name of ["shop", "bank"])
    await outputOf(root, login, "app", "create", name, "--env=dev,prod");
  await outputOf(
    root,
    login,
    ..."app grant shop --env=dev,prod --as=developer ann --yes".split(" "),
  );
}

test("a developer can read a value that may be a secret only if its writer said that it is none", async () => {
  await using office = await startOffice("quorate", {});
  const { root } = office;
  await addApplications(office);
  await using ann = connectAs("ann", office.endpoint);
  const readable = ["shop/", "_quorate/requests/shop/", "_quorate/decisions/shop/"].flatMap(
    (start) => [`${start}prod/`, `${start}shared/`],
  );
  const ways = Object.entries({ ...commandWays(office), ...(await consoleWays(office)) });
  let count = 0;

  async function check(
    [label, { write, traits }]: [string, Way],
    situation: Situation,
    turn: number,
  ) {
    const isShared = turn % 3 === 2 && !traits.includes("own");
    const kind = (isShared && situation.shared) || situation.kind;
    const answer = turn < 0 || kind === "plain" ? "none" : answers[turn % answers.length]!;
    const { name, earlier, secrets, source = "drafts/" } = situation;
    const prefix = isShared ? "shop/shared/" : "shop/prod/";
    const keyName = `n${count}/${name}`;
    const value = (situation.value ?? "v#").replace("#", String(987_000_000 + count++));
    await office.write({
      ...schemas,
      "shop/prod/pool": "5",
      ...(earlier !== undefined && { [prefix + keyName]: earlier }),
      ...(secrets !== undefined && { [secrets + keyName]: "old" }),
      [source + keyName]: value,
    });
    await write({ prefix, source, keyName, value, answer });
    const seen = await Promise.all(readable.map((each) => ann.list({ prefix: each }).all()));
    const subject = `${label} to ${prefix}, answered ${answer}: ${JSON.stringify(situation)}`;
    const isSeen = seen.flat().some(({ text }) => text.includes(value));
    const isUnasked =
      traits.includes("approves") &&
      kind !== "secret" &&
      !(answer === "secret" && label === "request approve");
    assert.equal(isSeen, isUnasked || isAllowed(kind, answer), subject);
    const isOfOthers =
      traits.includes("owns") &&
      (earlier !== undefined || (kind === "secret" && secrets !== undefined));
    const isMoved =
      traits.includes("moves") &&
      !isShared &&
      !isOfOthers &&
      (kind === "secret" || answer === "secret");
    assert.equal(
      (await root.get(`secrets/shop/prod/${keyName}`))?.text === value,
      isMoved,
      subject,
    );
    for (const each of ["shop/", "secrets/", "drafts/", "staged/", requestsPrefix])
      await root.delete({ prefix: each });
  }

  for (const [row, way] of ways.entries())
    for (const [column, situation] of situations.entries()) {
      if (situation.source !== undefined && !way[1].traits.includes("copies")) continue;
      // Each pair runs without an answer, and with one of the answers and prefixes in turn.
      for (const turn of [-1, row + column]) await check(way, situation, turn);
    }

  await root.put("secrets/shop/prod/account", "hush");
  const copy = { selection: { key: "secrets/shop/prod/account" }, target: "shop/prod/" };
  const intoFolder = await (await office.signIn("root")).review("copy", copy);
  assert.match(JSON.stringify(intoFolder.effects), /is a secret, but developers can read/);
});

test("the console's import replaces a stored secret only if the user says so", async () => {
  await using office = await startOffice("quorate", {});
  await outputOf(office.root, login, "app", "create", "shop", "--env=prod");
  await office.write({ "secrets/shop/prod/stripe": "hush" });
  const { review } = await office.signIn("root");
  const importing = (yaml: string, ticks: object = {}) => {
    const file = { name: "a.yaml", base64: btoa(yaml) };
    return review("importFile", { file, prefix: "shop/prod/", format: "", ...ticks });
  };
  const textOf = async (key: string) => (await office.root.get(key))?.text;
  await (await importing("stripe:\npool: 1")).confirm();
  const stopped = await importing("stripe: changeme\npool: 2");
  await assert.rejects(stopped.confirm(), /is a stored secret/);
  const [keep, overwrite] = stopped.options.filter(({ name }) => name.includes("Secret:"));
  await (await importing("stripe: changeme\npool: 3", { [keep!.name]: true })).confirm();
  assert.equal(await textOf("shop/prod/pool"), "3");
  assert.equal(await textOf("secrets/shop/prod/stripe"), "hush");
  await (await importing("stripe: new", { [overwrite!.name]: true })).confirm();
  assert.equal(await textOf("secrets/shop/prod/stripe"), "new");
});

test("the console's import has a choice for each name", async () => {
  await using office = await startOffice("quorate", {});
  await outputOf(office.root, login, "app", "create", "shop", "--env=prod");
  const { review } = await office.signIn("root");
  const file = { name: "a.yaml", base64: btoa("db: {password: a}\nsort: {key: b}\nsendgrid: c") };
  const importing = (answers: object) =>
    review("importFile", { file, prefix: "shop/prod/", format: "", ...answers });
  const secret = "asSecret:shop/prod/db/password";
  const setting = "asSetting:shop/prod/sort/key";
  const offered = (await importing({})).options.map(({ name }) => name);
  assert.ok(offered.includes(secret) && offered.includes(setting));
  const both = await importing({ [secret]: true, "asSetting:shop/prod/db/password": true });
  assert.match(JSON.stringify(both.options), /Tick only one/);
  await (await importing({ [secret]: true, [setting]: true, secrets: "sendgrid" })).confirm();
  assert.deepEqual(await keysBelow(office.root, "shop/prod/"), { "sort/key": "b" });
  assert.deepEqual(await keysBelow(office.root, "secrets/shop/prod/"), {
    "db/password": "a",
    sendgrid: "c",
  });
});

test("on an application's page, an export is imported into its own prefix, and into no other", async () => {
  await using office = await startOffice("quorate", {});
  await outputOf(office.root, login, "app", "create", "shop", "--env=staging,prod");
  await office.write({ "shop/prod/db/host": "a" });
  const exported = await outputOf(office.root, login, "export", "shop/prod/");
  await office.write({ "shop/prod/db/host": "b" });
  const { review } = await office.signIn("root");
  const importing = (prefix: string, file: object = { name: "a.ndjson", base64: btoa(exported) }) =>
    review("importFile", {
      file,
      prefix,
      folder: "shop/staging/",
      isOfApplication: true,
      format: "",
    });
  await assert.rejects(importing("shop/staging/"), /has the full keys of shop\/prod\//);
  await (await importing("shop/prod/")).confirm();
  await (await importing("shop/staging/", { name: "a.yaml", base64: btoa("pool: 1") })).confirm();
  assert.deepEqual(await keysBelow(office.root, "shop/"), {
    "prod/db/host": "a",
    "staging/pool": "1",
  });
});
