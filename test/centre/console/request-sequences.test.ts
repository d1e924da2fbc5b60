// Requests whose keys change later: before the approval, which needs a renewal, or after it.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Calls } from "../../../src/centre/console/server/index.ts";
import { bothKinds, type Kind } from "../../e2e/server-process.ts";
import { findingsOf, startOffice } from "./office.ts";
import { requestingTeam } from "./team.ts";

type Answer<Name extends keyof Calls> = NonNullable<Awaited<ReturnType<Calls[Name]>>>;

async function start(kind: Kind) {
  const office = await startOffice(kind, requestingTeam);
  const developer = await office.signIn("developer");
  const releaser = await office.signIn("releaser");
  const list = async (name: string) =>
    (await releaser.visitor.ask<Answer<"requests">>("requests", { list: name })).items;
  const open = (id: string) =>
    releaser.visitor.ask<Answer<"changeRequest">>("changeRequest", { id });
  const review = async (action: string, id: string, reason = "ok", person = releaser) =>
    person.review(action, { id, digest: (await open(id)).open!.digest, reason });
  /** Null deletes the key. Returns the request's ID. */
  async function request(key: string, text: string | null): Promise<string> {
    const modRevision = (await office.root.get(key))?.modRevision ?? 0;
    const asked = { isRequest: true, reason: "load" };
    const plan = await (text === null
      ? developer.review("remove", { ...asked, selection: { key } })
      : developer.review("saveRows", {
          ...asked,
          edits: [{ key, text, encoding: "text", modRevision }],
        }));
    await plan.confirm();
    return (await list("open"))[0]!.id;
  }
  const approve = async (id: string) => (await review("approveRequest", id)).confirm();
  return { ...office, developer, releaser, list, open, review, request, approve };
}

type Team = Awaited<ReturnType<typeof start>>;

const file = (pool: number, timeout: number): string =>
  `pool: ${pool}\nhost: db\ntimeout: ${timeout}\n`;

async function merges({ root, write, request, review, approve, open, state }: Team) {
  await write({ "prod/app.yml": file(1, 1) });
  // The edited version outlasts a compaction that came before the request.
  await root.compact(await write({ other: "" }));
  const first = await request("prod/app.yml", file(2, 1));
  const second = await request("prod/app.yml", file(1, 2));
  await approve(first);
  const renewal = await review("renewRequest", second, "load");
  assert.match(
    findingsOf(renewal, "request").join(),
    /name the first one.*merged with .* prod\/app.yml/,
  );
  await renewal.confirm();
  await write({ "prod/app.yml": file(3, 1) });
  await (await review("renewRequest", second, "again")).confirm();
  await approve(second);
  assert.equal((await state())["prod/app.yml"], file(3, 2));
  const { name, reason } = (await open(second)).summary!.lines[0]!;
  assert.deepEqual([name, reason], ["releaser", "again (first requested by developer)"]);
}

async function keepsValues(team: Team) {
  const { root, write, request, review, approve, open, state, developer } = team;
  for (const isCompacted of [false, true]) {
    await write({ "prod/app.yml": file(1, 1) });
    const id = await request("prod/app.yml", file(1, 2));
    const revision = await write({ "prod/app.yml": isCompacted ? file(3, 1) : file(3, 3) });
    if (isCompacted) {
      const early = await review("renewRequest", id);
      await root.compact(revision);
      await assert.rejects(early.confirm(), /Nothing was written.*compacted/);
    }
    const long = "x".repeat(1000);
    await assert.rejects((await review("renewRequest", id, long)).confirm(), /Shorten it by 31 /);
    const renewal = await review("renewRequest", id, long, developer);
    assert.match(findingsOf(renewal, "request").join(), /prod\/app.yml cannot be merged/);
    await renewal.confirm();
    assert.equal((await open(id)).open!.reason, long);
    await approve(id);
    assert.equal((await state())["prod/app.yml"], file(1, 2));
  }
}

async function marksUndone({ write, request, approve, list, open, releaser, revision }: Team) {
  await write({ "prod/a": "old" });
  const marks = async () => (await list("decided")).map(({ isUndone }) => isUndone).toReversed();
  const undo = async (at: number) =>
    (await releaser.review("undo", { selection: { prefix: "prod/" }, revision: at })).confirm();
  const changes = [
    ["prod/a", "1"],
    ["prod/a", null],
    ["prod/new", "1"],
  ] as const;
  for (const [key, text] of changes) {
    const id = await request(key, text);
    await approve(id);
    const approvedAt = await revision();
    assert.equal((await open(id)).summary!.isUndone, false);
    await write({ other: "" });
    await undo(approvedAt);
    assert.equal((await open(id)).summary!.isUndone, true);
  }
  await approve(await request("prod/a", "2"));
  await write({ "prod/a": "3", "prod/new": "3" });
  // Each undo has a decision of its own.
  const undone = changes.flatMap(() => [true, false]);
  assert.deepEqual(await marks(), [...undone, false], "a later change is not an undo");
  await approve(await request("prod/a", "2"));
  await approve(await request("prod/a", "3"));
  assert.deepEqual((await marks()).slice(-2), [false, false], "nor is the earlier value");
}

async function requestsOnce({ write, request, list }: Team) {
  await write({ "prod/a": "old" });
  const first = await request("prod/a", "new");
  assert.equal(await request("prod/a", "new"), first);
  assert.notEqual(await request("prod/a", "other"), first);
  assert.equal((await list("open")).length, 2);
}

async function renewsNoDeletion({ root, write, request, review }: Team) {
  await write({ "prod/a": "old" });
  const id = await request("prod/a", null);
  await root.delete("prod/a");
  assert.partialDeepStrictEqual(await review("renewRequest", id), { count: 0 });
}

const cases = {
  "the same change is requested only once": requestsOnce,
  "the renewal of a deletion whose key is gone has nothing to change": renewsNoDeletion,
  "a renewal keeps a colleague's lines, and names the first requester": merges,
  "after a conflict or a compaction, a renewal has the same values and a warning": keepsValues,
  "an undone approval is marked, also after later changes": marksUndone,
};

for (const kind of bothKinds)
  test(`later changes to requested keys, on ${kind}`, async (t) => {
    await using team = await start(kind);
    for (const [name, body] of Object.entries(cases)) {
      await team.root.delete({ prefix: "" });
      await t.test(name, () => body(team));
    }
  });
