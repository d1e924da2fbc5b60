// Hashes of the whole database. They run in steps, and wait for the disk off the main thread.
import { InvariantError } from "../../../base/index.ts";
import { errors } from "../../../core/errors/index.ts";
import {
  BackendHash,
  type KeyValueHash,
  memberHashIgnores,
  type ScanPosition,
} from "../../../core/mvcc/index.ts";
import type { MemberState } from "../member-state.ts";

/** The time, in about µs, that hashing takes in one round of the event loop. */
const stepBudget = 2000;

type Hashed = Pick<MemberState, "store" | "backend" | "clock" | "loop">;

/** A hash fails with an EtcdError, or with an error of the database. */
type Done<Hash> = (hash: Hash | Error) => void;

/** A hash ends without an answer once its caller has `ended`. */
interface Caller {
  readonly ended: boolean;
  /** Lets the caller decide when each step runs, and for how many µs. */
  pace?(step: (budget: number) => void): void;
}

interface Job<Hash> {
  readonly position: ScanPosition | undefined;
  step(budget: number): Hash | undefined;
  cancel?(): void;
}

/** HashKV at a revision, 0 being the newest. */
export function hashAt(
  state: Hashed,
  revision: number,
  done: Done<KeyValueHash>,
  caller?: Caller,
): void {
  run(state, () => state.store.hashByRevision(revision), done, caller);
}

/** Maintenance.Hash, over all buckets. */
export function hashBackend(state: Hashed, done: Done<number>, caller: Caller): void {
  run(state, () => new BackendHash(state.backend.backend, memberHashIgnores), done, caller);
}

function run<Hash>(state: Hashed, begin: () => Job<Hash>, done: Done<Hash>, caller?: Caller): void {
  const { backend, clock } = state;
  const job = orError(begin);
  if (job instanceof Error) return done(job);
  const prefetcher = backend.durable.prefetcher();
  const resume = (): void => {
    if (caller?.pace === undefined) clock.later(() => prefetcher.whenLoaded(job.position, step));
    else prefetcher.whenLoaded(job.position, () => caller.pace!(step));
  };
  const step = (budget = stepBudget): void => {
    if (caller?.ended === true) return job.cancel?.();
    // A database that a snapshot has replaced is closed soon, so the hash starts over on the new one.
    if (state.backend !== backend) return run(state, begin, done, caller);
    const hash = state.loop.isStopped ? errors.stopped() : orError(() => job.step(budget));
    if (hash === undefined) return resume();
    job.cancel?.();
    done(hash);
  };
  resume();
}

function orError<Result>(act: () => Result): Result | Error {
  try {
    return act();
  } catch (error) {
    if (error instanceof InvariantError) throw error;
    return error as Error;
  }
}
