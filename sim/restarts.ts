// Rolling restarts and leadership transfers under load, with no other fault. No call may fail in them.
import { seededRandom } from "../src/base/index.ts";
import { type Fault, faultlessNetwork, type Plan, type PlannedOp, seedFor } from "./plan.ts";
import { planFrom } from "./swarm.ts";

const firstMs = 3000;
/** The time from one restart or transfer to the next. A member is back well within it. */
const stepMs = 1500;
const steps = 8;
const clients = 12;

export function restartsPlanFrom(seed: number): Plan {
  const random = seededRandom(seedFor(seed, "restarts"));
  const members = random.below(4) === 0 ? 5 : 3;
  const healAtMs = firstMs + steps * stepMs;
  const faults = Array.from({ length: steps }, (_, step): Fault => {
    const [atMs, member] = [firstMs + step * stepMs, random.below(members)];
    if (random.below(4) === 0) return { atMs, kind: "transfer", to: member };
    return { atMs, kind: "stop", member, ms: random.below(500) };
  });
  // The load is dense around each step, so that calls are under way when the leader changes.
  const ops = faults.flatMap(({ atMs }, step) =>
    Array.from({ length: 200 }, (_, at): PlannedOp => {
      const key = `k0${random.below(4)}`;
      const isPut = random.below(3) > 0;
      return {
        atMs: atMs - 10 + at / 2,
        client: at % clients,
        member: random.below(members),
        action: isPut ? { kind: "put", key, value: `${step}/${at}` } : { kind: "range", key },
      };
    }),
  );
  const plan = planFrom({ seed, members, registers: true });
  // With a short log, a member that returns gets a snapshot. It has no clients until then.
  const cluster = { ...plan.cluster, heartbeatMs: 100, electionMs: 1000 };
  return {
    ...plan,
    healAtMs,
    endMs: healAtMs + 12_000,
    features: ["stop", "transfer"],
    cluster,
    network: { ...faultlessNetwork, delayUsMax: 500 + random.below(5000) },
    disk: { syncUsMin: 200, syncUsMax: 2000, slowSyncPpm: 0 },
    ops,
    faults,
  };
}
