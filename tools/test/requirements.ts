// Leaves out the tests that need a program which this machine lacks, and says how to get it.
import { spawnSync } from "node:child_process";
import { chromiumIsMissing, findChromium } from "../../test/chromium.ts";
import { dependentsOf, projectImports } from "./import-graph.ts";
import type { Stage } from "./stages.ts";

export const hasGo = spawnSync("go", ["version"]).status === 0;

/** A test needs the program if it imports one of `modules`, directly or not. */
const requirements = [
  {
    modules: ["test/peers/peers.ts", "test/peers/go-module.ts"],
    isMet: hasGo,
    advice: "Go is not on PATH. Install Go 1.26 or newer (https://go.dev/dl/).",
  },
  { modules: ["test/chromium.ts"], isMet: findChromium() !== undefined, advice: chromiumIsMissing },
];

/** Returns the stages that can run here, and prints the others. */
export function runnable(stages: readonly Stage[]): readonly Stage[] {
  let left = stages;
  for (const { modules, advice } of requirements.filter(({ isMet }) => !isMet)) {
    const dependents = dependentsOf(modules, projectImports());
    const skipped = left.filter(({ command }) => command.some((word) => dependents.has(word)));
    for (const { name } of skipped) console.log(`SKIP ${name}`);
    if (skipped.length > 0) console.log(`${skipped.length} skipped: ${advice}`);
    left = left.filter((stage) => !skipped.includes(stage));
  }
  return left;
}

export const buildPeers: Stage = {
  name: "Go's etcd and the other peers",
  command: [process.execPath, "tools/setup.mjs", "--peers"],
};
