// A setting has moved to the secrets, and that secret is gone before anybody has listed it.
// The history of the setting still has the value.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Etcd } from "../../../src/client/index.ts";
import { outputOf, quorate } from "../../support/quorate.ts";
import { type Office, startOffice } from "./office.ts";
import { passwordOf } from "./team.ts";

const login = `--user=root:${passwordOf("root")}`;
const prefix = "shop/prod/";

type Views = Record<string, () => Promise<string>>;

/** Everything that shows what the settings were at revision `then`, before their deletion in `deletion`. */
async function viewsOf(office: Office, then: number, deletion: number): Promise<Views> {
  const { visitor } = await office.signIn("root");
  const commands = [
    `history ${prefix} --prefix`,
    `diff ${prefix} --from=${then}`,
    `diff ${prefix} --from=${then - 1} --to=${then}`,
    `diff ${prefix} shop/dev/ --at=${then}`,
    `diff prod dev --app=shop --at=${then}`,
    `show ${prefix} --at=${then}`,
    `promote ${prefix} copy/ merchant level --not-secret=merchant --at=${then} --dry-run`,
    `undo ${deletion} --dry-run`,
    `revert ${prefix} --prefix --to=${then} --dry-run`,
    `undelete ${prefix} --prefix --partial --dry-run`,
  ];
  const run = async (command: string): Promise<string> =>
    JSON.stringify(await quorate(office.root, login, ...command.split(" ")));
  const ask = async (name: string, args: object): Promise<string> =>
    JSON.stringify(await visitor.ask(name, args));
  const selection = { prefix };
  return {
    ...Object.fromEntries(commands.map((command) => [command, () => run(command)])),
    "the comparison": () => ask("compare", { selection, from: String(then), to: "" }),
    "an undo's preview": () =>
      ask("preview", { action: "undo", args: { selection, revision: deletion } }),
    "a revert's preview": () => ask("preview", { action: "revert", args: { selection, to: then } }),
  };
}

async function assertShowOnlyPlainValue(views: Views): Promise<void> {
  const wrong: Record<string, string> = {};
  for (const [name, view] of Object.entries(views)) {
    const shown = await view();
    if (shown.includes("hush") || !shown.includes("••••") || !shown.includes("ordinary"))
      wrong[name] = shown;
  }
  assert.deepEqual(wrong, {});
}

test("a moved setting stays hidden after its secret's deletion, unlike a deleted setting", async (t) => {
  await using office = await startOffice("quorate", {});
  const { root, write } = office;
  await outputOf(root, login, "app", "create", "shop", "--env=dev,prod");
  const start = await write({ other: "1" });
  const then = await write({ [`${prefix}merchant`]: "hush", [`${prefix}level`]: "ordinary" });
  const deletion = await write({
    [`${prefix}merchant`]: null,
    [`${prefix}level`]: null,
    "secrets/shop/prod/merchant": "hush",
  });
  await write({ "secrets/shop/prod/merchant": null });
  const views = await viewsOf(office, then, deletion);
  await t.test("with the whole history", () => assertShowOnlyPlainValue(views));
  await t.test("unless the user asks for it", async () => {
    const words = ["diff", prefix, `--from=${then}`, "--show-secrets"];
    assert.match(JSON.stringify(await quorate(root, login, ...words)), /hush/);
  });
  await root.compact(start);
  await t.test("after a compaction", () => assertShowOnlyPlainValue(views));
});

test("the history of the secrets is read only if a shown setting has been deleted", async (t) => {
  await using office = await startOffice("quorate", {});
  const { root, write } = office;
  await outputOf(root, login, "app", "create", "shop", "--env=prod");
  const then = await write({ [`${prefix}level`]: "info" });
  await write({ [`${prefix}level`]: "warn" });
  const history = t.mock.method(Object.getPrototypeOf(root) as Etcd, "history");
  const show = (): Promise<string> => outputOf(root, login, "show", prefix, `--at=${then}`);
  assert.match(await show(), /info/);
  assert.equal(history.mock.callCount(), 0);
  await write({ [`${prefix}level`]: null });
  assert.match(await show(), /info/);
  assert.equal(history.mock.callCount(), 1);
});
