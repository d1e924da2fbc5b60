// No command prints a secret in a review, a difference, a history or an error, unless it is asked to.
import assert from "node:assert/strict";
import { test } from "node:test";
import { definitionKey, schemaKey, shop } from "../console/shop.ts";
import { fileOf, serverWith } from "./pipeline.ts";
import { outputOf, quorate, refusalOf } from "../../support/quorate.ts";

const file = (level: string, password: string): string =>
  `level: ${level}\npassword: ${password}\n`;

test("every command hides secrets in text and JSON, and shows them with --show-secrets", async (t) => {
  const etcd = await serverWith(t, {
    ...shop,
    "staging/shop/db/password": "hush-1",
    "prod/shop/db/password": "hush-2",
    "prod/shop/app.yaml": file("info", "hush-3"),
    "prod/shop/token": "hush-4",
  });
  const { revision: start } = await etcd.put("other", "");
  const { revision } = await etcd.put("prod/shop/merchant", "hush-5");
  await etcd.put("prod/shop/app.yaml", file("debug", "hush-6"));
  await etcd.delete("prod/shop/token");
  const commands = [
    ["history", "prod/shop/", "--prefix"],
    ["show", "prod/shop/"],
    ["diff", "prod/shop/", "--from", start],
    ["diff", "staging/shop/", "prod/shop/"],
    ["undo", revision, "--dry-run"],
    ["revert", "prod/shop/", "--prefix", "--to", start, "--dry-run"],
    ["undelete", "prod/shop/token", "--dry-run"],
    [
      "import",
      fileOf("new.yaml", "merchant: hush-7"),
      "--prefix=prod/shop/",
      "--overwrite=merchant",
      "--dry-run",
    ],
  ];
  for (const command of commands)
    for (const format of [["--full"], ["--json"]]) {
      const hidden = await quorate(etcd, ...command, ...format);
      assert.doesNotMatch(hidden.out + hidden.err, /hush/, command.join(" "));
      assert.match(hidden.out, /••••••••|"isSecret":true/, command.join(" "));
      assert.match((await quorate(etcd, ...command, ...format, "--show-secrets")).out, /hush/);
    }
  const { out } = await quorate(etcd, "diff", "prod/shop/", "--from", start);
  assert.match(out, / {4}- level: info\n {4}- password: •+\n {4}\+ level: debug\n/);
  // The schema does not cover the target, so only the source shows that this is a secret.
  const copy = await outputOf(etcd, "promote", "staging/shop/", "copy/", "merchant");
  assert.equal(copy, "put    copy/merchant  ••••••••\n");
  assert.match(await outputOf(etcd, "export", "prod/shop/"), /hush-5/);
});

test("a schema that is not JSON hides all of the application's values, and no others", async (t) => {
  const etcd = await serverWith(t, { ...shop, [schemaKey]: '{"properties":{"mer', other: "seen" });
  assert.doesNotMatch(await outputOf(etcd, "show", "prod/"), /hush|internal/);
  assert.match(await outputOf(etcd, "show", "prod/", "--show-secrets"), /hush/);
  assert.match(await outputOf(etcd, "show", "other"), /seen/);
});

test("every key under an environment's prefix for secrets is hidden", async (t) => {
  const environments = [{ name: "prod", prefixes: ["prod/"], secrets: "vault/prod/" }];
  const etcd = await serverWith(t, {
    [definitionKey]: JSON.stringify({ version: 1, environments }),
    "vault/prod/STRIPE_KEY_LIVE": "hush",
  });
  assert.equal(await outputOf(etcd, "show", "vault/"), "vault/prod/STRIPE_KEY_LIVE  ••••••••\n");
});

test("a syntax error names its line, and does not quote it", async (t) => {
  const etcd = await serverWith(t, {});
  const files: [name: string, content: string][] = [
    ["a.env", "A=1\nDB_PASSWORD hush\n"],
    ["a.json", '{\n"password": hush\n}'],
    ["a.json", '{\n"password" "hush"\n}'],
    ...["!hush", "*hush", "|hush", "{a:hush}"].map((value): [string, string] => [
      "a.yaml",
      `a: 1\npassword: ${value}\n`,
    ]),
    ["a.toml", "[a]\npassword = hush\n"],
  ];
  for (const [name, content] of files) {
    const error = await refusalOf(etcd, "import", fileOf(name, content), "--prefix=prod/");
    assert.match(error, /:2: /);
    assert.doesNotMatch(error, /hush/);
  }
});

test("diff exits with 1 for a difference, and with 2 after an error", async (t) => {
  const etcd = await serverWith(t, { "a/x": "1", "b/x": "2" });
  assert.equal((await quorate(etcd, "diff", "a/", "b/")).status, 1);
  assert.equal((await quorate(etcd, "diff", "a/", "b/", "--at=99")).status, 2);
  assert.equal((await quorate(etcd, "diff", "a/", "--from=99")).status, 2);
  assert.equal((await quorate(etcd, "diff", "a/", "--no-such-flag")).status, 128);
});
