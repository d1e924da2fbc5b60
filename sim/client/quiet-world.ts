// A cluster of three with etcd's default timing, in which nothing fails but what a scenario plans.
import { seededRandom } from "../../src/base/index.ts";
import { type Fault, faultlessNetwork, seedFor } from "../plan.ts";
import { planFrom } from "../swarm.ts";
import { World } from "../world.ts";
import { SimClientHost } from "./host.ts";

export const endpoints = ["m0:2379", "m1:2379", "m2:2379"];

/** Starts the members. Worlds of any seed have the same cluster id. */
export function startQuietWorld(seed: number, faults: readonly Fault[] = []): SimClientHost {
  const plan = planFrom({ seed, members: 3, seconds: 200 });
  const { applySteps: _, ...cluster } = plan.cluster;
  const world = new World({
    ...plan,
    cluster: {
      ...cluster,
      heartbeatMs: 100,
      electionMs: 1000,
      preVote: true,
      clockRates: [1, 1, 1],
    },
    network: faultlessNetwork,
    disk: { syncUsMin: 200, syncUsMax: 2000, slowSyncPpm: 0 },
    faults,
    ops: [],
    streams: [],
  });
  for (const member of world.members) world.start(member);
  world.faults.schedule();
  return new SimClientHost(world, seededRandom(seedFor(seed, "library clients")));
}
