// Formats the measured rows of one group, with the worst ratio first.
import { figureText, line } from "../everyday/table.ts";
import { median } from "../report.ts";
import { verdict } from "../side-by-side.ts";
import type { Measured, Sample } from "./row.ts";

const heads = ["row", "work", "peer", "CPU ms", "ratio", "elapsed ms", "goal"];

const medians = (row: Measured, figure: (sample: Sample) => number | undefined): number[] =>
  [row.peer, row.ours].map((samples) => median(samples.flatMap((one) => figure(one) ?? [])));

const pairText = (pair: readonly number[]): string =>
  pair
    .filter((figure) => !Number.isNaN(figure))
    .map(figureText)
    .join(" / ");

export function tableLines(rows: readonly Measured[]): string[] {
  const lines = rows.map((row) => {
    const [theirs = Number.NaN, ours = Number.NaN] = medians(row, ({ cost }) => cost);
    const ratio = ours / theirs;
    const cells = [
      `\`${row.name}\``,
      row.title,
      row.peerName,
      pairText([theirs, ours]),
      Number.isFinite(ratio) ? String(Number(ratio.toPrecision(2))) : "",
      pairText(medians(row, ({ elapsedMs }) => elapsedMs)),
      row.goal === undefined ? "" : verdict(row.goal, ours, ratio),
    ];
    return { ratio: Number.isNaN(ratio) ? 0 : ratio, text: line(cells) };
  });
  const sorted = lines.toSorted((a, b) => b.ratio - a.ratio).map(({ text }) => text);
  return [line(heads), line(heads.map(() => "---")), ...sorted];
}
