// Moves a plan's members apart. It draws a round trip, a bandwidth, and timeouts from the whole range that etcd allows.
import { type RandomSource, seededRandom } from "../../../src/base/index.ts";
import { type Fault, type Plan, type PlannedStream, seedFor } from "../../plan.ts";

const pick = <Item>(random: RandomSource, items: readonly Item[]): Item =>
  items[random.below(items.length)]!;

/** etcd's guide asks for an election timeout of ten round trips. Some operators allow only five. */
const roundTripsPerElection = [5, 10, 25, 200];
/** Above this, a stream's read timeout of 5 s ends it before its first byte, in etcd too. */
const roundTripMsMax = 2000;
/** The request timeout has two election timeouts. Split votes, dials and a snapshot take the others. */
const electionsToRecover = 12;

/** `plan` must use byte streams. */
export function overDistance(plan: Plan): Plan {
  const random = seededRandom(seedFor(plan.seed, "distance"));
  const electionMs = pick(random, [20, 100, 500, 1000, 1000, 2500, 5000, 15_000, 50_000]);
  const heartbeatMs = Math.max(4, Math.floor(electionMs / pick(random, [5, 10, 10, 50])));
  const roundTripMs = Math.min(roundTripMsMax, electionMs / pick(random, roundTripsPerElection));
  // A link must carry a message of 16 KiB well within an election timeout.
  const bytesPerSecond = Math.ceil(pick(random, [1e5, 1e6, 1e8]) * Math.max(1, 1000 / electionMs));
  // Faults and calls are spread out, so that a slow cluster has a leader between them.
  const stretch = Math.max(1, electionMs / 1000);
  const healAtMs = stretch * plan.healAtMs;
  const { disk } = plan;
  const { tokenTtlMs } = plan.cluster;
  const syncUsMax = Math.min(disk.syncUsMax, 50 * electionMs);
  return {
    ...plan,
    features: [
      `${roundTripMs} ms apart`,
      `timeouts ${heartbeatMs}/${electionMs}`,
      ...plan.features,
    ],
    healAtMs,
    endMs: healAtMs + (plan.endMs - plan.healAtMs) + electionsToRecover * electionMs,
    cluster: {
      ...plan.cluster,
      heartbeatMs,
      electionMs,
      ...(tokenTtlMs !== undefined && { tokenTtlMs: stretch * tokenTtlMs }),
    },
    disk: { ...disk, syncUsMin: Math.min(disk.syncUsMin, syncUsMax), syncUsMax },
    network: {
      ...plan.network,
      delayUsMin: Math.ceil(450 * roundTripMs),
      delayUsMax: Math.ceil(550 * roundTripMs),
    },
    bytes: {
      ...plan.bytes!,
      bytesPerSecond,
      windowBytes: 1 << 20,
      readTimeoutMs: 5000,
      writeTimeoutMs: 5000,
      postTimeoutMs: 30_000,
      snapshotStallMs: 30_000,
    },
    ops: plan.ops.map((op) => later(op, stretch)),
    streams: plan.streams.map((stream) => laterStream(stream, stretch)),
    faults: [
      ...plan.faults.map((fault) => later(fault, stretch)),
      ...planRejections(random, healAtMs, electionMs),
    ],
  };
}

/** Multiplies the item's start and its duration. */
function later<Item extends { readonly atMs: number }>(item: Item, stretch: number): Item {
  const duration = "ms" in item && typeof item.ms === "number" && { ms: item.ms * stretch };
  return { ...item, atMs: item.atMs * stretch, ...duration };
}

const laterStream = (stream: PlannedStream, stretch: number): PlannedStream => ({
  ...stream,
  watchers: stream.watchers.map(({ cancelAtMs, ...watcher }) => ({
    ...later(watcher, stretch),
    ...(cancelAtMs !== undefined && { cancelAtMs: cancelAtMs * stretch }),
  })),
  progressAtMs: stream.progressAtMs.map((atMs) => atMs * stretch),
  stalls: stream.stalls.map((stall) => later(stall, stretch)),
});

/** The connections of a living leader are reset, and refused for a moment or for several election timeouts. */
const planRejections = (random: RandomSource, healAtMs: number, electionMs: number): Fault[] =>
  Array.from({ length: 1 + random.below(3) }, () => ({
    atMs: random.below(healAtMs),
    kind: "isolate leader",
    oneWay: false,
    rejects: true,
    ms: Math.ceil(electionMs * pick(random, [0.01, 0.3, 1.5, 4])),
  }));
