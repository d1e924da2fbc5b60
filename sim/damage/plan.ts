// Adds one fault in the files of one member to a plan.
import { seededRandom } from "../../src/base/index.ts";
import { type Damage, type Plan, seedFor } from "../plan.ts";

/** Simulated seconds of load in such a run. */
export const damageSeconds = 12;
/** A repair may only begin when the other faults have ended, and it needs an election of its own. */
const repairMs = 30_000;

/** Half of the plans keep their other faults, so that repairs meet partitions, crashes and new members. */
export function withDamage(plan: Plan): Plan {
  const random = seededRandom(seedFor(plan.seed, "damage"));
  const pick = <const Item>(...items: Item[]): Item => items[random.below(items.length)]!;
  const how = pick(
    "flipped bit",
    "flipped bit",
    "zeroed sector",
    "misplaced sector",
    "cut short",
    "lost file",
    "lost folder",
  );
  const stopped = pick("killed", "without power");
  const damage: Damage = {
    kind: "damage",
    member: random.below(plan.members),
    file: pick("log", "log", "log", "database", "database", "database", "other"),
    how,
    // Without its folder a running member cannot write, and ends as on any failed disk.
    when: how === "lost folder" ? stopped : pick(stopped, "running"),
    ms: pick(20, 300, 3000),
    ...(pick(true, false, false) && {
      interruption: { operations: random.below(300), power: pick(true, false) },
    }),
  };
  const isAlone = pick(true, false);
  const atMs = 3000 + random.below(Math.floor(plan.healAtMs / 2));
  return {
    ...plan,
    endMs: plan.endMs + repairMs,
    features: [...(isAlone ? [] : plan.features), `${how} in ${damage.file}, ${damage.when}`],
    cluster: {
      ...plan.cluster,
      heals: true,
      ...(pick(true, true, false) && {
        snapshotCount: pick(5, 25, 100),
        catchUpEntries: pick(0, 10, 50),
      }),
    },
    faults: [...(isAlone ? [] : plan.faults), { atMs, ...damage }],
  };
}
