// Reads and writes the empty objects that record the retention of each kind of snapshot:
//
//   retention/KIND-GENERATION.count-5.age-604800000.timelines-unlimited
//
// The highest generation counts. The values are in the name, so that a writer with another encryption key
// reads them too, and so that no object is ever overwritten.
import type { Archive } from "./archive.ts";

/** A continuous backup never removes saved snapshots, and `backup save` removes no others. */
export type SnapshotKind = "scheduled" | "saved";

/** The limits that somebody has set. A larger one always keeps more, and `Infinity` keeps everything. */
export interface Limits {
  /** With 0, only `age` applies. */
  readonly count?: number;
  /** In milliseconds, like `timelines`. */
  readonly age?: number;
  readonly timelines?: number;
}

export interface RetentionRecord {
  /** 0 if nothing is recorded. */
  readonly generation: number;
  readonly limits: Limits;
  /** The objects that a new generation replaces. */
  readonly names: readonly string[];
}

const limitNames = ["count", "age", "timelines"] as const;
const namePattern = /^retention\/[a-z]+-(\d{1,15})((?:\.[a-z]+-(?:\d+|unlimited))+)$/;

/** Returns the limits that keep whatever one of the given ones keeps. */
export function widest(...all: readonly Limits[]): Limits {
  return Object.fromEntries(
    limitNames.flatMap((name) => {
      const values = all.flatMap((limits) => limits[name] ?? []);
      return values.length === 0 ? [] : [[name, Math.max(...values)]];
    }),
  );
}

export function limitsText(limits: Limits): string {
  return limitNames
    .flatMap((name) => {
      const value = limits[name];
      if (value === undefined) return [];
      return `${name}-${value > Number.MAX_SAFE_INTEGER ? "unlimited" : Math.ceil(value)}`;
    })
    .join(".");
}

function parseLimits(text: string): Limits {
  const pairs = text.split(".").map((pair) => pair.split("-"));
  return Object.fromEntries(
    pairs.map(([name = "", value]) => [name, value === "unlimited" ? Infinity : Number(value)]),
  );
}

export async function readRetentionRecord(
  archive: Archive,
  kind: SnapshotKind,
): Promise<RetentionRecord> {
  const listed = await archive.store.call("listAll", `retention/${kind}-`);
  const records = listed.flatMap((name) => {
    const [, generation, limits] = namePattern.exec(name) ?? [];
    if (limits === undefined) return [];
    return { name, generation: Number(generation), limits: parseLimits(limits.slice(1)) };
  });
  const generation = records.reduce((highest, each) => Math.max(highest, each.generation), 0);
  // Writers that record at the same moment use the same generation.
  const newest = records.filter((each) => each.generation === generation);
  return {
    generation,
    limits: widest(...newest.map(({ limits }) => limits)),
    names: records.map(({ name }) => name),
  };
}

export async function replaceRetentionRecord(
  archive: Archive,
  kind: SnapshotKind,
  previous: RetentionRecord,
  limits: Limits,
): Promise<void> {
  await archive.write(`retention/${kind}-${previous.generation + 1}.${limitsText(limits)}`, []);
  // An older generation is harmless, and the storage may not allow removals.
  for (const name of previous.names) await archive.withoutRetries.remove(name).catch(() => {});
}
