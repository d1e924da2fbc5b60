// The charts of docs/performance.md. A bench draws them with --charts.
// As a program, this draws them from saved results.
//
//   npm run bench -- charts bench/results/FILE.json
import { readFileSync } from "node:fs";
import type { Kind } from "../test/e2e/server-process.ts";
import { type Chart, writeChart } from "./chart.ts";
import { median } from "./report.ts";
import type { RowResult } from "./results.ts";

/** A longer label would not fit the chart. */
const labelLengthMax = 72;

interface ChartSpec extends Omit<Chart, "rows"> {
  /** The figure's name in a sample. Rows without it are left out. */
  readonly figure: string;
  readonly unit?: number;
}

/** The charts, by file name. A name begins with the bench that has the figure. */
const specs: Readonly<Record<string, ChartSpec>> = {
  "cost-cpu": {
    figure: "CPU ms/s, warm",
    title: "Processor time of warm members with TLS, in ms a second",
    better: "less",
    isScaledByRow: true,
  },
  "kubernetes-nodes": {
    figure: "nodes",
    title: "Modelled Kubernetes nodes that are served",
    better: "more",
  },
  "kubernetes-writes": { figure: "writes/s", title: "Kubernetes writes a second", better: "more" },
  "kubernetes-latency": {
    figure: "p99 ms",
    title: "99th percentile of a write, in ms",
    better: "less",
  },
  "kubernetes-cpu": {
    figure: "CPU µs a write",
    title: "Processor time a write, in µs",
    better: "less",
  },
  "kubernetes-memory": { figure: "peak MiB", title: "Peak memory, in MiB", better: "less" },
  "load-requests": {
    figure: "requestsPerSecond",
    title: "Requests a second",
    better: "more",
    isScaledByRow: true,
  },
  "load-latency": {
    figure: "p99Milliseconds",
    title: "99th percentile of a request, in ms",
    better: "less",
    isScaledByRow: true,
  },
  "load-cpu": {
    figure: "cpuMicroseconds",
    title: "Processor time a request, in µs",
    better: "less",
    isScaledByRow: true,
  },
  "load-memory": {
    figure: "residentBytes",
    unit: 2 ** 20,
    title: "Memory of a member, in MiB",
    better: "less",
  },
};

/** Returns the charts that these results have figures for. Each bar is a median. */
export function chartsOf(results: readonly RowResult[]): [name: string, chart: Chart][] {
  return Object.entries(specs).flatMap(([name, { figure, unit = 1, ...chart }]) => {
    const of = (samples: readonly object[]): number =>
      median(
        samples
          .map((sample) => (sample as Record<string, unknown>)[figure])
          .filter((value) => typeof value === "number"),
      ) / unit;
    const rows = results
      .map(({ row, title, etcd, quorate }) => ({
        label:
          title === undefined || row.length + title.length > labelLengthMax
            ? row
            : `${row} – ${title}`,
        etcd: of(etcd),
        quorate: of(quorate),
      }))
      .filter(({ etcd, quorate }) => Number.isFinite(etcd) || Number.isFinite(quorate));
    return rows.length === 0 ? [] : [[name, { ...chart, rows }]];
  });
}

export function writeCharts(results: readonly RowResult[]): void {
  for (const [name, chart] of chartsOf(results)) writeChart(name, chart);
}

if (import.meta.main) {
  const [file] = process.argv.slice(2);
  if (file === undefined) throw new Error("name a JSON file of bench/results");
  const { results = [], subject } = JSON.parse(readFileSync(file, "utf8")) as {
    results?: RowResult[];
    subject?: Kind;
  };
  if (subject === "etcd") throw new Error(`${file} has etcd on both sides`);
  if (chartsOf(results).length === 0) throw new Error(`${file} has no figure that is charted`);
  writeCharts(results);
}
