import assert from "node:assert/strict";
import { test } from "node:test";
import { parseXml } from "@rgrove/parse-xml";
import { type Chart, chartSvg, chartText } from "./chart.ts";
import { chartsOf } from "./charts.ts";

const chart: Chart = {
  title: "Puts <a second> & more",
  better: "more",
  rows: [
    { label: "one", etcd: 1000, quorate: 4000 },
    { label: "three", etcd: 500, quorate: 2000 },
  ],
};

const barWidths = (drawn: Chart): number[] =>
  [...chartSvg(drawn).matchAll(/class="(?:etcd|quorate)".* width="([^"]+)"/g)].map(([, at]) =>
    Number(at),
  );

test("bars begin at zero and are proportional, in the chart or in each row", () => {
  assert.deepEqual(barWidths(chart), [110, 440, 55, 220]);
  assert.deepEqual(barWidths({ ...chart, isScaledByRow: true }), [110, 440, 110, 440]);
});

test("a chart is XML, and has all its figures in words", () => {
  const words =
    "Puts <a second> & more; more is better. one: etcd 1,000, Quorate 4,000. three: etcd 500, Quorate 2,000.";
  assert.equal(chartText(chart), words);
  assert.ok(parseXml(chartSvg(chart)).text.includes(words));
});

test("a figure that is missing or infinite has no bar, and says so", () => {
  const gaps: Chart = {
    ...chart,
    rows: [
      { label: "one", etcd: Number.NaN, quorate: 2 },
      { label: "two", etcd: 1, quorate: Infinity },
    ],
  };
  assert.deepEqual(barWidths(gaps), [0, 440, 220, 0]);
  assert.doesNotMatch(chartSvg(gaps), /NaN|Infinity|×/);
  assert.match(chartText(gaps), /one: etcd not measured/);
});

test("each figure of a bench gets a chart of the medians, with the rows that have it", () => {
  const memory = (...mebibytes: number[]) =>
    mebibytes.map((size) => ({ residentBytes: size * 2 ** 20 }));
  const charts = chartsOf([
    { row: "nodes", title: "one member", etcd: [{ nodes: 5 }], quorate: [] },
    { row: "put", etcd: memory(1, 9, 2), quorate: memory(4) },
  ]);
  assert.deepEqual(
    charts.map(([name, { rows }]) => [name, rows]),
    [
      ["kubernetes-nodes", [{ label: "nodes – one member", etcd: 5, quorate: Number.NaN }]],
      ["load-memory", [{ label: "put", etcd: 2, quorate: 4 }]],
    ],
  );
});
