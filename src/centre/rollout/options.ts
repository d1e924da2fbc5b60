// What a rollout is given: its machine, its limits, and everything that does I/O.
import type { Target } from "./attempts.ts";
import type { Program } from "./program.ts";
import type { Turns } from "./turns.ts";

export interface RolloutOptions {
  readonly name: string;
  readonly place: string;
  /** How long the program has to become healthy. */
  readonly timeoutMs: number;
  /** How long it must then pass every check, because a program may fail just after it has begun to listen. */
  readonly minHealthyMs: number;
  readonly program: Program;
  readonly turns: Turns;
  /** Reads the versions of the stored settings now. Returns undefined if they cannot be read. */
  readonly readSources: () => Promise<Target["sources"] | undefined>;
  readonly host: {
    readonly nowMs: () => number;
    /** Returns early when the signal aborts. */
    readonly pause: (ms: number, signal: AbortSignal) => Promise<void>;
    readonly log: (message: string) => void;
    /** Called when `offer` would give another result. */
    readonly onChange: () => void;
  };
}
