// npm run mutate -- [WORD…] [--count N] [--seed N] [--survivors]: plants a sample of Stryker's mutants, one at
// a time, and lists those that the quick tests of their area do not notice. Words choose areas.
import { existsSync, globSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { parseArgs } from "node:util";
import { seededRandom } from "../../src/base/index.ts";
import { judge, type Outcome, testsReaching } from "./judge.ts";
import { type Mutant, mutantsOf, relocated } from "./mutants.ts";

/** Each area's sources, and the folders whose tests are responsible for it, besides `simulated`. */
const areas: Readonly<Record<string, string>> = {
  "src/core/mvcc": "src/core/{mvcc,apply}",
  "src/{core/lease,server/member/leases}": "src/{core/lease,server/member/leases,server/rpc/lease}",
  "src/server/extensions/load": "src/server/{extensions/load,rpc/kv}",
  "src/server/member/turn": "src/server/{member,rpc/kv}",
  "src/server/rpc/kv": "src/server/rpc",
};
const simulated = ["test/sim/lost-proposals.test.ts", "test/sim/removal.test.ts"];
const resultsPath = ".cache/mutants.json";

interface Trial {
  mutant: Mutant;
  outcome?: Outcome;
}

interface Sample {
  readonly seed: number;
  readonly count: number;
  readonly trials: readonly Trial[];
}

// Not the one of tools/test: that module handles signals, and this process never returns to its event loop.
const filesMatching = (pattern: string): string[] => globSync(pattern).toSorted();

function refuse(reason: string): never {
  console.error(reason);
  process.exit(2);
}

const { values, positionals: words } = parseArgs({
  allowPositionals: true,
  options: {
    count: { type: "string", default: "40" },
    seed: { type: "string", default: "1" },
    survivors: { type: "boolean", default: false },
  },
});
const [seed, count] = [Number(values.seed), Number(values.count)];
if (!Number.isInteger(seed)) refuse("--seed takes a whole number");
if (!Number.isInteger(count) || count < 1) refuse("--count takes a whole number above 0");
const names = Object.keys(areas);
const unknown = words.find((word) => !names.some((area) => area.includes(word)));
if (unknown !== undefined) refuse(`no area has "${unknown}" in its name: ${names.join(" ")}`);
const chosen = names.filter((area) => words.length === 0 || words.some((w) => area.includes(w)));

const saved = existsSync(resultsPath) ? readFileSync(resultsPath, "utf8") : "{}";
const samples = JSON.parse(saved) as Record<string, Sample>;

function save(): void {
  writeFileSync(`${resultsPath}.new`, JSON.stringify(samples, undefined, 1));
  renameSync(`${resultsPath}.new`, resultsPath);
}

async function draw(area: string): Promise<Sample> {
  const files = filesMatching(`${area}/**/*.ts`);
  const all = await mutantsOf(files.filter((file) => !/\.(test|fixture|fuzz)\.ts$/.test(file)));
  const random = seededRandom(seed);
  const trials = Array.from({ length: Math.min(count, all.length) }, () => ({
    mutant: all.splice(random.below(all.length), 1)[0]!,
  }));
  return { seed, count, trials };
}

const isOpen = ({ outcome }: Trial): boolean => outcome === undefined;

function judgeOpenTrials(area: string): void {
  const { trials } = samples[area]!;
  for (const trial of trials.filter(isOpen)) {
    const { file } = trial.mutant;
    const moved = relocated(trial.mutant, existsSync(file) ? readFileSync(file, "utf8") : "");
    if (moved === undefined) trial.outcome = { verdict: "source changed" };
    else trial.mutant = moved;
  }
  save();
  const open = trials.filter(isOpen);
  if (open.length === 0) return;
  console.log(`${area}: trying ${open.length} of ${trials.length} mutants`);
  const reaching = testsReaching(
    open.map(({ mutant }) => mutant),
    [...filesMatching(`${areas[area]}/**/*.test.ts`), ...simulated],
  );
  for (const [at, trial] of open.entries()) {
    trial.outcome = judge(trial.mutant, reaching[at]!);
    save();
  }
}

function print(area: string): void {
  const counts: Record<string, number> = { killed: 0, "timed out": 0, survived: 0 };
  for (const { mutant, outcome } of samples[area]!.trials) {
    const { verdict, detail } = outcome!;
    counts[verdict] = (counts[verdict] ?? 0) + 1;
    if (verdict === "killed") continue;
    const change = `${mutant.original} => ${mutant.replacement}`.replaceAll(/\s+/g, " ");
    const note = detail === undefined ? "" : ` (${detail})`;
    console.log(`${verdict}${note} ${mutant.file}:${mutant.line}: ${change}`);
  }
  console.log(area, counts);
}

const wasInterrupted = chosen.some((area) => samples[area]?.trials.some(isOpen));
if (wasInterrupted) console.log(`The last run goes on. To begin anew, delete ${resultsPath}`);
for (const area of chosen) {
  const sample = samples[area];
  if (values.survivors) {
    if (sample === undefined) refuse(`${area} has no saved run whose survivors could be tried`);
    if (wasInterrupted) continue;
    for (const trial of sample.trials)
      if (trial.outcome?.verdict === "survived") delete trial.outcome;
  } else if (!wasInterrupted || sample?.seed !== seed || sample.count !== count) {
    samples[area] = await draw(area);
  }
}
for (const area of chosen) {
  judgeOpenTrials(area);
  print(area);
}
