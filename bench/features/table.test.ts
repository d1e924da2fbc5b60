import assert from "node:assert/strict";
import { test } from "node:test";
import { type Group, measureRow, type Row, type Sample, type Side } from "./row.ts";
import { tableLines } from "./table.ts";

const group: Group<undefined> = {
  name: "group",
  title: "",
  peer: "Go",
  sizes: { small: 1, large: 1000 },
  warmUps: { small: 1, large: 1 },
  start: () => Promise.resolve(undefined),
  rows: [],
};

function measure(name: string, samples: Record<Side, Sample[]>, goals?: Row<undefined>["goals"]) {
  const sample = (_: undefined, side: Side) => Promise.resolve(samples[side].shift()!);
  const row = { name, title: "N keys", sample, ...(goals && { goals }) };
  return measureRow(group, row, { stage: undefined, size: "large", runs: 3 });
}

const costs = (...all: number[]): Sample[] => all.map((cost) => ({ cost }));

test("rows have medians without the warm-up, and the worst ratio comes first", async () => {
  const rows = [
    await measure("fast", { peer: costs(1, 10, 30, 20), ours: costs(900, 5, 900, 4) }),
    await measure(
      "slow",
      { peer: costs(1, 1, 1, 1), ours: costs(3, 3, 3, 3) },
      { large: { atMost: 2 } },
    ),
  ];
  assert.deepEqual(tableLines(rows).slice(2), [
    "| `slow` | 1,000 keys | Go | 1.00 / 3.00 | 3 |  | ≤ 2× NOT met |",
    "| `fast` | 1,000 keys | Go | 20.0 / 5.00 | 0.25 |  |  |",
  ]);
});

test("a row fails if its sides have different results", async () => {
  const samples = { peer: [{ cost: 1, result: "a" }], ours: [{ cost: 1, result: "b" }] };
  await assert.rejects(measure("row", samples), /different results/);
});
