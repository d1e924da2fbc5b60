// npm run bench: the one command for all benches. `npm run bench -- --list` explains it.
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { loadBench } from "./load/main.ts";
import { rows } from "./load/rows.ts";
import { scripts } from "./scripts.ts";

const entry = (name: string, about: string): string => `  ${name.padEnd(26)}${about}`;

const usage = `npm run bench -- [ROW or GROUP ...] [FLAGS]
Loads Go's etcd and Quorate in turn. The default is the groups h2load and benchmark.

${entry("--pairs N", "alternated pairs of runs (5)")}
${entry("--scale N", "makes each run N times as long (1)")}
${entry("--quick", "one short pair, to see that a row works")}
${entry("--charts", "draws the rows into docs/images")}
${entry("--against etcd", "etcd on both sides, to see the noise")}
${entry("--mode pinned", "one core each for the server and for etcd's benchmark")}

Rows [and their groups]:
${rows.map(({ name, title, groups }) => entry(name, `${title} [${groups.join(", ")}]`)).join("\n")}

npm run bench -- NAME [FLAGS]
Runs a bench with its own table. The head of its file lists its flags.

${Object.entries(scripts)
  .map(([name, [command, about]]) => entry(name, `${about} (bench/${command})`))
  .join("\n")}`;

function runScript(command: string, flags: readonly string[]): void {
  const [file = "", ...fixed] = command.split(" ");
  const args = ["--expose-gc", join(import.meta.dirname, file), ...fixed, ...flags];
  process.exitCode = spawnSync(process.execPath, args, { stdio: "inherit" }).status ?? 1;
}

const [first = "", ...rest] = process.argv.slice(2);
if (["--list", "--help", "-h"].includes(first)) console.log(usage);
else if (Object.hasOwn(scripts, first)) runScript(scripts[first]![0], rest);
else {
  await loadBench(process.argv.slice(2)).catch((error: Error) => {
    console.error(`bench: ${error.message}\nSee npm run bench -- --list`);
    process.exitCode = 2;
  });
}
