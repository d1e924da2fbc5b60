// Builds the key index and leases of a received database in steps, while the member serves its old
// state. Doing it at once would block heartbeats: one second per million keys, or per 100,000 keys with
// leases.
import { ClusterRecords } from "../../../core/apply/index.ts";
import type { Lessor } from "../../../core/lease/index.ts";
import type { Member } from "../../../core/membership/index.ts";
import { type Backend, IndexRestore, type ScanPosition } from "../../../core/mvcc/index.ts";
import type { Clock } from "../../../io/host/index.ts";
import { noPrefetcher, type Prefetcher } from "../backend-host.ts";

/** Records per step. Each takes about 2 µs. */
const stepRecords = 2048;

/** A received database that is opened for reading and not yet installed. */
export interface ReceivedReader {
  readonly backend: Backend;
  readonly prefetcher?: Prefetcher;
  close(): void;
}

export interface ReceivedDeps {
  readonly clock: Clock;
  /** Opens the received database. Without it, the index is built during the installation. */
  readonly openReceived?: ((index: number) => ReceivedReader) | undefined;
  /** Creates an empty lessor. */
  readonly newLessor: () => Lessor;
}

/** The key index and leases of the database received for the snapshot at `index`. */
export interface Prepared {
  readonly index: number;
  readonly restore: IndexRestore;
  readonly lessor: Lessor;
  readonly members: readonly Member[];
}

/** A step may yield the revision that the next one reads. */
type Steps = Generator<ScanPosition | undefined, void>;

export class ReceivedDatabase {
  readonly #deps: ReceivedDeps;
  #ready: Prepared | undefined;
  #isStopped = false;

  constructor(deps: ReceivedDeps) {
    this.#deps = deps;
  }

  /** Reads the database received for the snapshot at `index`, then calls `done`. */
  prepare(index: number, done: () => void): void {
    const { openReceived, newLessor } = this.#deps;
    this.#ready = undefined;
    if (openReceived === undefined) return done();
    let reader: ReceivedReader | undefined;
    try {
      reader = openReceived(index);
      const members = new ClusterRecords(reader.backend).members();
      const ready = {
        index,
        restore: new IndexRestore(reader.backend),
        lessor: newLessor(),
        members,
      };
      this.#scheduleStep(reader, this.#read(reader.backend, ready), done);
    } catch {
      // Installing the database will report the error.
      reader?.close();
      done();
    }
  }

  /** The members in the database that was prepared last; undefined if it could not be read. */
  get members(): readonly Member[] | undefined {
    return this.#ready?.members;
  }

  /** Removes and returns what was prepared for `index`. */
  take(index: number): Prepared | undefined {
    const ready = this.#ready;
    this.#ready = undefined;
    return ready?.index === index ? ready : undefined;
  }

  /** Stops reading. A pending `done` is not called. */
  stop(): void {
    this.#isStopped = true;
  }

  #scheduleStep(reader: ReceivedReader, steps: Steps, done: () => void): void {
    this.#deps.clock.later(() => {
      let step: ReturnType<Steps["next"]> | undefined;
      try {
        if (!this.#isStopped) step = steps.next();
      } catch {
        // Installing the database will report the error.
      }
      if (step?.done === false) {
        const resume = (): void => this.#scheduleStep(reader, steps, done);
        return (reader.prefetcher ?? noPrefetcher).whenLoaded(step.value, resume);
      }
      reader.close();
      if (!this.#isStopped) done();
    });
  }

  /** Reads the keys and the leases, and then attaches the keys to their leases. */
  *#read(backend: Backend, ready: Prepared): Steps {
    const { restore, lessor } = ready;
    while (!restore.step(stepRecords)) yield restore.position;
    const records = new ClusterRecords(backend);
    let leases = records.leases(stepRecords);
    while (leases.length > 0) {
      lessor.restoreMore(leases);
      yield;
      leases = records.leases(stepRecords, leases.at(-1)!.id);
    }
    let attached = 0;
    for (const [key, lease] of restore.leasedKeys()) {
      lessor.setLease(key, lease);
      if (++attached % stepRecords === 0) yield;
    }
    this.#ready = ready;
  }
}
