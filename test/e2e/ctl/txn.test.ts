// Compares our etcdctl with Go's for transactions from standard input, and for environment variables.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { type LineWith, Twin } from "./twin.ts";

let twin: Twin;
before(async () => {
  twin = await Twin.start();
  await twin.same(["put a 1", "put b 2"]);
});
after(() => twin[Symbol.asyncDispose]());

const txn = (input: string, flags = ""): LineWith => ({ line: `txn${flags}`, input });

test("transactions succeed, fail and print alike", () =>
  twin.same([
    txn('mod("a") > "0"\n\nput a 2\nget a b\n\nput c 1\n\n'),
    txn('val("a") = "1"\nver("b") = "1"\n\nput a 3\n\nget a --print-value-only\ndel b\n\n', " -i"),
    txn('c("x") = "0"\n\nput x "two words"\nput y \'and three more\'\n\n\n', " -w json"),
    txn('create("x") != "0"\n\ndel x --prev-kv\nget y\n\n\n', " -w fields"),
    txn('version("y") < "9"\n\nput y "\\x41\\u00e9\\n" --prev-kv\n\n\n', " -w protobuf"),
    txn("\n\n\n"),
    txn("\nget '' --prefix --limit 1\n\n\n", " -w table"),
  ]));

test("invalid lines are refused alike", () =>
  twin.same([
    txn("foo\n\n\n\n"),
    txn('mod("a") > 5\n\n\n\n'),
    txn('mod("a) > "5"\n\n\n\n'),
    txn('mod("a" > "5"\n\n\n\n'),
    txn('mod("a")> "5"\n\n\n\n'),
    txn('size("a") > "5"\n\n\n\n'),
    txn('mod("a") > "five"\n\n\n\n'),
    txn("\nfoo a b\n\n\n"),
    txn("\nput\n\n\n"),
    txn("\nput a\n\n\n"),
    txn("\nput --foo a b\n\n\n"),
    txn("\nget a b --prefix\n\n\n"),
    txn('mod("a") > "0"\n\nput a 2'),
    txn(""),
    "txn x",
  ]));

test("environment variables set flags, warn and conflict alike", () =>
  twin.same([
    { line: "get a", environment: { ETCDCTL_API: "3" } },
    { line: "get a", environment: { ETCDCTL_WRITE_OUT: "json", ETCDCTL_HEX: "true" } },
    { line: "get a", environment: { ETCDCTL_ENDPOINTS: "127.0.0.1:1" } },
    { line: "get a -w json", environment: { ETCDCTL_WRITE_OUT: "simple" } },
    { line: "watch", environment: { ETCDCTL_WATCH_RANGE_END: "b" } },
    { line: "watch x", environment: { ETCDCTL_WATCH_KEY: "a" } },
    { line: "version", environment: { ETCDCTL_API: "3" } },
  ]));

test("scripts may have a byte order mark, other line ends, or no final one", async () => {
  const script = 'mod("a") > "0"\n\nput saved 1\n\nput never 1\n\n';
  const spellings = [
    script,
    `\ufeff${script}`,
    script.replaceAll("\n", "\r\n"),
    script.trimEnd(),
    script.slice(0, -1),
  ];
  for (const input of spellings) {
    const { status, out, err } = await twin.ours.run(txn(input));
    assert.deepEqual({ status, out }, { status: 0, out: "SUCCESS\n\nOK\n" }, err);
  }
});

test("typographic quotes are named where they keep a line from being read", async () => {
  for (const input of ["mod(“a”) > “0”\n\n\n\n", "\nput a “two words”\n\n\n"]) {
    const { status, err } = await twin.ours.run({ ...txn(input), keepsHints: true });
    assert.equal(status, 3);
    assert.match(err, /\nhint: the line contains the typographic quote “/);
  }
});
