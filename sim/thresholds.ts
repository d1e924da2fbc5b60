// Scales a plan's thresholds down, so that a database of a few pages runs the code for large ones.
import { seededRandom } from "../src/base/index.ts";
import { type ThresholdName, thresholdNames } from "../src/io/host/index.ts";
import { type Fault, type Plan, seedFor, type ThresholdsPlan } from "./plan.ts";
import { planFrom, type SwarmOptions } from "./swarm.ts";

const KiB = 1024;

/** The plan that `npm run sim` runs for a seed. */
export function scaledPlanFrom(options: SwarmOptions): Plan {
  const plan = planFrom(options);
  const random = seededRandom(seedFor(plan.seed, "thresholds"));
  const pick = <Item>(...items: Item[]): Item => items[random.below(items.length)]!;
  const batchBytesMax = pick(256, 2 * KiB, 64 * KiB, 64 * KiB);
  const thresholds: ThresholdsPlan = {
    sizes: {
      diskReservedBytes: pick(4, 64) * KiB,
      fileGrowBytes: pick(4, 32, 1024) * KiB,
      batchBytesMax,
      backlogBytesMax: 2 * batchBytesMax,
      commitStepPages: pick(4, 64, 64),
      compactionCopiedBytesMin: pick(1, 1, 16) * KiB,
      compactionCopiedBytesMax: 8 * batchBytesMax,
      compactionSortedRecordsMax: batchBytesMax / 256,
      checkpointKeysMin: pick(1, 5, 50),
      checkpointLargeBytesMin: pick(0, 64, 1024) * KiB,
      checkpointRevisionsBehindMax: pick(1, 50),
      checkpointStepKeys: pick(1, 10),
      receivedStepRecords: pick(1, 4, 100),
    },
    quotaBytes: pick(0, 32, 48, 128) * KiB,
    batchLimit: pick(4, 50, 1000),
    delaysSmallBatches: pick(true, false),
    coolingMs: pick(500, 5000),
  };
  // A plan without faults keeps its stricter checks.
  const fillsDisks = plan.faults.length > 1 && pick(true, false, false);
  const fullDisks = Array.from({ length: fillsDisks ? pick(1, 2) : 0 }, (): Fault => ({
    atMs: random.below(plan.healAtMs),
    kind: "full disk",
    member: random.below(plan.members),
    freeBytes: pick(0, 0, 8, 48) * KiB,
    ms: pick(1000, 5000, 20_000),
  }));
  const features = fillsDisks ? [...plan.features, "full disk"] : plan.features;
  return { ...plan, thresholds, features, faults: [...plan.faults, ...fullDisks] };
}

export const neverCrossed = (crossed: ReadonlySet<ThresholdName>): ThresholdName[] =>
  thresholdNames.filter((name) => !crossed.has(name));
