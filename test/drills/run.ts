// Starts scenarios.ts in namespaces of its own. QUORATE_DRILLS=quorum,disks runs only the drills that have one
// of these words in their name.
import assert from "node:assert/strict";
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { peer } from "../go/peers.ts";
import { removeCgroups } from "./cgroups.ts";
import { buildDebianRoot } from "./debian-root.ts";
import type { Part } from "./parts.ts";

const alone = ["--net", "--pid", "--fork", "--kill-child", "--mount-proc"];
const needs = "ip link set lo up && hash prometheus systemd-analyze pgrep curl /usr/bin/python3";

export const skip =
  (spawnSync("unshare", [...alone, "bash", "-c", needs]).status !== 0 ||
    !existsSync("/usr/share/doc/libatomic1")) &&
  "the drills need root, and Debian's iproute2, prometheus, systemd, procps, curl, python3 and libatomic1";

export const skipSystemd =
  skip ||
  (spawnSync("bash", ["-c", "hash systemd-nspawn debootstrap"]).status !== 0 &&
    "the drills under systemd need Debian's systemd-container and debootstrap");

interface Options {
  readonly serviceManager?: "stand-in" | "systemd";
  readonly part?: Part;
}

/** `initFlags` are added to the manual's `quorate init`. */
export async function runDrills(
  set: "manual" | "slow",
  initFlags = "",
  { serviceManager = "stand-in", part = "all" }: Options = {},
): Promise<void> {
  peer("versitygw");
  if (serviceManager === "systemd") buildDebianRoot();
  const folder = mkdtempSync(join(tmpdir(), "quorate-drills-"));
  const words = process.env["QUORATE_DRILLS"]?.split(",") ?? [];
  const command = [
    process.execPath,
    join(import.meta.dirname, "scenarios.ts"),
    folder,
    set,
    initFlags,
    ...words,
  ];
  const env = { ...process.env, DRILLS_SERVICE_MANAGER: serviceManager, DRILLS_PART: part };
  const child = spawn("unshare", [...alone, ...command], { stdio: "inherit", env });
  const exit = await once(child, "exit").finally(() => rmSync(folder, { recursive: true }));
  if (serviceManager === "systemd") await removeCgroups(folder);
  assert.deepEqual(exit, [0, null]);
}
