// Tests help texts, usage errors and shell completion, which need no server.
import { after, before, test } from "node:test";
import { Twin } from "./twin.ts";

let twin: Twin;
before(async () => {
  twin = await Twin.start();
});
after(() => twin[Symbol.asyncDispose]());

const groups: Readonly<Record<string, readonly string[]>> = {
  lease: ["grant", "revoke", "timetolive", "list", "keep-alive"],
  alarm: ["list", "disarm"],
  downgrade: ["validate", "enable", "cancel"],
  endpoint: ["health", "status", "hashkv"],
  member: ["add", "remove", "update", "list", "promote"],
  snapshot: ["save"],
  auth: ["enable", "disable", "status"],
  role: ["add", "delete", "get", "list", "grant-permission", "revoke-permission"],
  user: ["add", "delete", "get", "list", "passwd", "grant-role", "revoke-role"],
  check: ["perf", "datascale"],
};
const alone = (
  "get put del txn compaction watch defrag move-leader elect lock " +
  "make-mirror options completion version help"
).split(" ");

test("every command explains itself in the same words", () =>
  twin.same([
    "--help",
    ...alone.map((name) => `${name} -h`),
    ...Object.entries(groups).flatMap(([group, names]) => [
      group,
      ...names.map((name) => `help ${group} ${name}`),
    ]),
    "options",
    "version",
  ]));

test("invalid command lines are refused with the same messages", () =>
  twin.same([
    "foo",
    "gte a",
    "e",
    "help foo bar",
    "member foo",
    "completion",
    "completion sh",
    "get --foo a",
    "get -x a",
    "get --rev",
    "get -w",
    "get --limit=99999999999999999999 a",
    "get --command-timeout 5 a",
    "get --hex=perhaps a",
    'get --endpoints a"b a',
  ]));

test("shell completion offers the same words", () =>
  twin.same(
    [
      "''",
      "g",
      "get --",
      "get --pre",
      "get --write-out ''",
      "get --write-out=",
      "get -w ''",
      "get a ''",
      "member li",
      "-w json m",
      "foo ''",
      "get --foo ''",
      "get -- -",
      "help member ''",
      "completion b",
      "completion bash ''",
      "get --order ''",
      "get --prefix --",
      "check perf --load ''",
    ].map((words) => `__complete ${words}`),
  ));
