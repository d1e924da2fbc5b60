// Records what a release offers: exports, flags, commands, metrics, addresses in the manual and the client's examples.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { program } from "../../src/cli/quorate/program.ts";
import { Command } from "../../src/io/command-line/command.ts";
import { examplesOf } from "../../test/client/page-examples.ts";
import { printedAddresses } from "../manual/addresses.ts";

const declarations = {
  quorate: "index",
  "quorate/client": "client/index",
  "quorate/testing": "testing/index",
};
/** The page in docs/ that each file of examples comes from. */
const examplePages = {
  "client.examples.txt": "client.md",
  "reference-client.examples.txt": "reference/client.md",
  "from-etcd3.examples.txt": "reference/from-etcd3.md",
};

function exportsOf(text: string): string[] {
  assert.doesNotMatch(text, /^export (type )?\*/m, "an entry point must name its exports");
  const lists = text.match(/(?<=^export (?:type )?\{)[^}]*/gm) ?? [];
  return [
    ...lists.flatMap((list) => list.match(/\w+(?=\s*(?:,|$))/g) ?? []),
    ...(text.match(/(?<=^export (?:declare )?(?:function|class|const|interface|type) )\w+/gm) ??
      []),
  ];
}

const commandLines = (parent: Command): string[] =>
  parent.sortedCommands
    .filter(({ isAvailable }) => isAvailable)
    .flatMap((command) => {
      // A command such as `quorate utl` passes its flags on to another program.
      const own = command.spec.delegate === undefined ? [...command.flags] : [];
      const flags = own.filter(({ spec }) => spec.hidden !== true);
      const names = flags.map(({ name }) => ` --${name}`).toSorted();
      return [
        `${command.path.replace("quorate ", "")}:${names.join("")}`,
        ...commandLines(command),
      ];
    });

/** `installed` is the folder of the release's package, which was built from this tree. */
export function recordNames(installed: string, folder: string): void {
  const read = (file: string): string => readFileSync(join(installed, file), "utf8");
  const write = (file: string, lines: readonly string[] | null): void => {
    assert.ok(lines !== null && lines.length > 0, `nothing was found for ${file}`);
    writeFileSync(join(folder, file), `${[...new Set(lines)].toSorted().join("\n")}\n`);
  };
  write(
    "exports.txt",
    Object.entries(declarations).flatMap(([entry, file]) =>
      exportsOf(read(`dist/types/${file}.d.ts`)).map((name) => `${entry} ${name}`),
    ),
  );
  const help = spawnSync(join(installed, "bin/etcd"), ["--help"], { encoding: "utf8" });
  write("flags.txt", (help.stdout + help.stderr).match(/(?<=^\s*)--quorate-[\w-]+/gm));
  write("commands.txt", commandLines(new Command(program)));
  write("metrics.txt", read("docs/reference/metrics.md").match(/(?<=^\| `)quorate_\w+(?=`)/gm));
  write("addresses.txt", printedAddresses());
  for (const [file, page] of Object.entries(examplePages)) {
    writeFileSync(join(folder, file), `${examplesOf(read(`docs/${page}`)).join("\n\n")}\n`);
  }
}
