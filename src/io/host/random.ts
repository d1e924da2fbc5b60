// The Random port. State machines get a generator from base/, seeded from here.
import { type RandomSource, seededRandom } from "../../base/index.ts";

export interface Random extends RandomSource {
  /** Fills `target` with unpredictable bytes. */
  fill(target: Uint8Array): void;
}

/** Repeatable randomness, for simulation and tests. */
export function repeatableRandom(seed: number): Random {
  const source = seededRandom(seed);
  return {
    ...source,
    fill: (target) => {
      for (let at = 0; at < target.length; at++) target[at] = source.bits32() & 0xff;
    },
  };
}
