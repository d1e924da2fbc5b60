// Loads Go's etcd and Quorate in turn and prints one table, a line as soon as its row is done.
import { closeSync, fdatasyncSync, openSync, rmSync, writeSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { writeCharts } from "../charts.ts";
import { median } from "../report.ts";
import { machineText, minuteNow, type RowResult, workFolder, writeResults } from "../results.ts";
import { requireH2load } from "./h2load.ts";
import { rowsNamed } from "./rows.ts";
import type { Plan } from "./sample.ts";
import { legend, tableHead, tableLine } from "./table.ts";
import { positiveNumber } from "../flags.ts";

const flags = {
  quick: { type: "boolean", default: false },
  charts: { type: "boolean", default: false },
  only: { type: "string" },
  mode: { type: "string", default: "free" },
  pairs: { type: "string", default: "5" },
  scale: { type: "string", default: "1" },
  against: { type: "string", default: "quorate" },
} as const;

/** The median time of an fdatasync of 2 KiB on the disk that the servers use, in microseconds. */
function syncMicroseconds(): number {
  const path = join(workFolder(), "sync");
  const file = openSync(path, "w");
  const block = Buffer.alloc(2048, 1);
  const times: number[] = [];
  for (let round = 0; round < 200; round++) {
    const since = performance.now();
    writeSync(file, block);
    fdatasyncSync(file);
    times.push((performance.now() - since) * 1000);
  }
  closeSync(file);
  rmSync(path);
  return median(times);
}

function heading(date: string, { pairs, scale, subject }: Plan): string[] {
  return [
    `# Load bench, ${date}\n`,
    `${machineText()} An appended fdatasync of 2 KiB takes ${Math.round(syncMicroseconds())} µs.`,
    `Servers, load tool and disk share the machine. Alternated pairs: ${pairs}.\n\n${legend}\n`,
    ...(scale < 1 ? ["**The runs are shortened. This is a quick look, not a result.**\n"] : []),
    ...(subject === "etcd" ? ["**etcd runs on both sides, so the ratios show the noise.**\n"] : []),
    tableHead,
  ];
}

export async function loadBench(args: string[]): Promise<void> {
  const { values, positionals } = parseArgs({ args, options: flags, allowPositionals: true });
  const names = [...positionals, values.only ?? []].flat().flatMap((name) => name.split(","));
  const rows = rowsNamed(names, values.mode);
  if (rows.some(({ groups }) => groups.includes("h2load"))) requireH2load();
  const plan: Plan = {
    pairs: values.quick ? 1 : positiveNumber("pairs", values.pairs),
    scale: values.quick ? 0.05 : positiveNumber("scale", values.scale),
    subject: values.against === "etcd" ? "etcd" : "quorate",
  };
  if (values.charts && (values.quick || plan.subject === "etcd")) {
    throw new Error("--quick and --against etcd give no result that --charts could draw");
  }
  const date = minuteNow();
  const lines = heading(date, plan);
  console.log(lines.join("\n"));
  const results: RowResult[] = [];
  for (const row of rows) {
    try {
      const samples = await row.compare(plan);
      results.push({ row: row.name, title: row.title, ...samples });
      lines.push(tableLine(row, samples));
    } catch (error) {
      process.exitCode = 1;
      lines.push(`| ${row.name} | FAILED: ${String(error).split("\n")[0]} |`);
    }
    console.log(lines.at(-1));
  }
  if (values.quick) return;
  writeResults(date, lines.join("\n"), { date, machine: machineText(), ...plan, results });
  if (values.charts) writeCharts(results);
}
