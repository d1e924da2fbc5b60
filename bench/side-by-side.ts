// Measures rows of figures on etcd and Quorate in turn, and prints their medians with the goals.
import type { Kind } from "../test/e2e/server-process.ts";
import { median } from "./report.ts";
import { machineText, minuteNow, type RowResult, writeResults } from "./results.ts";

export type Figures = Readonly<Record<string, number>>;

/** A bound on our figure divided by etcd's; with `own`, on our figure itself. */
export interface Goal {
  readonly atLeast?: number;
  readonly atMost?: number;
  readonly own?: true;
}

export interface Row {
  readonly name: string;
  /** The title in the table. Default: the name. */
  readonly title?: string;
  readonly sample: (kind: Kind) => Promise<Figures>;
  /** Set this to run only Quorate, where etcd cannot take part. */
  readonly kinds?: readonly Kind[];
  /** The least number of pairs, for rows with much noise. */
  readonly pairsMin?: number;
  /** The goals, by figure name. */
  readonly goals: Readonly<Record<string, Goal>>;
}

export interface Bench {
  /** The name in the result file, such as `cluster`. */
  readonly name: string;
  readonly rows: readonly Row[];
  readonly pairs: number;
  /** Notes that are printed with the table. */
  readonly about: readonly string[];
  /** False for a trial run, whose results are not saved. */
  readonly writesResults: boolean;
}

const kinds: readonly Kind[] = ["etcd", "quorate"];

type Samples = Record<Kind, Figures[]>;

export const formatFigure = (value: number): string =>
  Math.abs(value) >= 1000 ? Math.round(value).toLocaleString("en") : value.toPrecision(3);

/** Describes a goal, and whether it is met. */
export function verdict(goal: Goal, ours: number, ratio: number): string {
  const { atLeast = -Infinity, atMost = Infinity, own } = goal;
  const figure = own ? ours : ratio;
  const bound = goal.atLeast === undefined ? `≤ ${atMost}` : `≥ ${atLeast}`;
  const isMet = figure >= atLeast && figure <= atMost;
  return `${own ? `ours ${bound}` : `${bound}×`} ${isMet ? "met" : "NOT met"}`;
}

/** Formats a table row: the labels, the medians, their ratio, and any goal. */
export function tableLine(
  names: readonly string[],
  samples: Readonly<Record<Kind, readonly number[]>>,
  goal: Goal | undefined,
): string {
  const [theirs, ours] = [median(samples.etcd), median(samples.quorate)];
  const ratio = ours / theirs;
  const told = goal === undefined ? "" : verdict(goal, ours, ratio);
  const cells = [theirs, ours].map((value) => (Number.isNaN(value) ? "–" : formatFigure(value)));
  const by = Number.isFinite(ratio) ? `${ratio.toPrecision(3)}×` : "–";
  return `| ${[...names, ...cells, by, told].join(" | ")} |`;
}

/** Formats the table's header. */
export const tableHead = (...names: readonly string[]): string =>
  `| ${[...names, "etcd", "quorate", "ratio", "goal"].join(" | ")} |\n|${" --- |".repeat(names.length + 4)}`;

function lines(row: Row, samples: Samples): string[] {
  const figures = new Set(kinds.flatMap((kind) => samples[kind].flatMap(Object.keys)));
  return [...figures].map((figure) => {
    const of = (kind: Kind): number[] =>
      samples[kind].map((one) => one[figure]).filter((value) => value !== undefined);
    const all = { etcd: of("etcd"), quorate: of("quorate") };
    return tableLine([row.title ?? row.name, figure], all, row.goals[figure]);
  });
}

/** Measures `pairs` pairs of a row. A failed sample is reported, and the others still run. */
async function taken(row: Row, pairs: number): Promise<{ samples: Samples; failed: string[] }> {
  const samples: Samples = { etcd: [], quorate: [] };
  const failed: string[] = [];
  for (let pair = 0; pair < pairs; pair++) {
    for (const kind of row.kinds ?? kinds) {
      try {
        samples[kind].push(await row.sample(kind));
      } catch (error) {
        const [reason] = String(error).split("\n");
        failed.push(`| ${row.name} | FAILED in pair ${pair + 1}, ${kind}: ${reason} | | | | |`);
      }
    }
  }
  return { samples, failed };
}

/** Runs the rows, prints their table line by line, and writes it with all samples to bench/results. */
export async function sideBySide({
  name,
  rows,
  pairs,
  about,
  writesResults,
}: Bench): Promise<RowResult[]> {
  const date = minuteNow();
  const text: string[] = [];
  const say = (line: string): void => {
    console.log(line);
    text.push(line);
  };
  say(`# Bench ${name}, ${date}\n\n${machineText()}`);
  say(`Medians of ${pairs} alternated ${pairs === 1 ? "pair" : "pairs"}. ${about.join("\n")}\n`);
  const longer = rows.filter(({ pairsMin = 1 }) => pairsMin > pairs);
  for (const { name: row, pairsMin } of longer) say(`Of ${row}: ${pairsMin} pairs.\n`);
  say(tableHead("load", "figure"));
  const results: RowResult[] = [];
  for (const row of rows) {
    const { samples, failed } = await taken(row, Math.max(pairs, row.pairsMin ?? 1));
    if (failed.length > 0) process.exitCode = 1;
    results.push({
      row: row.name,
      ...(row.title !== undefined && { title: row.title }),
      ...samples,
    });
    for (const line of [...lines(row, samples), ...failed]) say(line);
  }
  if (writesResults) writeResults(`${date}-${name}`, text.join("\n"), { date, results });
  return results;
}

/** Returns the requested rows. For an unknown name, throws with the list of names. */
export function chosen<T extends { readonly name: string }>(
  rows: readonly T[],
  only: string | undefined,
): readonly T[] {
  const names = only?.split(",");
  const unknown = names?.filter((name) => !rows.some((row) => row.name === name)) ?? [];
  if (unknown.length > 0) {
    const all = rows.map(({ name }) => name).join(", ");
    throw new Error(`no row ${unknown.join(", ")}; there are ${all}`);
  }
  return rows.filter(({ name }) => names?.includes(name) ?? true);
}
