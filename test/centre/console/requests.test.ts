// Change requests, through the console's calls and the commands, with several users on both servers.
import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { mock, test } from "node:test";
import type { Calls, ChangeSet, RequestSummary } from "../../../src/centre/console/server/index.ts";
import { rangeOf } from "../../../src/centre/ranges/index.ts";
import { decisionsOfChanges } from "../../../src/centre/requests/index.ts";
import { longTimeouts, run } from "../../e2e/command.ts";
import { bothKinds, type Kind } from "../../e2e/server-process.ts";
import { outputOf, quorate } from "../../support/quorate.ts";
import { peer } from "../../go/peers.ts";
import { beforeEachTransaction, findingsOf, startOffice } from "./office.ts";
import { passwordOf, requestingTeam } from "./team.ts";
import { allOf } from "./test-console.ts";

type Answer<Name extends keyof Calls> = NonNullable<Awaited<ReturnType<Calls[Name]>>>;

const requests = "_quorate/requests/";
const decisions = "_quorate/decisions/";
const promote = ["promote", "staging/", "prod/"];
const userFlag = (user: string): string => `--user=${user}:${passwordOf(user)}`;

const database = { "prod/db/": "read", "_quorate/decisions/prod/db/": "read" } as const;

async function start(kind: Kind, flags: string[] = []) {
  const office = await startOffice(kind, { ...requestingTeam, database }, flags);
  const releaser = await office.signIn("releaser");
  const command = (user: string, ...words: (string | number)[]) =>
    outputOf(office.root, userFlag(user), ...words);
  const open = (id: string) =>
    releaser.visitor.ask<Answer<"changeRequest">>("changeRequest", { id });
  return {
    ...office,
    releaser,
    command,
    open,
    /** How a name that Quorate can confirm is shown on this server. */
    known: kind === "quorate" ? "verified" : "unverified",
    request: async (...names: string[]): Promise<string> => {
      const output = await command(
        "developer",
        ...promote,
        ...names,
        "--request",
        "--reason=load",
        "--json",
      );
      return (JSON.parse(output) as { request: string }).request;
    },
    review: async (id: string, action = "approveRequest", person = releaser) =>
      person.review(action, { id, digest: (await open(id)).open!.digest, reason: "ok" }),
    etcdctl: async (user: string, ...words: string[]): Promise<void> => {
      const { code, stderr } = await run(peer("etcdctl"), [
        `--endpoints=${office.endpoint}`,
        userFlag(user),
        ...longTimeouts,
        ...words,
      ]);
      assert.equal(code, 0, stderr);
    },
    newestChange: async (): Promise<ChangeSet> => {
      const lines = await allOf(releaser.visitor.lines("changes", { selection: { prefix: "" } }));
      return (lines.at(-1)!.answer as { items: ChangeSet[] }).items[0]!;
    },
  };
}

type Team = Awaited<ReturnType<typeof start>>;

const told = (lines: RequestSummary["lines"] = []): string[] =>
  lines.map(({ verb, name, isVerified, remarks, reason }) =>
    [verb, name, isVerified ? "verified" : "unverified", ...remarks, reason].join(" "),
  );

async function approves({
  root,
  request,
  review,
  newestChange,
  command,
  known,
  state,
}: Team): Promise<void> {
  const id = await request("a", "gone", "--delete");
  assert.equal((await state())["prod/a"], "old");
  await (await review(id)).confirm();
  const { revision, count, reasons } = await newestChange();
  assert.deepEqual(
    [count, ...told(reasons)],
    [2, `Requested developer ${known} load`, `Approved releaser ${known} ok`],
  );
  assert.equal((await root.get(decisions + id))!.modRevision, revision);
  assert.deepEqual(Object.keys(await state()), [decisions + id, "prod/a", "staging/a"]);
  assert.match(
    await command("developer", "history", "prod/a", "--reasons"),
    /requested by developer \(\w+\): load\n {4}approved by releaser/,
  );
  assert.doesNotMatch(await command("developer", "history", "prod/a"), /load/);
}

async function undoes({
  request,
  review,
  command,
  state,
  revision,
  releaser,
}: Team): Promise<void> {
  const ways = [
    (at: number) => command("root", "undo", at),
    (at: number) => command("releaser", "undo", at, "prod/"),
    (at: number) => command("root", "revert", "", "--prefix", `--to=${at - 1}`),
    (at: number) => command("root", "undelete", "", "--prefix", `--since=${at}`),
    async (at: number) =>
      (await releaser.review("undo", { selection: { prefix: "" }, revision: at })).confirm(),
  ];
  for (const undo of ways) {
    await (await review(await request("gone", "--delete"))).confirm();
    const approved = await state();
    await undo(await revision());
    const others = Object.entries(await state()).filter(
      ([key]) => key in approved || !key.includes("-undo-"),
    );
    assert.deepEqual(Object.fromEntries(others), { ...approved, "prod/gone": "old" });
  }
  const id = await request("a");
  await (await review(id, "withdrawRequest")).confirm();
  await command("root", "undo", await revision(), requests);
  assert.ok(requests + id in (await state()), "a prefix that is named is restored");
}

async function races({
  root,
  request,
  review,
  state,
  signIn,
  revision,
  write,
}: Team): Promise<void> {
  const id = await request("a");
  const plans = [
    await review(id),
    await review(id, "approveRequest", await signIn("deputy")),
    await review(id, "rejectRequest"),
    await review(id, "withdrawRequest", await signIn("colleague")),
  ];
  const before = await revision();
  const outcomes = await Promise.allSettled(plans.map((plan) => plan.confirm()));
  assert.equal(outcomes.filter(({ status }) => status === "fulfilled").length, 1);
  assert.equal(await revision(), before + 1);
  for (const editsRequest of [false, true])
    for (let step = 0; ; step++) {
      await write({ "prod/a": "old" });
      const next = await request("a");
      const plan = await review(next);
      const expected = await state();
      const key = editsRequest ? requests + next : "prod/a";
      expected[key] = expected[key]!.replace(/old|new/, "theirs");
      let sent = 0;
      using _colleague = beforeEachTransaction(
        async () => sent++ === step && root.put(key, expected[key]!),
      );
      const failure = await plan.confirm().catch(String);
      if (sent <= step) break;
      assert.match(String(failure), /nothing was written.*changed/i);
      assert.deepEqual(await state(), expected);
    }
}

async function distrusts({
  request,
  review,
  open,
  etcdctl,
  state,
  known,
  newestChange,
}: Team): Promise<void> {
  const id = await request("a");
  const stored = (await state())[requests + id]!;
  await etcdctl("colleague", "put", requests + id, stored.replace('"prod/a"', '"billing/a"'));
  await assert.rejects((await review(id)).confirm(), /outside its target prod\/: billing\/a/);
  await etcdctl("colleague", "put", requests + id, stored.replace("new", "edited"));
  await (await review(id)).confirm();
  const name =
    known === "verified"
      ? "colleague verified written in the name of developer"
      : "developer unverified";
  assert.equal(told((await newestChange()).reasons)[0], `Requested ${name} load`);
  await etcdctl(
    "deputy",
    "put",
    decisions + id,
    (await state())[decisions + id]!.replace("load", "other"),
  );
  assert.equal((await newestChange()).reasons, undefined);
  const edited = await open(id);
  assert.deepEqual([edited.revision, edited.summary!.lines[0]!.isVerified], [undefined, false]);
  assert.match(told(edited.summary!.lines)[1]!, /^Approved releaser unverified/);
  await etcdctl("colleague", "put", requests + id, stored);
  await assert.rejects((await review(id, "rejectRequest")).confirm(), /already decided/);
  await etcdctl("colleague", "put", `${requests}prod/junk`, "{");
  await (await review("prod/junk", "rejectRequest")).confirm();
  assert.equal((await open("prod/junk")).summary!.state, "rejected");
}

async function hidesSecrets({ write, request, review, open, releaser }: Team): Promise<void> {
  await write({ "staging/DBPASS": "hush" });
  const id = await request("DBPASS");
  const sent = [
    await open(id),
    await releaser.visitor.ask("value", { key: requests + id }),
    await review(id),
  ];
  assert.doesNotMatch(JSON.stringify(sent), /hush/);
  await assert.rejects((await review(id)).confirm(), /Show the secrets/);
}

async function showsEverything({ write, request, review }: Team): Promise<void> {
  const metadata = { name: "a", managedFields: [{ manager: "folded-part" }] };
  await write({
    "staging/object": JSON.stringify({ apiVersion: "v1", kind: "Pod", metadata }),
    "staging/long": `${"line\n".repeat(3000)}last-line`,
  });
  assert.match(
    JSON.stringify(await review(await request("long", "object"))),
    /last-line.*folded-part/,
  );
}

async function needsGrants({ root, command, request, review, signIn }: Team): Promise<void> {
  await assert.rejects(
    command("plain", ...promote, "a", "--reason=x"),
    /readwrite on the prefix _quorate\/decisions\/prod\//,
  );
  await assert.rejects(
    command("plain", ...promote, "a", "--reason=x", "--request"),
    /_quorate\/requests\/prod\//,
  );
  await assert.rejects(command("releaser", ...promote, "a", "--request"), /requires a --reason/);
  await request("a", "--dry-run");
  await command("plain", ...promote, "gone", "--delete");
  assert.equal(await root.count({ prefix: "_quorate/" }), 0);
  const id = await request("a");
  await assert.rejects(
    (await review(id, "approveRequest", await signIn("developer"))).confirm(),
    /_quorate\/decisions\/prod\//,
  );
  const { visitor } = await signIn("outsider");
  assert.deepEqual((await visitor.ask<Answer<"requests">>("requests", { list: "open" })).items, []);
  await assert.rejects(visitor.ask("changeRequest", { id }), /read on the prefix prod\//);
}

async function givesReasons({
  command,
  releaser,
  newestChange,
  known,
  revision,
  write,
  state,
}: Team): Promise<void> {
  const edit = {
    key: "prod/a",
    text: "mine",
    encoding: "text",
    lease: "",
    modRevision: await revision(),
    reason: "typo",
  };
  const late = await releaser.review("put", edit);
  await command("releaser", ...promote, "a", "--reason=urgent\u001b");
  assert.match(
    told((await newestChange()).reasons).join(),
    new RegExp(`^Changed releaser ${known} urgent\\\\`),
  );
  await assert.rejects(late.confirm(), /somebody changed prod\/a/);
  const first = await revision();
  await (await releaser.review("put", { ...edit, modRevision: first })).confirm();
  const exported = Object.entries(await state()).filter(([, value]) => /mine|typo/.test(value));
  // The second decision does not make the second change depend on the first.
  assert.equal(
    (await releaser.review("undo", { selection: { prefix: "" }, revision: first })).isRefused,
    false,
  );
  await write(Object.fromEntries(exported.map(([key]) => [key, null])));
  await write(Object.fromEntries(exported));
  assert.equal((await newestChange()).reasons, undefined, "an import does not get the old reason");
}

async function warnsOfJson({ write, request, review }: Team): Promise<void> {
  await write({
    "prod/a": '{"a":1}',
    "staging/a": '{"a":2,}',
    "prod/b": "{}",
    "staging/b": '{"b":1}',
  });
  assert.deepEqual(findingsOf(await review(await request("a", "b")), "request"), [
    "prod/a: The current value is JSON, but the requested one is not valid JSON.",
  ]);
}

async function explainsClosing({ write, request, review, open, signIn }: Team): Promise<void> {
  const id = await request("a");
  const warningsOf = async (user: string) =>
    findingsOf(await review(id, "withdrawRequest", await signIn(user)), "request").join();
  assert.equal(await warningsOf("developer"), "");
  assert.match(await warningsOf("colleague"), /^This is the request of developer/);
  await write({ "prod/a": "new" });
  assert.equal((await open(id)).summary!.state, "outdated");
  await assert.rejects((await review(id, "renewRequest")).confirm(), /already stored/);
  await write({ "prod/a": "other" });
  await (await review(id, "renewRequest")).confirm();
  assert.equal((await open(id)).summary!.state, "open");
}

async function namesEqualKeys({ root, write }: Team): Promise<void> {
  await write({ "staging/port": "1", "prod/port": "1" });
  const words = [userFlag("developer"), ...promote, "--request", "--reason=load", "a"];
  assert.match(
    (await quorate(root, ...words, "port")).err,
    /leaves out .*: prod\/port\n[^]*1 key requested/,
  );
  const { err } = await quorate(root, ...words);
  assert.match(err, /these changes are already requested/);
  assert.doesNotMatch(err, /leaves out/);
}

async function advisesSplitting({ signIn, revision }: Team): Promise<void> {
  const modRevision = await revision();
  const ask = async (user: string, ...keys: string[]): Promise<void> => {
    const edits = keys.map((key) => ({ key, text: "mine", encoding: "text", modRevision }));
    const person = await signIn(user);
    await (await person.review("saveRows", { edits, isRequest: true, reason: "load" })).confirm();
  };
  for (const user of ["developer", "plain"])
    await assert.rejects(ask(user, "staging/a", "prod/a"), /Split it into one change for each/);
  await assert.rejects(ask("plain", "prod/a", "prod/gone"), /prefix _quorate\/requests\/prod\//);
  await ask("developer", "prod/a", "prod/gone");
}

async function limitsReasons({ root, write, command }: Team): Promise<void> {
  await write({ "staging/db/host": "first" });
  await command("releaser", ...promote, "db/host", "--reason=narrow");
  await write({ "staging/db/host": "second" });
  await command("releaser", ...promote, "db/host", "a", "--reason=wide");
  const visible = { database: ["narrow"], developer: ["narrow", "wide"] };
  for (const [user, reasons] of Object.entries(visible)) {
    const { out, err } = await quorate(
      root,
      userFlag(user),
      "history",
      "prod/db/host",
      "--reasons",
    );
    assert.deepEqual(out.match(/narrow|wide/g)?.toSorted(), reasons);
    assert.doesNotMatch(err, /reasons may be missing/);
  }
}

async function readsOwnDecisions({ root, write, command, revision }: Team): Promise<void> {
  const first = await revision();
  await write({ [`${decisions}prod/other`]: "unrelated" });
  await command("releaser", ...promote, "a", "--reason=load");
  const last = await revision();
  const versions = [first, last].map((at) => ({ key: Buffer.from("prod/a"), revision: at }));
  const list = mock.method(root, "list").mock;
  const get = mock.method(root, "get").mock;
  const found = await decisionsOfChanges(root, [rangeOf({ prefix: decisions })], versions).finally(
    () => mock.restoreAll(),
  );
  assert.deepEqual(
    found.map((decision) => decision?.revision),
    [undefined, last],
  );
  assert.deepEqual(
    list.calls.map((call) => call.arguments[1]?.keysOnly),
    [true],
  );
  assert.equal(get.callCount(), 1);
}

async function keepsBackslashes({ command, newestChange }: Team): Promise<void> {
  await command("releaser", ...promote, "a", "--reason=see \\\\files\\plan\n\u202e");
  assert.equal((await newestChange()).reasons?.[0]?.reason, String.raw`see \\files\plan\n\u{202e}`);
}

async function pages({ write, releaser, request, review, root }: Team): Promise<void> {
  const numbered = (prefix: string, length: number) =>
    Object.fromEntries(Array.from({ length }, (_, at) => [prefix + at, "v"]));
  await write(numbered("staging/", 100));
  await write(numbered("staging/more", 99));
  await write(numbered(`${requests}prod/`, 25));
  const id = await request("--all");
  const list = (cursor?: object) =>
    releaser.visitor.ask<Answer<"requests">>("requests", { list: "open", cursor });
  const first = await list();
  const ids = [...first.items, ...(await list(first.next)).items].map((item) => item.id);
  assert.deepEqual([ids[0], ids.length, new Set(ids).size], [id, 26, 26]);
  const plan = await review(id);
  assert.equal(Reflect.get(plan, "count"), 200);
  await plan.confirm();
  assert.equal(await root.count({ prefix: "prod/" }), 201);
  const keys: string[] = [];
  let cursor: string | undefined;
  do {
    const page = await releaser.visitor.ask<Answer<"folder">>("folder", { prefix: "", cursor });
    keys.push(...page.rows.map(({ key }) => key));
    cursor = page.next;
  } while (cursor !== undefined);
  assert.equal(keys.length, await root.count({ prefix: "" }));
  assert.ok(
    keys.slice(-26).every((key) => key.startsWith("_quorate/")),
    "the records come last",
  );
}

async function lasts(team: Team): Promise<void> {
  const { root, server, request, review, open, write, etcdctl, releaser, state } = team;
  const decided = await request("a");
  await (await review(decided)).confirm();
  await write({ "staging/b": "new" });
  const id = await request("b");
  const compactedAt = await write({ "staging/b": "newer" });
  await root.compact(compactedAt);
  const snapshot = `${server.dataDirectory}.db`;
  await etcdctl("root", "snapshot", "save", snapshot);
  const stored = (await state())[requests + id]!;
  const lost = await write({ [requests + id]: stored.replace("new", "lost") });
  const early = await review(id);
  await server.kill();
  rmSync(server.dataDirectory, { recursive: true });
  assert.equal(
    (
      await run(peer("etcdutl"), [
        "snapshot",
        "restore",
        snapshot,
        `--data-dir=${server.dataDirectory}`,
      ])
    ).code,
    0,
  );
  await server.restart();
  await team.revision();
  assert.equal(await write({ [requests + id]: stored }), lost);
  await assert.rejects(early.confirm(), /the request changed/);
  await (await review(id)).confirm();
  assert.equal((await state())["prod/b"], "new");
  const { reasons } = await releaser.visitor.ask<Answer<"oldestVersion">>("oldestVersion", {
    key: "prod/a",
    compactedAt,
  });
  assert.deepEqual(told(reasons), [
    "Requested developer unverified load",
    "Approved releaser unverified ok",
  ]);
  assert.deepEqual((await open(decided)).summary!.lines, reasons);
}

const cases = {
  "an approval is one revision, whose history has the names and reasons": approves,
  "no kind of undo reopens a request or erases a decision": undoes,
  "one of several decisions wins, and a colleague's write at any step stops an approval": races,
  "records that were edited with etcdctl are not trusted": distrusts,
  "a requested secret is hidden, and cannot be approved unseen": hidesSecrets,
  "the preview of an approval shortens and folds nothing": showsEverything,
  "missing grants are named, and a plain promotion needs none": needsGrants,
  "a direct change has its own reason and no other": givesReasons,
  "a foreign withdrawal warns, and a renewal must change something": explainsClosing,
  "an approver is warned of broken JSON": warnsOfJson,
  "a request names the equal keys that it leaves out": namesEqualKeys,
  "a request across environments is advised to be split": advisesSplitting,
  "a subfolder's reader sees only the reasons of its own targets": limitsReasons,
  "a key's history downloads only its own decisions": readsOwnDecisions,
  "a reason keeps its backslashes, and stays one line": keepsBackslashes,
  "lists have pages, and the largest request is previewed whole": pages,
  "requests and reasons survive a compaction and a restore, which reuses a revision": lasts,
};

for (const kind of bothKinds) {
  test(`change requests on ${kind}`, async (t) => {
    await using team = await start(kind);
    for (const [name, body] of Object.entries(cases)) {
      await team.root.delete({ prefix: "" });
      await team.write({ "staging/a": "new", "prod/a": "old", "prod/gone": "old" });
      await t.test(name, () => body(team));
    }
  });

  test(`lower limits of ${kind} refuse the request, and not its approval`, async () => {
    await using team = await start(kind, ["--max-txn-ops=4", "--max-request-bytes=20000"]);
    await team.write({ "staging/a": "v".repeat(14_000), "staging/b": "1", "staging/c": "1" });
    await team.write({ "staging/large": "v".repeat(19_000) });
    await assert.rejects(team.request("a", "b", "c"), /too many operations/);
    await assert.rejects(team.request("large"), /too large/);
    await (await team.review(await team.request("a", "b"))).confirm();
  });
}
