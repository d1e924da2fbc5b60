// Members with --quorate-early-commit over delayed links and under faults: alone, with Go's etcd, and
// with the last release.
import assert from "node:assert/strict";
import { test } from "node:test";
import { type FaultOptions, withFaults } from "../e2e/faulty-cluster.ts";
import type { Kind } from "../e2e/server-process.ts";
import { lastRelease } from "../released/releases.ts";
import { releasedServer } from "./released-build.ts";

const release = "the last release";

const layouts: readonly (readonly (Kind | typeof release)[])[] = [
  ["quorate", "quorate", "quorate"],
  ["quorate", "quorate", "etcd"],
  ["quorate", "quorate", release],
  ["quorate", "etcd", release],
];

/** The leader may still be sending promises when the other program starts. */
const more: FaultOptions["more"] = {
  "has a follower that runs Go's etcd for a moment": async (scene, victim) => {
    const swapped = scene.other(victim);
    const { kind, program } = swapped;
    await swapped.end("SIGTERM");
    swapped.program = undefined;
    await swapped.handOver("etcd");
    await swapped.end("SIGTERM");
    swapped.program = program;
    await swapped.handOver(kind);
  },
};

for (const layout of layouts) {
  test(`${layout.join(", ")}: the history is linearizable with early commit`, async (t) => {
    const released = layout.includes(release) ? await releasedServer(lastRelease) : undefined;
    const kinds = layout.map((one) => (one === release ? "quorate" : one));
    const done = await withFaults(kinds, (line) => t.diagnostic(line), {
      // Go's etcd ignores the variable, whereas it would refuse the flag.
      process: { environment: { ETCD_QUORATE_EARLY_COMMIT: "true" } },
      programs: layout.map((one) => (one === release ? released : undefined)),
      roundTripMs: 30,
      prefersFirst: true,
      more,
    });
    t.diagnostic(done.stdout.trim().replaceAll("\n", "; "));
    assert.equal(done.code, 0, done.stdout);
  });
}
