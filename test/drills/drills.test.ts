// The production setup and its runbook, with a real S3 server and Prometheus, and a stand-in for systemd.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { test } from "node:test";
import { sampleOr } from "../support/bulk.ts";
import { projectRoot } from "../support/project-root.ts";
import { runDrills, skip } from "./run.ts";

test("systemd finds the unit hardened", { skip }, () => {
  const unit = join(projectRoot, "deploy/etcd.service");
  const words = ["security", "--offline=true", "--threshold=20", unit];
  const { status, stdout, stderr } = spawnSync("systemd-analyze", words, { encoding: "utf8" });
  assert.equal(status, 0, stdout + stderr);
  assert.doesNotMatch(stderr, /ignoring/i);
});

test("the manual builds the setup, and the runbook brings it through each loss", { skip }, () =>
  runDrills("manual", "", { part: sampleOr("all", "store") }),
);
