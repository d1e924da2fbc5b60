// Hashes of the whole database. They run in steps, and wait for the disk off the main thread.
import { InvariantError } from "../../../base/index.ts";
import { errors } from "../../../core/errors/index.ts";
import {
  BackendHash,
  type KeyValueHash,
  memberHashIgnores,
  type ScanPlace,
} from "../../../core/mvcc/index.ts";
import { scoutOf } from "../backend-host.ts";
import type { MemberState } from "../member-state.ts";

/** About microseconds of hashing between two rounds of the event loop. */
const stepBudget = 2000;

type Hashed = Pick<MemberState, "store" | "backend" | "clock" | "member">;

/** A hash fails with an EtcdError, or with an error of the database. */
type Done<Hash> = (hash: Hash | Error) => void;

/** A hash ends without an answer once its caller has `ended`. */
interface Caller {
  readonly ended: boolean;
}

interface Job<Hash> {
  readonly place: ScanPlace | undefined;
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
  const scout = scoutOf(backend);
  const goOn = (): void => clock.later(() => scout.whenLoaded(job.place, step));
  const step = (): void => {
    if (caller?.ended === true) return job.cancel?.();
    // A database that a snapshot has replaced is closed soon, so the hash starts over on the new one.
    if (state.backend !== backend) return run(state, begin, done, caller);
    const hash = state.member.isStopped ? errors.stopped() : orError(() => job.step(stepBudget));
    if (hash === undefined) return goOn();
    job.cancel?.();
    done(hash);
  };
  goOn();
}

function orError<Result>(act: () => Result): Result | Error {
  try {
    return act();
  } catch (error) {
    if (error instanceof InvariantError) throw error;
    return error as Error;
  }
}
