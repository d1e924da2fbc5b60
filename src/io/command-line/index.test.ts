import assert from "node:assert/strict";
import { test } from "node:test";
import {
  type Call,
  type CommandSpec,
  exactly,
  ExitError,
  type Program,
  runProgram,
} from "./index.ts";

interface Outcome {
  readonly status: number;
  readonly out: string;
  readonly err: string;
  readonly call: Call | undefined;
}

async function run(
  line: string | readonly string[],
  change: Partial<Program> = {},
): Promise<Outcome> {
  let out = "";
  let err = "";
  let call: Call | undefined;
  const note = (made: Call): void => {
    call = made;
  };
  const get: CommandSpec = {
    use: "get <key>",
    aliases: ["fetch"],
    short: "Gets a key",
    flags: [
      { name: "prefix", kind: "bool", shorthand: "p", usage: "match a prefix" },
      { name: "rev", kind: "int64", usage: "revision" },
      { name: "old", kind: "string", usage: "gone", hidden: true },
    ],
    run: note,
  };
  const program: Program = {
    use: "tool",
    short: "A tool.",
    sharedFlags: [
      {
        name: "write-out",
        kind: "string",
        shorthand: "w",
        default: "simple",
        usage: "output format",
      },
      { name: "endpoints", kind: "stringSlice", default: ["127.0.0.1:2379"], usage: "endpoints" },
      { name: "timeout", kind: "duration", default: 5000, usage: "`time` to wait" },
    ],
    commands: [
      get,
      {
        use: "member <subcommand>",
        short: "Members",
        commands: [
          { use: "add <name>", short: "Adds", arguments: exactly(1), run: note },
          { use: "remove", short: "Removes", run: () => Promise.reject(new ExitError(128, "no")) },
        ],
      },
    ],
    ...change,
  };
  const given = typeof line === "string" ? line.split(" ") : line;
  const status = await runProgram(program, given, {
    out: (text) => (out += text),
    err: (text) => (err += text),
    environment: {},
  });
  return { status, out, err, call };
}

test("shared flags are accepted before or after the command's name, in every spelling", async () => {
  const lines = [
    "-w json get a --prefix",
    "--write-out=json get -p a",
    "get a -pwjson",
    "get -w=json --prefix=true a",
    "--endpoints x,y -wjson get --prefix a",
  ];
  for (const line of lines) {
    const { call, err } = await run(line);
    assert.equal(call?.flags.string("write-out"), "json", `${line}: ${err}`);
    assert.equal(call.flags.bool("prefix"), true, line);
    assert.deepEqual(call.arguments, ["a"], line);
  }
});

test("what follows -- is an argument", async () => {
  const { call } = await run("get a -- --prefix -w");
  assert.deepEqual(call?.arguments, ["a", "--prefix", "-w"]);
  assert.equal(call.countAtDash, 1);
});

test("a command is found by an alias and by a unique prefix", async () => {
  assert.equal((await run("fetch a")).call?.command.name, "get");
  assert.equal((await run("mem a b")).call?.command.path, "tool member add");
});

test("an unknown command exits with 1 and suggests similar names", async () => {
  const { status, err } = await run("gte a");
  assert.equal(status, 1);
  assert.equal(
    err,
    'Error: unknown command "gte" for "tool"\n\nDid you mean this?\n\tget\n\n' +
      "Run 'tool --help' for usage.\n",
  );
});

test("a wrong flag is named and followed by the usage", async () => {
  const errors: readonly (readonly [string, string])[] = [
    ["get --foo", "unknown flag: --foo"],
    ["get -px", "unknown shorthand flag: 'x' in -x"],
    ["get --rev", "flag needs an argument: --rev"],
    ["get -w", "flag needs an argument: 'w' in -w"],
    ["get --=a", "bad flag syntax: --=a"],
    [
      "get --rev x",
      'invalid argument "x" for "--rev" flag: strconv.ParseInt: parsing "x": invalid syntax',
    ],
    [
      "get --timeout 5",
      'invalid argument "5" for "--timeout" flag: time: missing unit in duration "5"',
    ],
    [
      "get --prefix=y",
      'invalid argument "y" for "-p, --prefix" flag: strconv.ParseBool: parsing "y": invalid syntax',
    ],
    ["member add", "accepts 1 arg(s), received 0"],
  ];
  for (const [line, error] of errors) {
    const { status, err } = await run(line);
    assert.equal(status, 1, line);
    assert.equal(err.split("\n")[0], `Error: ${error}`);
    assert.match(err, /\nUsage:\n {2}tool (get <key>|member add <name>) \[flags\]\n[^]*\n\n$/);
  }
});

test("a hidden flag works", async () => {
  const { call, err } = await run("get --old x a");
  assert.deepEqual(call?.arguments, ["a"]);
  assert.equal(err, "");
});

test("help lists commands, flags and shared flags", async () => {
  const { status, out } = await run("help get");
  assert.equal(status, 0);
  assert.equal(
    out,
    `Gets a key

Usage:
  tool get <key> [flags]

Aliases:
  get, fetch

Flags:
  -h, --help      help for get
  -p, --prefix    match a prefix
      --rev int   revision

Global Flags:
      --endpoints strings   endpoints (default [127.0.0.1:2379])
      --timeout time        time to wait (default 5s)
  -w, --write-out string    output format (default "simple")
`,
  );
  assert.equal((await run("get --help")).out, out);
  assert.equal((await run(["member"])).out, (await run("help member")).out);
});

test("a command can set its own exit code and error", async () => {
  const { status, err } = await run("member remove");
  assert.deepEqual({ status, err }, { status: 128, err: "Error: no\n" });
});
