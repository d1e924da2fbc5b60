// Runs each mutant in its own process and reports how many seeds it took to catch it.
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import type { Mutant } from "./mutant.ts";
import { mutants } from "./mutants.ts";

export interface HuntResult {
  /** The number of seeds run until it was caught, or undefined if it survived. */
  readonly seeds: number | undefined;
  /** The invariant that it violated. */
  readonly invariant: string;
  /** The steps to which the centre's model has shrunk it. */
  readonly steps?: readonly string[];
}

const centreMain = join(import.meta.dirname, "../../test/centre/model/main.ts");
const main = join(import.meta.dirname, "../main.ts");
const plans = join(import.meta.dirname, "../../test/sim/plans");
const timeoutMs = 1_800_000;

/** A seed that fails with no bug planted, and so says nothing about the mutant. */
export class UnmutatedFailure extends Error {
  constructor({ seed, line }: Failure, args: readonly string[]) {
    super(
      `the unmutated code is at fault, not the planted bug: seed ${seed} fails without it.\n` +
        `Repeat it with \`npm run sim -- ${args.join(" ")}\`. It breaks: ${line}`,
    );
  }
}

/** The simulator's flags for each suite, and the number of seeds within which it must catch its bugs. */
const suites: Readonly<Record<Mutant["net"], { flags: readonly string[]; seedsMax: number }>> = {
  seeds: { flags: [], seedsMax: 300 },
  "byte streams": { flags: ["--transport", "rafthttp"], seedsMax: 300 },
  damage: { flags: ["--damage"], seedsMax: 300 },
  "early commit": { flags: ["--early-commit"], seedsMax: 100 },
  "catch up": { flags: ["--catch-up"], seedsMax: 100 },
  "a test": { flags: [], seedsMax: 1 },
  "crash suite": { flags: ["--crash-suite"], seedsMax: 1 },
  "backup sequences": { flags: ["--backup"], seedsMax: 300 },
  foundings: { flags: ["--founding"], seedsMax: 300 },
  authors: { flags: ["--authors"], seedsMax: 300 },
  neighbours: { flags: ["--neighbours"], seedsMax: 300 },
  "impatient clients": { flags: ["--impatient"], seedsMax: 300 },
  "full disks": { flags: ["--full-disks"], seedsMax: 100 },
  operator: { flags: ["--operator"], seedsMax: 3000 },
  centre: { flags: [], seedsMax: 100 },
  autopilot: { flags: ["--autopilot"], seedsMax: 100 },
};

interface Failure {
  readonly invariant: string;
  readonly line: string;
  /** The crash suite has no seeds, and counts as seed 1. */
  readonly seed: number;
}

/** Runs the simulator, and returns the violation that it found. Throws if it fails in any other way. */
function simulate(args: readonly string[]): Failure | undefined {
  const { status, stdout, stderr, error } = spawnSync(
    process.execPath,
    [main, "--brief", ...args],
    {
      encoding: "utf8",
      maxBuffer: 1 << 28,
      timeout: timeoutMs,
    },
  );
  if (status === 0) return undefined;
  const violation = /^VIOLATION (([^:]+):.*)/m.exec(stdout);
  const seed = args.includes("--crash-suite")
    ? "1"
    : /^(?:operator )?seed (\d+)/m.exec(stdout)?.[1];
  if (violation === null || seed === undefined) {
    const cause = error?.message ?? (stderr || stdout).slice(0, 2000);
    throw new Error(`npm run sim -- ${args.join(" ")} gave no verdict: ${cause}`);
  }
  return { invariant: violation[2]!, line: violation[1]!, seed: Number(seed) };
}

/** Runs a test file, with a bug planted if one is named. Returns the first test that fails. */
function failingTest(file: string, name: string | undefined): string | undefined {
  // Under a test runner, this variable would make the child report in the runner's own format.
  const { NODE_TEST_CONTEXT: _, ...env } = process.env;
  // The servers that the test starts inherit these, and so have the bug too.
  env["QUORATE_UNBUNDLED"] = "1";
  if (name !== undefined)
    env["NODE_OPTIONS"] = `--import=${import.meta.resolve("./plant.ts")}?${name}`;
  const { status, stdout, stderr } = spawnSync(
    process.execPath,
    ["--test-reporter=tap", join(import.meta.dirname, "../..", file)],
    { encoding: "utf8", env, maxBuffer: 1 << 28, timeout: timeoutMs },
  );
  if (status === 0) return undefined;
  const failed = /^ *not ok \d+ - (.*)/m.exec(stdout)?.[1];
  if (failed === undefined) throw new Error(`${file} gave no verdict: ${stderr.slice(0, 2000)}`);
  return failed;
}

/** Runs the mutant's test file, which must pass without the bug. */
function huntByTest(file: string, name: string): HuntResult {
  const own = passed.has(file) ? undefined : failingTest(file, undefined);
  if (own !== undefined) throw new Error(`"${own}" in ${file} fails without a planted bug`);
  passed.add(file);
  const failed = failingTest(file, name);
  return { seeds: failed === undefined ? undefined : 1, invariant: failed ?? "" };
}

/** Runs the centre's model, with the mutant's invariant as its only property. */
function searchCentre(mutant: Mutant, first: number, count: number, plant: string[]): HuntResult {
  const args = [...plant, centreMain, String(first), String(count), mutant.invariant!];
  const { status, stdout, stderr } = spawnSync(process.execPath, args, {
    encoding: "utf8",
    timeout: timeoutMs,
  });
  if (status === 0) return { seeds: undefined, invariant: "" };
  const [, invariant, seed] = /^(\w+), .*QUORATE_SEED=(\d+)/.exec(stdout) ?? [];
  if (invariant === undefined)
    throw new Error(`the model gave no verdict: ${stderr.slice(0, 2000)}`);
  return { seeds: Number(seed), invariant, steps: stdout.match(/^ {2}\{"(?:do|event)".*/gm) ?? [] };
}

function huntInCentre(mutant: Mutant, seedsMax: number): HuntResult {
  const plant = `--import=${import.meta.resolve("./plant.ts")}?${mutant.name}`;
  const found = searchCentre(mutant, 1, seedsMax, [plant]);
  if (found.seeds !== undefined && searchCentre(mutant, found.seeds, 1, []).seeds !== undefined)
    throw new Error(`seed ${found.seeds} of the centre's model fails without a planted bug`);
  return found;
}

/** The arguments with which the unmutated code has passed. Many bugs are caught by the same seed. */
const passed = new Set<string>();

/**
 * Runs seeds from 1 with this bug planted until one fails, and checks that the seed passes without it.
 * A bug that only one seed in thousands finds has a recorded plan, which is run instead.
 */
export function hunt(mutant: Mutant, seedsMax = suites[mutant.net].seedsMax): HuntResult {
  if (mutant.testFile !== undefined) return huntByTest(mutant.testFile, mutant.name);
  if (mutant.net === "centre") return huntInCentre(mutant, seedsMax);
  const plan = join(plans, `${mutant.name}.json`);
  const hasPlan = existsSync(plan);
  const members = mutant.members === undefined ? [] : ["--members", String(mutant.members)];
  const flags = [...suites[mutant.net].flags, ...members];
  const cases = hasPlan ? ["--plan", plan] : ["--seeds", String(seedsMax), ...flags];
  const failure = simulate(["--mutant", mutant.name, ...cases]);
  if (failure === undefined) return { seeds: undefined, invariant: "" };
  const control = hasPlan ? cases : ["--from", String(failure.seed), "--seeds", "1", ...flags];
  const own = passed.has(control.join(" ")) ? undefined : simulate(control);
  if (own !== undefined) throw new UnmutatedFailure(own, control);
  passed.add(control.join(" "));
  return { seeds: hasPlan ? 1 : failure.seed, invariant: failure.invariant };
}

/** Hunts the bugs whose names contain `filter`, and prints a row for each. Returns whether one survived. */
export function huntAll(
  filter: string,
  seedsMax: number | undefined,
  print: (line: string) => void,
): boolean {
  let alive = 0;
  print("| mutant | what is wrong | net | seeds to kill | promise broken |");
  print("| --- | --- | --- | ---: | --- |");
  for (const mutant of mutants.filter(({ name }) => name.includes(filter))) {
    const { seeds, invariant } = hunt(mutant, seedsMax);
    if (seeds === undefined) alive++;
    const count = seeds ?? `alive after ${seedsMax ?? suites[mutant.net].seedsMax}`;
    const cells = [`\`${mutant.name}\``, mutant.about, mutant.net, count, invariant];
    print(`| ${cells.join(" | ")} |`);
  }
  return alive > 0;
}
