// The load table: one line a row, with medians, ratios and goals.
import { median } from "../report.ts";
import { formatFigure, verdict } from "../side-by-side.ts";
import type { Row } from "./rows.ts";
import type { Sample, Samples } from "./sample.ts";

type Figure = keyof Sample;

const columns = new Map<Figure, string>([
  ["requestsPerSecond", "requests/s"],
  ["p50Milliseconds", "p50 ms"],
  ["p99Milliseconds", "p99 ms"],
  ["p999Milliseconds", "p99.9 ms"],
  ["cpuMicroseconds", "CPU µs"],
  ["residentBytes", "MiB"],
]);
const heads = ["row", "load", "rate ratio", ...columns.values(), "cores", "goals"];

export const tableHead = `| ${heads.join(" | ")} |\n|${" --- |".repeat(heads.length)}`;

export const legend = `- Each cell holds medians: etcd / Quorate.
- CPU is processor time a request, of all members. MiB is the resident memory of the largest member.
- Cores is how many cores etcd needs to match one core of Quorate, if it scales perfectly.
- h2load repeats one key and runs equally long on both, so the faster server holds more revisions.
- Rates and latencies come from the same runs. Logging each latency slows h2load down.`;

const cell = (value: number, unit = ""): string =>
  Number.isFinite(value) ? formatFigure(value) + unit : "–";

export function tableLine(row: Pick<Row, "name" | "title" | "goals">, samples: Samples): string {
  const of = (side: keyof Samples, figure: Figure): number =>
    median(samples[side].map((one) => one[figure])) / (figure === "residentBytes" ? 2 ** 20 : 1);
  const ratio = (figure: Figure): number => of("quorate", figure) / of("etcd", figure);
  const goals = row.goals.map(
    ({ figure, ...bound }) =>
      `${columns.get(figure)} ${verdict(bound, of("quorate", figure), ratio(figure))}`,
  );
  const cells = [
    row.name,
    row.title,
    cell(ratio("requestsPerSecond"), "×"),
    ...[...columns.keys()].map(
      (figure) => `${cell(of("etcd", figure))} / ${cell(of("quorate", figure))}`,
    ),
    cell(1 / ratio("cpuMicroseconds")),
    goals.join("; "),
  ];
  return `| ${cells.join(" | ")} |`;
}
