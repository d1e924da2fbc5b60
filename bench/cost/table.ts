// Formats pairs of runs as lines of a Markdown table.
import { figureText, line } from "../everyday/table.ts";
import { median } from "../report.ts";
import type { Figures } from "../side-by-side.ts";

export function head(sides: readonly string[]): string[] {
  const names = ["load", "figure", ...sides, "ratio", "range of the ratios"];
  return [line(names), line(names.map(() => "---"))];
}

/** A ratio is taken within each pair, because only its two sides have shared their noise. */
export function lines(title: string, pairs: readonly (readonly [Figures, Figures])[]): string[] {
  return Object.keys(pairs[0]![0]).map((figure, at) => {
    const values = pairs.map(([first, second]) => [first[figure]!, second[figure]!] as const);
    const medians = [0, 1].map((side) => figureText(median(values.map((pair) => pair[side]!))));
    const ratios = values.map(([first, second]) => second / first).filter(Number.isFinite);
    const [middle, least, most] = [median(ratios), Math.min(...ratios), Math.max(...ratios)];
    const ratioCells =
      ratios.length === 0
        ? ["", ""]
        : [middle.toFixed(3), `${least.toFixed(3)}–${most.toFixed(3)}`];
    return line([at === 0 ? title : "", figure, ...medians, ...ratioCells]);
  });
}
