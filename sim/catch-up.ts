// Makes the leaders of a plan send from their log files: few entries stay in memory, the files are tiny,
// and members are away while others write and the leadership moves.
import { seededRandom } from "../src/base/index.ts";
import type { CatchUpSizes } from "../src/server/member/index.ts";
import { type Fault, type Plan, type PlannedOp, seedFor } from "./plan.ts";

/** With these sizes, any range that the other rules allow is sent from the files. */
export const tinySizes: CatchUpSizes = {
  entriesMin: 0,
  memoryBytesMax: 1_000_000,
  partBytes: 512,
  spareBytes: 0,
  snapshotWeight: 1000,
  readMsMax: 2000,
  progressMs: 5000,
};

export const catchUpMembers = (options: { seed: number; damage?: boolean | undefined }): number =>
  options.damage !== true && options.seed % 4 === 0 ? 5 : 3;

/** A client of its own for each member, so that the added calls do not wait behind others. */
const firstClient = 2000;

export function withCatchUp(plan: Plan): Plan {
  const random = seededRandom(seedFor(plan.seed, "catch up"));
  const pick = <const Item>(...items: Item[]): Item => items[random.below(items.length)]!;
  const { members, healAtMs } = plan;
  const faults: Fault[] = [];
  const ops: PlannedOp[] = [];
  for (let atMs = 2000; atMs < healAtMs - 6000; atMs += 2000 + random.below(8000)) {
    const member = random.below(members);
    const ms = pick(1500, 4000);
    faults.push(
      pick<Fault>(
        { atMs, kind: "crash", member, power: true, ms },
        { atMs, kind: "partition", side: [member], oneWay: false, ms, flapMs: 0 },
        // It appends entries that are never committed.
        { atMs, kind: "isolate leader", oneWay: false, ms },
      ),
    );
    if (pick(true, false))
      faults.push({
        atMs: atMs + random.below(2 * ms),
        kind: "transfer",
        to: random.below(members),
      });
    for (let count = plan.isHistoryKept ? 0 : pick(20, 120); count > 0; count--) {
      const to = random.below(members);
      const action = { kind: "put", key: "k00", value: `missed${atMs}.${count}` } as const;
      const client = firstClient + to + members * random.below(4);
      ops.push({ atMs: atMs + random.below(ms), client, member: to, action });
    }
  }
  // A cluster of version 3.5 sends only recent entries from its files.
  const { labelsLike, ...cluster } = plan.cluster;
  return {
    ...plan,
    features: [...plan.features, "log files"],
    cluster: {
      ...cluster,
      ...(labelsLike !== undefined && pick(true, false) && { labelsLike }),
      snapshotCount: pick(5, 25, 100),
      catchUpEntries: pick(0, 1, 10, 50),
      segmentBytes: pick(1024, 4096, 8192),
      catchUpSizes: {
        ...tinySizes,
        memoryBytesMax: pick(64, 1024, 1_000_000),
        partBytes: pick(1, 512, 4096),
        // Snapshots and entries must alternate on one member.
        snapshotWeight: pick(0.5, 2, 1000),
      },
    },
    ops: [...plan.ops, ...ops].toSorted((a, b) => a.atMs - b.atMs),
    faults: [...plan.faults, ...faults],
  };
}
