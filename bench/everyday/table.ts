// Formats the runs of one load as lines of a Markdown table.
import { median } from "../report.ts";
import { type Figures, formatFigure } from "../side-by-side.ts";

/** The runs of each server, by its name. Go's etcd comes first, and Quorate second. */
export type Runs = ReadonlyMap<string, readonly Figures[]>;

export const line = (cells: readonly string[]): string => `| ${cells.join(" | ")} |`;
export const figureText = (value: number): string => (value === 0 ? "0" : formatFigure(value));

/** The median, with the least and the largest value if they differ. */
function withSpread(values: readonly number[]): string {
  if (values.length === 0) return "not measured";
  const [least, most] = [Math.min(...values), Math.max(...values)].map(figureText);
  return figureText(median(values)) + (least === most ? "" : ` (${least}–${most})`);
}

export function head(servers: readonly string[]): string[] {
  const names = ["load", "figure", ...servers, "Quorate ÷ etcd"];
  return [line(names), line(names.map(() => "---"))];
}

export function lines(title: string, runs: Runs): string[] {
  const figures = new Set([...runs.values()].flat().flatMap(Object.keys));
  return [...figures].map((figure, at) => {
    const values = [...runs.values()].map((all) => all.flatMap((run) => run[figure] ?? []));
    const ratio = median(values[1] ?? []) / median(values[0] ?? []);
    const ratioText = Number.isFinite(ratio) ? ratio.toFixed(2) : "";
    return line([at === 0 ? title : "", figure, ...values.map(withSpread), ratioText]);
  });
}
