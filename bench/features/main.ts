// Times every feature through each interface, on a small and a large input, next to its peer.
//
//   npm run bench -- features [--only=ROW,GROUP,…] [--size=small|large] [--runs=3]
//
// It needs Linux, bash and jq. An unknown name in --only lists all names.
import { parseArgs } from "node:util";
import { positiveInteger } from "../flags.ts";
import { machineText, minuteNow, writeResults } from "../results.ts";
import { chosen } from "../side-by-side.ts";
import { client } from "./client-rows.ts";
import { machines } from "./machine-rows.ts";
import { type Group, type Measured, measureRow } from "./row.ts";
import { proxy, server } from "./server-rows.ts";
import { settings } from "./settings-rows.ts";
import { install } from "./stage.ts";
import { tableLines } from "./table.ts";
import { tools } from "./tool-rows.ts";

const { values: options } = parseArgs({
  options: {
    only: { type: "string" },
    size: { type: "string" },
    runs: { type: "string", default: "3" },
  },
});
const runs = positiveInteger("runs", options.runs);
const sizes = chosen([{ name: "small" }, { name: "large" }] as const, options.size);
// A group's rows get only the stage that the same group has started.
const groups = [server, proxy, tools, client, settings, machines] as unknown as Group<unknown>[];
const wanted = chosen([...groups, ...groups.flatMap(({ rows }) => rows)], options.only);

const date = minuteNow();
const text: string[] = [];
const results: Measured[] = [];
function say(...lines: string[]): void {
  console.log(lines.join("\n"));
  text.push(...lines);
}

async function measureGroup(group: Group<unknown>): Promise<void> {
  const startMs = performance.now();
  const measured: Measured[] = [];
  const failures: string[] = [];
  for (const { name: size } of sizes) {
    const rows = group.rows
      .filter((row) => wanted.includes(group) || wanted.includes(row))
      .filter((row) => (row.sizes ?? group.sizes)[size] !== undefined);
    if (rows.length === 0) continue;
    await using owner = new AsyncDisposableStack();
    const stage = await group.start(group.sizes[size], owner);
    for (const row of rows) {
      try {
        measured.push(await measureRow(group, row, { stage, size, runs }));
      } catch (error) {
        process.exitCode = 1;
        failures.push(`\n**FAILED**: \`${row.name}\`, ${size}: ${String(error)}`);
      }
    }
  }
  if (measured.length + failures.length === 0) return;
  const seconds = Math.round((performance.now() - startMs) / 1000);
  say(
    `\n## ${group.title} (\`${group.name}\`, ${seconds} s)\n`,
    ...tableLines(measured),
    ...failures,
  );
  results.push(...measured);
}

using _ = install();
say(
  `# Bench features, ${date}\n\n${machineText()}`,
  `Medians of ${runs} alternated runs, without fsync. A cell with two figures shows peer / Quorate.`,
);
for (const group of groups) await measureGroup(group);
writeResults(`${date}-features`, text.join("\n"), { date, results });
