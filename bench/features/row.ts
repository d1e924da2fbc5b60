// What a row of the table of features is, and how its two sides are measured in turn.
import assert from "node:assert/strict";
import { usageOf } from "../../test/e2e/server-process.ts";
import { cpuMsOf } from "../everyday/start.ts";
import type { Goal } from "../side-by-side.ts";

export type Side = "peer" | "ours";
export type Size = "small" | "large";

/** The peer of a row that measures only our side. */
export const noPeer = "none";

export interface Sample {
  /** CPU time in ms, unless the row's title names another unit. */
  readonly cost: number;
  readonly elapsedMs?: number;
  /** If both sides have one, they must be equal. */
  readonly result?: unknown;
}

export interface Row<Stage> {
  readonly name: string;
  /** N stands for the size of the input. */
  readonly title: string;
  /** Only where they differ from the group's. */
  readonly peer?: string;
  readonly sizes?: Partial<Record<Size, number>>;
  readonly goals?: Partial<Record<Size, Goal>>;
  /** Throws unless the work was done. */
  readonly sample: (stage: Stage, side: Side, n: number) => Promise<Sample>;
}

export interface Measured extends Readonly<Record<Side, readonly Sample[]>> {
  readonly name: string;
  readonly title: string;
  readonly peerName: string;
  readonly size: Size;
  readonly goal: Goal | undefined;
}

/** Rows that share a stage: the servers, files and clients for one size. */
export interface Group<Stage> {
  readonly name: string;
  readonly title: string;
  readonly peer: string;
  readonly sizes: Readonly<Record<Size, number>>;
  /** The rounds that are not counted, because V8 still compiles or a cache is empty. */
  readonly warmUps: Readonly<Record<Size, number>>;
  readonly start: (n: number, owner: AsyncDisposableStack) => Promise<Stage>;
  readonly rows: readonly Row<Stage>[];
}

export async function measureRow<Stage>(
  group: Group<Stage>,
  row: Row<Stage>,
  { stage, size, runs }: { stage: Stage; size: Size; runs: number },
): Promise<Measured> {
  const n = (row.sizes ?? group.sizes)[size]!;
  const sides: Side[] = row.peer === noPeer ? ["ours"] : ["peer", "ours"];
  const samples: Record<Side, Sample[]> = { peer: [], ours: [] };
  for (let run = -group.warmUps[size]; run < runs; run++) {
    const results: unknown[] = [];
    for (const side of run % 2 === 0 ? sides : sides.toReversed()) {
      const { result, ...sample } = await row.sample(stage, side, n);
      if (result !== undefined) results.push(result);
      if (run >= 0) samples[side].push(sample);
    }
    assert.deepEqual(results[0], results.at(-1), "the two sides have different results");
  }
  const title = row.title.replace(/\bN\b/, n.toLocaleString("en"));
  const peerName = row.peer ?? group.peer;
  return { name: row.name, title, peerName, size, goal: row.goals?.[size], ...samples };
}

/** The CPU time that a running process uses during some work. */
export async function costTo(pid: number, work: () => Promise<unknown>): Promise<Sample> {
  const [exactMs, coarseMs] = [cpuMsOf(pid), usageOf(pid).cpuMilliseconds];
  const startMs = performance.now();
  const result = await work();
  const elapsedMs = performance.now() - startMs;
  // The exact count lacks the threads that have ended. The coarse one can be 20 ms too high.
  const cost = Math.max(cpuMsOf(pid) - exactMs, usageOf(pid).cpuMilliseconds - coarseMs - 20);
  return { cost, elapsedMs, result };
}

/** Calls `work` for each number below `count`, with up to `atOnce` calls in flight. */
export async function repeat(
  count: number,
  work: (at: number) => Promise<unknown>,
  atOnce = 50,
): Promise<void> {
  let next = 0;
  const worker = async (): Promise<void> => {
    while (next < count) await work(next++);
  };
  await Promise.all(Array.from({ length: atOnce }, worker));
}
