// Hashes of the whole database, as long reads.
import { Budget, InvariantError, type Job } from "../../../base/index.ts";
import { backendHash, type KeyValueHash, memberHashIgnores } from "../../../core/mvcc/index.ts";
import { type Cancel, drive } from "../../../io/host/index.ts";
import type { MemberState } from "../member-state.ts";

/** The time, in about µs, that hashing takes in one round of the event loop. */
const stepBudget = 2000;

type Hashed = Pick<MemberState, "longReads" | "clock">;

export interface HashPace {
  /** The length of the next step, in about µs. */
  readonly stepUs?: () => number;
  readonly pauseMs?: () => number;
}

/** Computes HashKV at a revision. Revision 0 means the newest. */
export const hashingAt = (state: Hashed, revision: number, budget: Budget): Job<KeyValueHash> =>
  state.longReads.hold((store) => store.hashByRevision(revision, budget));

/** Maintenance.Hash, over all buckets. */
export const hashingBackend = (state: Hashed, budget: Budget): Job<number> =>
  state.longReads.hold(({ backend }) => backendHash(backend, memberHashIgnores, budget));

/** Runs `hashingAt` outside a client's call. It fails with an EtcdError, or with an error of the database. */
export function hashAt(
  state: Hashed,
  revision: number,
  done: (hash: KeyValueHash | Error) => void,
  { stepUs = () => stepBudget, pauseMs }: HashPace = {},
): Cancel {
  function* answering(): Job {
    done(yield* orError(hashingAt(state, revision, new Budget(stepUs))));
  }
  return drive(state.clock, answering(), pauseMs);
}

function* orError<Result>(job: Job<Result>): Job<Result | Error> {
  try {
    return yield* job;
  } catch (error) {
    if (error instanceof InvariantError) throw error;
    return error as Error;
  }
}
