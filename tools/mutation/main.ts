// npm run mutate -- [--count N] [--seed N] [--survivors]: plants a sample of Stryker's mutants, one at a time,
// and lists those that the quick tests of their area do not notice. Stryker's own runner would start a
// process for each test file and mutant.
import { spawnSync } from "node:child_process";
import { globSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { parseArgs } from "node:util";
import { seededRandom } from "../../src/base/index.ts";
import { type Mutant, mutantsOf } from "./mutants.ts";

/** Each area's sources, and the folders whose tests are responsible for it. `simulated` runs after those. */
const areas: Readonly<Record<string, string>> = {
  "src/server/member/turn": "src/server/{member,rpc/kv}",
  "src/server/rpc/kv": "src/server/rpc",
  "src/server/load": "src/server/{load,rpc/kv}",
  "src/{core/lease,server/member/leases}": "src/{core/lease,server/member/leases,server/rpc/lease}",
  "src/core/mvcc": "src/core/{mvcc,apply}",
};
const simulated = ["test/sim/lost-proposals.test.ts", "test/sim/removal.test.ts"];
const survivorsPath = ".cache/survivors.json";

type Verdict = "killed" | "timed out" | "survived";

/** Runs the mutated file's own test first, then its neighbours, then the rest. */
function run(tests: readonly string[], mutant?: Mutant, timeout?: number): Verdict {
  const file = mutant?.file ?? "";
  const distance = (test: string): number =>
    Number(!test.startsWith(file.replace(/ts$/, ""))) + Number(dirname(test) !== dirname(file));
  const ordered = tests.toSorted((a, b) => distance(a) - distance(b));
  const script = join(import.meta.dirname, "run-tests.ts");
  const { status, error } = spawnSync(
    process.execPath,
    [
      "--max-old-space-size=1500",
      "--single-threaded-gc",
      script,
      JSON.stringify({ mutant }),
      ...ordered,
    ],
    { stdio: "ignore", timeout, killSignal: "SIGKILL" },
  );
  if (error !== undefined) return "timed out";
  return status === 0 ? "survived" : "killed";
}

const { values } = parseArgs({
  options: {
    count: { type: "string", default: "40" },
    seed: { type: "string", default: "1" },
    survivors: { type: "boolean", default: false },
  },
});
const random = seededRandom(Number(values.seed));
const survivors = JSON.parse(
  values.survivors ? readFileSync(survivorsPath, "utf8") : "{}",
) as Record<string, Mutant[]>;

async function sampleOf(area: string): Promise<Mutant[]> {
  const files = globSync(`${area}/**/*.ts`).filter(
    (file) => !/\.(test|fixture|fuzz)\.ts$/.test(file),
  );
  const all = await mutantsOf(files.toSorted());
  const length = Math.min(Number(values.count), all.length);
  return Array.from({ length }, () => all.splice(random.below(all.length), 1)[0]!);
}

for (const [area, folders] of Object.entries(areas)) {
  const tests = [...globSync(`${folders}/**/*.test.ts`).toSorted(), ...simulated];
  const startMs = performance.now();
  if (run(tests) !== "survived") throw new Error(`the tests of ${area} fail without a mutant`);
  const timeoutMs = Math.ceil(3 * (performance.now() - startMs)) + 5000;
  const counts: Record<Verdict, number> = { killed: 0, "timed out": 0, survived: 0 };
  survivors[area] = (survivors[area] ?? (await sampleOf(area))).filter((mutant) => {
    if (!readFileSync(mutant.file, "utf8").startsWith(mutant.original, mutant.offset)) {
      throw new Error(`${mutant.file} has changed since its mutant was made`);
    }
    const verdict = run(tests, mutant, timeoutMs);
    counts[verdict]++;
    const change = `${mutant.original} => ${mutant.replacement}`.replaceAll(/\s+/g, " ");
    if (verdict !== "killed") console.log(`${verdict} ${mutant.file}:${mutant.line}: ${change}`);
    return verdict === "survived";
  });
  console.log(area, counts);
  writeFileSync(survivorsPath, JSON.stringify(survivors));
}
