import assert from "node:assert/strict";
import { test } from "node:test";
import { addBackupMetrics, BackupStatus } from "../../backup/index.ts";
import { MetricsRegistry } from "../../server/metrics/index.ts";
import { Metrics } from "../metrics/index.ts";
import { backupFindings } from "./backup-findings.ts";

const nowMs = Date.UTC(2026, 0, 1);

function metricsOf(status: Partial<BackupStatus> = {}): string {
  const registry = new MetricsRegistry();
  addBackupMetrics(
    registry,
    Object.assign(new BackupStatus(), { safeUntilMs: nowMs, snapshotDueMs: nowMs }, status),
  );
  return registry.text("prometheus");
}

/** The first member leads. */
const found = (...texts: string[]): string =>
  backupFindings(
    texts.map((text, at) => ({
      name: `m${at}`,
      isLeader: at === 0,
      metrics: new Metrics(text),
      clockMs: nowMs,
      askedMs: 0,
      answeredMs: 0,
    })),
  )
    .map(({ severity, member, what }) => `${severity} ${member} ${what}`)
    .join("\n");

test("the doctor judges the leader's backup, and names members without the flags", () => {
  assert.equal(found("", ""), "");
  assert.equal(found(metricsOf(), metricsOf({ safeUntilMs: 0 })), "");
  assert.equal(
    found(metricsOf({ safeUntilMs: nowMs - 120_000 })),
    "warning m0 has not backed up the last 2m0s",
  );
  assert.match(found(metricsOf({ safeUntilMs: nowMs - 1_000_000 })), /^critical/);
  assert.match(
    found(metricsOf({ snapshotDueMs: nowMs - 7_200_000, gaps: 1 })),
    /2h0m0s late.*\nnote .* gap/,
  );
  assert.match(found("", metricsOf(), ""), /^critical m0 has no backup flags.*\nwarning m2/);
});

test("a backup with a long interval is late only after that interval", () => {
  const intervalMs = 120_000;
  assert.equal(found(metricsOf({ intervalMs, safeUntilMs: nowMs - 150_000 })), "");
  assert.match(found(metricsOf({ intervalMs, safeUntilMs: nowMs - 200_000 })), /^warning/);
});
