// The result of one run on one server, for any load tool.
import type { Kind, Usage } from "../../test/e2e/server-process.ts";
import type { Goal as Bound } from "../side-by-side.ts";
import type { LoadReport } from "./benchmark.ts";

export interface Cost {
  /** User and system time a request, of all threads of all members. */
  cpuMicroseconds: number;
  /** The resident memory of the largest member. */
  residentBytes: number;
  residentPeakBytes: number;
  /** Bytes written to the disk per request. */
  writtenBytes: number;
}

export type Sample = LoadReport & Cost;
export type Samples = Readonly<Record<Kind, readonly Sample[]>>;
export type Goal = Bound & { readonly figure: keyof Sample };

export interface Plan {
  readonly pairs: number;
  /** Multiplies the length of each run. */
  readonly scale: number;
  /** The server that is compared with etcd. */
  readonly subject: Kind;
}

export function costOf(before: readonly Usage[], after: readonly Usage[], requests: number): Cost {
  const each = (figure: keyof Usage): number =>
    after.reduce((sum, usage, at) => sum + usage[figure] - before[at]![figure], 0) / requests;
  const largest = (figure: keyof Usage): number => Math.max(...after.map((usage) => usage[figure]));
  return {
    cpuMicroseconds: each("cpuMilliseconds") * 1000,
    residentBytes: largest("residentBytes"),
    residentPeakBytes: largest("residentPeakBytes"),
    writtenBytes: each("writtenBytes"),
  };
}

export async function alternated<T>(
  pairs: number,
  theirs: () => Promise<T>,
  ours: () => Promise<T>,
): Promise<Record<Kind, T[]>> {
  const samples: Record<Kind, T[]> = { etcd: [], quorate: [] };
  for (let pair = 0; pair < pairs; pair++) {
    samples.etcd.push(await theirs());
    samples.quorate.push(await ours());
  }
  return samples;
}
