// Draws figures of etcd and Quorate as a bar chart in SVG. Each bar has its name and value beside it,
// so colour carries no meaning alone. The chart has its own background, light or dark as the reader prefers.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { formatFigure } from "./side-by-side.ts";

export interface ChartRow {
  readonly label: string;
  /** A figure that was not measured is NaN. */
  readonly etcd: number;
  readonly quorate: number;
}

export interface Chart {
  /** What is measured, with its unit. */
  readonly title: string;
  readonly better: "more" | "less";
  readonly rows: readonly ChartRow[];
  /** Gives each row its own scale, for rows whose figures are of other magnitudes. */
  readonly isScaledByRow?: boolean;
}

const width = 680;
const margin = 20;
const barLeft = 84;
const barWidthMax = 440;
const rowHeight = 78;
const headHeight = 66;
const names = { etcd: "etcd", quorate: "Quorate" } as const;
const sides = ["etcd", "quorate"] as const;

const style = `svg{--page:#fff;--text:#181d29;--muted:#555f72;--line:#b4bccb;--etcd:#7d8799;--quorate:#3d47cf;
font:14px system-ui,"Segoe UI","Liberation Sans",sans-serif}
@media (prefers-color-scheme:dark){svg{--page:#171b24;--text:#e7eaf1;--muted:#a2acbf;--line:#4b566c;
--etcd:#76829a;--quorate:#9faaff}}
text{fill:var(--text)}.muted{fill:var(--muted)}.bold{font-weight:600}.title{font-size:16px;font-weight:600}
.page{fill:var(--page);stroke:var(--line)}.etcd{fill:var(--etcd)}.quorate{fill:var(--quorate)}`;

const escaped = (text: string): string =>
  text.replaceAll(/[&<>]/g, (sign) => `&#${sign.charCodeAt(0)};`);
const valueText = (value: number): string =>
  Number.isFinite(value) ? formatFigure(value) : "not measured";
const largest = (rows: readonly ChartRow[]): number =>
  Math.max(0, ...rows.flatMap((row) => sides.map((side) => row[side])).filter(Number.isFinite));

const text = (x: number, y: number, kind: string, content: string): string =>
  `<text x="${x}" y="${y}" class="${kind}">${escaped(content)}</text>`;

/** The whole chart in words, for readers who do not see it. */
export const chartText = ({ title, better, rows }: Chart): string =>
  [
    `${title}; ${better} is better.`,
    ...rows.map(
      (row) => `${row.label}: etcd ${valueText(row.etcd)}, Quorate ${valueText(row.quorate)}.`,
    ),
  ].join(" ");

function rowSvg(row: ChartRow, top: number, valueMax: number): string[] {
  const ratio = row.quorate / row.etcd;
  const bars = sides.flatMap((side, at) => {
    const y = top + 22 + 22 * at;
    const share = row[side] / valueMax;
    const length = Number.isFinite(share) ? Math.round(share * barWidthMax * 10) / 10 : 0;
    const times = side === "quorate" && Number.isFinite(ratio) ? ` (${formatFigure(ratio)}×)` : "";
    return [
      text(margin, y + 14, "muted", names[side]),
      `<rect class="${side}" x="${barLeft}" y="${y}" width="${length}" height="18" rx="2"/>`,
      text(Math.round(barLeft + length + 8), y + 14, "value", valueText(row[side]) + times),
    ];
  });
  return [text(margin, top + 14, "bold", row.label), ...bars];
}

export function chartSvg(chart: Chart): string {
  const { title, better, rows, isScaledByRow = false } = chart;
  const height = headHeight + rowHeight * rows.length + 6;
  const scale = isScaledByRow && rows.length > 1 ? " Each pair of bars has its own scale." : "";
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}" ` +
      `viewBox="0 0 ${width} ${height}" role="img">`,
    `<title>${escaped(title)}</title>`,
    `<desc>${escaped(chartText(chart))}</desc>`,
    `<style>${style}</style>`,
    `<rect class="page" x="0.5" y="0.5" width="${width - 1}" height="${height - 1}" rx="8"/>`,
    text(margin, 30, "title", title),
    text(margin, 50, "muted", `${better === "more" ? "More" : "Less"} is better.${scale}`),
    ...rows.flatMap((row, at) =>
      rowSvg(row, headHeight + rowHeight * at, largest(isScaledByRow ? [row] : rows)),
    ),
    "</svg>\n",
  ].join("\n");
}

/** Writes docs/images/NAME.svg and prints the Markdown that shows it. A chart without figures is left out. */
export function writeChart(name: string, chart: Chart): void {
  if (largest(chart.rows) === 0) return;
  writeFileSync(join(import.meta.dirname, `../docs/images/${name}.svg`), chartSvg(chart));
  console.log(`\n![${chartText(chart)}](images/${name}.svg)`);
}
