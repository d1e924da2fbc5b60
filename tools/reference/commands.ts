// The pages of `quorate`, `etcdctl` and `etcdutl`, from the trees that also give their help.
import { program as quorate } from "../../src/cli/quorate/program.ts";
import { Command } from "../../src/io/command-line/command.ts";
import { isZeroValue, kindNames, printValue } from "../../src/io/command-line/flag-value.ts";
import { Flag } from "../../src/io/command-line/flag.ts";
import { type Program, variableOf } from "../../src/io/command-line/index.ts";
import { program as etcdctl } from "../../src/ctl/etcdctl/program.ts";
import { program as etcdutl } from "../../src/ctl/etcdutl/program.ts";
import { anchorOf } from "../manual/markdown.ts";
import { code, fenced, page, plain, table } from "./markdown.ts";

function flagRow({ spec, default: initial }: Flag): string[] {
  // A word in back quotes names the value.
  const value = /`([^`]*)`/.exec(spec.usage)?.[1] ?? kindNames[spec.kind];
  const short = spec.shorthand === undefined ? "" : `${code(`-${spec.shorthand}`)}, `;
  return [
    short + code(`--${spec.name} ${value}`.trim()),
    isZeroValue(initial) ? "" : code(printValue(initial).replace(/^\[(.*)\]$/, "$1")),
    plain(spec.usage) + (spec.required === true ? " (required)" : ""),
  ];
}

const flagHeads = ["flag", "default", "meaning"];

const visible = (flags: Iterable<Flag>): Flag[] =>
  [...flags].filter((flag) => flag.spec.hidden !== true);

const descendants = (command: Command): Command[] =>
  command.sortedCommands
    .filter((child) => child.isAvailable)
    .flatMap((child) => [child, ...descendants(child)]);

function commandSection(command: Command): string[] {
  const { spec, parent, path } = command;
  const { use, short, long = short, example, aliases } = spec;
  const help = [`${parent!.path} ${use}`, long === short ? "" : long.trim()];
  if (example !== undefined) help.push(`Examples:\n${example}`);
  const inherited = parent === command.root ? [] : visible(parent!.localFlags);
  return [
    `${parent === command.root ? "##" : "###"} ${code(path)}`,
    `${plain(short).replace(/\.$/, "")}.`,
    fenced(help.filter((part) => part !== "").join("\n\n")),
    aliases === undefined ? "" : `Also called ${aliases.map(code).join(", ")}.`,
    table(flagHeads, visible(command.localFlags).map(flagRow)),
    inherited.some(({ name }) => command.flags.get(name) !== undefined)
      ? `It also takes the flags of [${code(parent!.path)}](#${anchorOf(parent!.path)}).`
      : "",
  ];
}

function programPage(program: Program, about: string, variablePrefix?: string): string {
  const root = new Command(program);
  const commands = descendants(root);
  const shared = (program.sharedFlags ?? []).map((spec) => new Flag(spec));
  return page(
    code(root.name),
    about,
    table(
      ["command", "what it does"],
      commands
        .filter(({ parent }) => parent === root)
        .map(({ name, path, spec }) => [`[${code(name)}](#${anchorOf(path)})`, plain(spec.short)]),
    ),
    "## Global flags",
    variablePrefix === undefined
      ? table(flagHeads, shared.map(flagRow))
      : table(
          [...flagHeads, "variable"],
          shared.map((flag) => [...flagRow(flag), code(variableOf(variablePrefix, flag.name))]),
        ),
    ...commands.flatMap(commandSection),
  );
}

export const commandPages = (): Record<string, string> => ({
  "quorate.md": programPage(
    quorate,
    "`quorate` has the commands that etcd's tools lack.\n" +
      "`quorate serve` takes the [server's flags](flags.md).\n" +
      "`quorate ctl` is [`etcdctl`](etcdctl.md), and `quorate utl` is [`etcdutl`](etcdutl.md).\n" +
      "The global flags belong to the commands that connect to a cluster.",
    "ETCDCTL",
  ),
  "etcdctl.md": programPage(
    etcdctl,
    "`etcdctl` reads and writes keys, and manages members and users. It works with any etcd.\n" +
      "[Compatibility](../compatibility.md#etcdctl) lists how it differs from Go's.",
    "ETCDCTL",
  ),
  "etcdutl.md": programPage(
    etcdutl,
    "`etcdutl` works on snapshots and on the files of stopped members.\n" +
      "[Compatibility](../compatibility.md#etcdutl) lists how it differs from Go's.",
  ),
});
