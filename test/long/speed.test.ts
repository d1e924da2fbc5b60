// Floors under the manual's figures. They compare processor time with Go's etcd in the same run,
// which a slow machine changes far less than a rate.
import assert from "node:assert/strict";
import { test } from "node:test";
import { requireH2load } from "../../bench/load/h2load.ts";
import { rowsNamed } from "../../bench/load/rows.ts";
import type { Sample } from "../../bench/load/sample.ts";
import { median } from "../../bench/report.ts";

/** How many times our processor time a request etcd takes at least: about half of what the manual gives. */
const floors = { put: 3.5, get: 5, "three-put": 2.5, "put-1x1": 1.3 };

const cpuOf = (samples: readonly Sample[]): number =>
  median(samples.map(({ cpuMicroseconds }) => cpuMicroseconds));

for (const [name, floor] of Object.entries(floors)) {
  test(`in the row ${name}, etcd takes at least ${floor} times our processor time`, async () => {
    requireH2load();
    const { etcd, quorate } = await rowsNamed([name])[0]!.compare({
      pairs: 3,
      scale: 1,
      subject: "quorate",
    });
    const ratio = cpuOf(etcd) / cpuOf(quorate);
    assert.ok(ratio >= floor, `it takes ${ratio.toFixed(2)} times`);
  });
}
