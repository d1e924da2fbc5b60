// Runs one seed of the operator simulation: mishaps and careless commands, and then only the advice.
import { hold, Violation } from "../judge/violation.ts";
import { type Action, actions, endFaults } from "./actions.ts";
import { runCopySequence } from "./copies.ts";
import { invariants } from "./judge.ts";
import { Operator } from "./operator.ts";
import { setUp, setupActions, tidySetup } from "./setup-actions.ts";
import { World } from "./world.ts";

const actionsPerSequence = 12;
const consultationsMax = 12;
const stuckAfter = 4;

/** Sequences with the setup commands take much longer, so only every tenth seed has them. */
const setupEvery = 10;

/** Every twentieth seed also runs a sequence with copies of machines, in a world of its own. */
const copiesEvery = 20;

const weighted = (table: typeof actions): Action[] =>
  table.flatMap(([weight, action]) => Array<Action>(weight).fill(action));

function isHealthy({ installed, leaders }: World): boolean {
  const voters = leaders[0]?.data!.log.members.filter(({ isLearner }) => !isLearner);
  return (
    leaders.length === 1 &&
    voters!.length === installed.length &&
    installed.every(({ isServing }) => isServing)
  );
}

async function runSequence(world: World, { hasSetup }: { hasSetup: boolean }): Promise<void> {
  const operator = new Operator(world);
  const choices = weighted(hasSetup ? [...actions, ...setupActions] : actions);
  if (hasSetup) await setUp(operator);
  else world.bootstrap(world.oneIn(5) ? 5 : 3);
  for (let count = 0; count < actionsPerSequence; count++) {
    await world.pick(choices)(operator);
    if (world.leaders.length === 0 || world.oneIn(3)) continue;
    world.story.push("clients write");
    world.write();
    world.settle();
  }
  endFaults(world);
  let isTidy = false;
  for (let count = 0; !isTidy || !isHealthy(world); count++) {
    hold(count < consultationsMax, invariants.advice, () => "the cluster is still not healthy");
    isTidy = !hasSetup || (await tidySetup(operator, { isStuck: count >= stuckAfter }));
    await operator.consultDoctor();
    world.write();
    world.settle();
  }
  for (const machine of world.installed) world.judge.checkWrites(machine);
}

export async function runOperatorSeed(
  seed: number,
): Promise<{ story: readonly string[]; violation?: Violation }> {
  let world = new World(seed);
  try {
    await runSequence(world, { hasSetup: seed % setupEvery === 0 });
    if (seed % copiesEvery === 1) {
      const { story } = world;
      world = new World(seed);
      world.story.push(...story, "a new cluster is set up");
      await runCopySequence(world);
    }
    return { story: world.story };
  } catch (error) {
    if (!(error instanceof Violation)) throw error;
    return { story: world.story, violation: error };
  }
}

/** Returns whether a seed failed. */
export async function runOperatorSeeds(
  { from, seeds, trace }: { from: number; seeds: number; trace: boolean },
  print: (line: string) => void,
): Promise<boolean> {
  for (let seed = from; seed < from + seeds; seed++) {
    const { story, violation } = await runOperatorSeed(seed);
    if (trace) print(story.join("\n"));
    if (violation === undefined) continue;
    print(`operator seed ${seed} fails\nVIOLATION ${violation.message}`);
    return true;
  }
  print(`${seeds} sequences hold`);
  return false;
}
