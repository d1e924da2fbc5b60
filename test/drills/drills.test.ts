// The production setup and its runbook, with a real S3 server and Prometheus, and a stand-in for systemd.
// QUORATE_DRILLS=quorum,disks runs only the losses that have one of these words in their name.
import assert from "node:assert/strict";
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { peer } from "../peers/peers.ts";
import { projectRoot } from "../project-root.ts";

const alone = ["--net", "--pid", "--fork", "--kill-child", "--mount-proc"];
const needs = "ip link set lo up && hash prometheus systemd-analyze pgrep curl /usr/bin/python3";
const skip =
  (spawnSync("unshare", [...alone, "bash", "-c", needs]).status !== 0 ||
    !existsSync("/usr/share/doc/libatomic1")) &&
  "the drills need root, and Debian's iproute2, prometheus, systemd, procps, curl, python3 and libatomic1";

test("systemd finds the unit hardened", { skip }, () => {
  const unit = join(projectRoot, "deploy/etcd.service");
  const words = ["security", "--offline=true", "--threshold=20", unit];
  const { status, stdout, stderr } = spawnSync("systemd-analyze", words, { encoding: "utf8" });
  assert.equal(status, 0, stdout + stderr);
  assert.doesNotMatch(stderr, /ignoring/i);
});

test(
  "the manual builds the setup, and the runbook brings it through each loss",
  { skip },
  async (t) => {
    peer("versitygw");
    const folder = mkdtempSync(join(tmpdir(), "quorate-drills-"));
    t.after(() => rmSync(folder, { recursive: true }));
    const words = process.env["QUORATE_DRILLS"]?.split(",") ?? [];
    const command = [process.execPath, join(import.meta.dirname, "scenarios.ts"), folder, ...words];
    const child = spawn("unshare", [...alone, ...command], { stdio: "inherit" });
    assert.deepEqual(await once(child, "exit"), [0, null]);
  },
);
