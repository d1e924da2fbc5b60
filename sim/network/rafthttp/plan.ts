// Generates the byte-stream part of a plan. Plans with this part run the real transport
// (docs/adr/0011-simulator.md).
import { type RandomSource, seededRandom } from "../../../src/base/index.ts";
import { type BytesPlan, type Fault, type Plan, seedFor } from "../../plan.ts";

/** The recovery time after faults end: twice the longest timeout, plus time for elections. */
const healedMs = 16_000;
const endMsUsual = 40_000;

/** Converts a plan to use byte streams instead of messages, and may add connection resets. */
export function overByteStreams(plan: Plan): Plan {
  const random = seededRandom(seedFor(plan.seed, "byte streams"));
  const isFaulty = plan.faults.some(({ kind }) => kind !== "defragment");
  const bytes = planBytes(random, isFaulty);
  const resets = isFaulty && plan.members > 1 ? planResets(random, plan) : [];
  return {
    ...plan,
    features: ["rafthttp", ...plan.features],
    bytes,
    faults: [...plan.faults, ...resets],
  };
}

/** These runs are shorter because they produce three times as many events. */
export const byteStreamsSeconds = endMsUsual / 1000;

/** Faults end early enough for members to detect half-open streams. */
export const healAtMsOf = (endMs: number): number => Math.max(endMs / 2, endMs - healedMs);

function planBytes(random: RandomSource, isFaulty: boolean): BytesPlan {
  const pick = <Item>(items: readonly Item[]): Item => items[random.below(items.length)]!;
  const windowBytes = pick([2048, 65_536, 65_536, 1 << 20]);
  const splitPpm = pick([0, 20_000, 300_000, 900_000]);
  const sendBufferBytes = pick([1, 16_384, 65_536]);
  const bytesPerSecond = pick([undefined, undefined, 150_000, 2_000_000]);
  const timeoutMs = pick([1000, 2000, 5000]);
  return {
    splitPpm,
    windowBytes,
    sendBufferBytes,
    ...(bytesPerSecond !== undefined && { bytesPerSecond }),
    refusePpm: isFaulty ? pick([0, 50_000, 500_000]) : 0,
    halfOpenPpm: isFaulty ? pick([0, 300_000]) : 0,
    readTimeoutMs: timeoutMs,
    writeTimeoutMs: timeoutMs,
    postTimeoutMs: pick([2000, 5000]),
    snapshotStallMs: pick([2000, 5000]),
  };
}

function planResets(random: RandomSource, { members, healAtMs }: Plan): Fault[] {
  const resets: Fault[] = [];
  const meanGapMs = [500, 2000, 8000][random.below(3)]!;
  for (let atMs = 500; atMs < healAtMs; atMs += 1 + random.below(2 * meanGapMs)) {
    const from = random.below(members);
    const to = (from + 1 + random.below(members - 1)) % members;
    resets.push({ atMs, kind: "reset", from, to });
  }
  return resets;
}
