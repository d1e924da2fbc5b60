// Builds the key index and the leases of a received database in steps, while the member keeps
// serving its old state. Doing it all at once would block heartbeats for one second per million
// keys, or per 100,000 keys with leases.
import { Budget, type Job } from "../../../base/index.ts";
import { ClusterRecords } from "../../../core/apply/index.ts";
import type { Lessor } from "../../../core/lease/index.ts";
import type { Member } from "../../../core/membership/index.ts";
import { type Backend, IndexRestore } from "../../../core/mvcc/index.ts";
import { type Cancel, type Clock, drive, type Thresholds } from "../../../io/host/index.ts";
import type { ReceivedReader } from "../backend-host.ts";

/** Records per step. Each takes about 2 µs. */
const stepRecordsDefault = 2048;

export interface ReceivedDeps {
  readonly clock: Clock;
  readonly thresholds?: Thresholds | undefined;
  /** Opens the received database. Without it, the index is built during the installation. */
  readonly openReceived?: ((index: number) => ReceivedReader) | undefined;
  /** Creates an empty lessor. */
  readonly newLessor: () => Lessor;
}

/** The key index and leases of the database received for the snapshot at `index`. */
export interface Prepared {
  readonly index: number;
  /** The last entry that the database contains. */
  readonly consistentIndex: number;
  readonly restore: IndexRestore;
  readonly lessor: Lessor;
  readonly members: readonly Member[];
}

export class ReceivedDatabase {
  readonly #deps: ReceivedDeps;
  #ready: Prepared | undefined;
  #cancel: Cancel = () => {};

  constructor(deps: ReceivedDeps) {
    this.#deps = deps;
  }

  /** Reads the database received for the snapshot at `index`, then calls `done`. */
  prepare(index: number, done: () => void): void {
    this.#ready = undefined;
    this.#cancel = drive(this.#deps.clock, this.#preparing(index, done));
  }

  /** The database that was prepared last; undefined if it could not be read. */
  get prepared(): Prepared | undefined {
    return this.#ready;
  }

  /** Removes and returns what was prepared for `index`. */
  take(index: number): Prepared | undefined {
    const ready = this.#ready;
    this.#ready = undefined;
    return ready?.index === index ? ready : undefined;
  }

  /** Stops reading. A pending `done` is not called. */
  stop(): void {
    this.#cancel();
  }

  *#preparing(index: number, done: () => void): Job {
    let reader: ReceivedReader | undefined;
    try {
      reader = this.#deps.openReceived?.(index);
      if (reader !== undefined) this.#ready = yield* this.#reading(reader.backend, index);
    } catch {
      // Installing the database will report the error.
    } finally {
      reader?.close();
    }
    done();
  }

  /** Reads the keys and the leases, and then attaches the keys to their leases. */
  *#reading(backend: Backend, index: number): Job<Prepared> {
    // Yield first, because the first step runs inside a turn.
    yield;
    const { thresholds } = this.#deps;
    const stepRecords = thresholds?.receivedStepRecords ?? stepRecordsDefault;
    const [restore, lessor] = [new IndexRestore(backend), this.#deps.newLessor()];
    yield* restore.reading(new Budget(() => stepRecords));
    if (restore.index.size > stepRecords)
      thresholds?.crossed("a received database is read in steps");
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
    const consistentIndex = records.consistentIndex();
    return { index, consistentIndex, restore, lessor, members: records.members() };
  }
}
