// All rows of the load table, with their names and groups.
import { rows as plainRows } from "./benchmark-rows.ts";
import { ceiling, compareByBenchmark } from "./benchmark-run.ts";
import { h2loadRows, titleOf } from "./h2load-rows.ts";
import { compareByH2load } from "./h2load-run.ts";
import { operatorRows } from "./operator-rows.ts";
import type { Goal, Plan, Samples } from "./sample.ts";

export interface Row {
  readonly name: string;
  readonly title: string;
  readonly groups: readonly string[];
  readonly goals: readonly Goal[];
  readonly compare: (plan: Plan) => Promise<Samples>;
}

export const rows: readonly Row[] = [
  ...h2loadRows.map((row): Row => ({
    ...row,
    title: `h2load: ${titleOf(row)}`,
    groups: ["h2load", row.group],
    compare: (plan) => compareByH2load(row, plan),
  })),
  ...[...plainRows, ...operatorRows].map((row): Row => ({
    ...row,
    title: `${row.tool ?? "benchmark"}: ${row.title}`,
    groups: ["benchmark"],
    compare: (plan) => compareByBenchmark(row, "free", plan),
  })),
  ...plainRows
    .filter((row) => row.pinned)
    .map((row): Row => ({
      ...row,
      name: `${row.name}-pinned`,
      title: `${row.name}, one core each for server and load`,
      groups: ["pinned"],
      compare: (plan) => compareByBenchmark(row, "pinned", plan),
    })),
  ...plainRows
    .filter((row) => row.ceiling)
    .map((row): Row => ({
      name: `${row.name}-ceiling`,
      title: `${row.name} on our gRPC engine with a canned answer`,
      groups: ["ceiling"],
      goals: [],
      compare: (plan) => ceiling(row, plan),
    })),
];

/** The rows with these names or in these groups, in the order asked for. */
export function rowsNamed(names: readonly string[], mode = "free"): Row[] {
  const found = (names.length > 0 ? names : ["h2load", "benchmark"]).flatMap((name) => {
    const named = rows.filter((row) => row.name === name || row.groups.includes(name));
    if (named.length === 0) throw new Error(`no row or group is named "${name}"`);
    return named;
  });
  if (mode === "free") return [...new Set(found)];
  if (mode !== "pinned") throw new Error(`--mode takes free or pinned, not "${mode}"`);
  return rows.filter((row) => found.some(({ name }) => row.name === `${name}-pinned`));
}
