// npm run sim -- ARGS: runs seeds, replays plans, shortens them, hunts planted bugs.
// docs/internals/simulation.md tells how.
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { parseArgs } from "node:util";

const { values } = parseArgs({
  options: {
    seeds: { type: "string" },
    from: { type: "string", default: "1" },
    seed: { type: "string" },
    plan: { type: "string" },
    members: { type: "string" },
    seconds: { type: "string" },
    transport: { type: "string" },
    damage: { type: "boolean" },
    distance: { type: "boolean" },
    "early-commit": { type: "boolean" },
    "catch-up": { type: "boolean" },
    backup: { type: "boolean", default: false },
    founding: { type: "boolean", default: false },
    authors: { type: "boolean", default: false },
    autopilot: { type: "boolean", default: false },
    operator: { type: "boolean", default: false },
    neighbours: { type: "boolean", default: false },
    impatient: { type: "boolean", default: false },
    "full-disks": { type: "boolean", default: false },
    mutant: { type: "string" },
    hunt: { type: "string" },
    "crash-suite": { type: "boolean", default: false },
    scale: { type: "string", default: "1" },
    trace: { type: "boolean", default: false },
    shrink: { type: "boolean", default: false },
    brief: { type: "boolean", default: false },
    json: { type: "boolean", default: false },
    registers: { type: "boolean" },
    histories: { type: "string" },
    out: { type: "string", default: ".cache/sim-plan.json" },
  },
});

const print = (line: string): void => console.log(line);
const number = (text: string | undefined): number | undefined =>
  text === undefined ? undefined : Number(text);

if (values.mutant !== undefined) {
  // The mutant must be planted before any server module is loaded.
  const { plantMutant } = await import("./mutants/mutant-hook.ts");
  plantMutant(values.mutant);
}
const failed = await run();
process.exitCode = failed ? 1 : 0;

async function run(): Promise<boolean> {
  if (values.hunt !== undefined) {
    const { huntAll } = await import("./mutants/hunt.ts");
    return huntAll(values.hunt === "all" ? "" : values.hunt, number(values.seeds), print);
  }
  if (values["crash-suite"]) {
    const { runCrashSuite } = await import("./disk/crash-suite.ts");
    try {
      print(`${runCrashSuite(Number(values.scale))} states hold`);
      return false;
    } catch (error) {
      print(`VIOLATION crash suite: ${String(error)}`);
      return true;
    }
  }
  if (values.backup) {
    const { runSequences } = await import("./backup/sequences.ts");
    return await runSequences(
      { from: Number(values.from), seeds: number(values.seeds) ?? 20 },
      print,
    );
  }
  if (values.founding) {
    const { runFoundings } = await import("./founding/founded-anew.ts");
    return await runFoundings(
      { from: Number(values.from), seeds: number(values.seeds) ?? 20 },
      print,
    );
  }
  if (values.authors) {
    const { runAuthorsSeeds } = await import("./authors/scenario.ts");
    const from = number(values.seed) ?? Number(values.from);
    const seeds = values.seed === undefined ? (number(values.seeds) ?? 20) : 1;
    return runAuthorsSeeds({ from, seeds, members: number(values.members) }, print);
  }
  if (values.neighbours) {
    const { runNeighbourSeeds } = await import("./neighbours/scenario.ts");
    return runNeighbourSeeds(
      { from: Number(values.from), seeds: number(values.seeds) ?? 16 },
      print,
    );
  }
  if (values.impatient) {
    const { runImpatientSeeds } = await import("./impatient/scenario.ts");
    const from = number(values.seed) ?? Number(values.from);
    const seeds = values.seed === undefined ? (number(values.seeds) ?? 20) : 1;
    return runImpatientSeeds({ from, seeds }, print);
  }
  if (values["full-disks"]) {
    const { runFullDiskSeeds } = await import("./full-disks/scenario.ts");
    const from = number(values.seed) ?? Number(values.from);
    const seeds = values.seed === undefined ? (number(values.seeds) ?? 20) : 1;
    return runFullDiskSeeds({ from, seeds }, print);
  }
  if (values.autopilot) {
    const { runAutopilotSeeds } = await import("./autopilot/scenario.ts");
    const from = number(values.seed) ?? Number(values.from);
    const seeds = values.seed === undefined ? (number(values.seeds) ?? 20) : 1;
    return runAutopilotSeeds({ from, seeds, trace: values.trace }, print);
  }
  if (values.operator) {
    const { runOperatorSeeds } = await import("./operator/scenario.ts");
    const from = number(values.seed) ?? Number(values.from);
    const seeds = values.seed === undefined ? (number(values.seeds) ?? 2000) : 1;
    return await runOperatorSeeds({ from, seeds, trace: values.trace }, print);
  }
  return runClusters();
}

async function runClusters(): Promise<boolean> {
  const { runSeeds, replay } = await import("./command.ts");
  const common = {
    trace: values.trace,
    shrink: values.shrink,
    json: values.json,
    brief: values.brief,
    registers: values.registers,
    history:
      values.histories === undefined
        ? undefined
        : (seed: number, text: string) => {
            writeFileSync(join(values.histories!, `history-${seed}.json`), text);
          },
    save: (text: string) => {
      mkdirSync(dirname(values.out), { recursive: true });
      writeFileSync(values.out, text);
      return values.out;
    },
    print,
  };
  if (values.plan !== undefined)
    return replay({ ...common, text: readFileSync(values.plan, "utf8") });
  return runSeeds({
    ...common,
    from: number(values.seed) ?? Number(values.from),
    count: values.seed === undefined ? (number(values.seeds) ?? 20) : 1,
    members: number(values.members),
    seconds: number(values.seconds),
    damage: values.damage,
    distance: values.distance,
    earlyCommit: values["early-commit"],
    catchUp: values["catch-up"],
    transport: values.transport === "rafthttp" ? "rafthttp" : undefined,
  });
}
