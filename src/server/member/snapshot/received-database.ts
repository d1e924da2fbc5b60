// Builds the key index and leases of a received database in steps, while the member serves its old
// state. Doing it at once would block heartbeats: one second per million keys, or per 100,000 keys with
// leases.
import { ClusterRecords } from "../../../core/apply/index.ts";
import type { Lessor } from "../../../core/lease/index.ts";
import { type Backend, IndexRestore, type ScanPlace } from "../../../core/mvcc/index.ts";
import type { Clock } from "../../../io/host/index.ts";
import { noScout, type Scout } from "../backend-host.ts";

/** Some milliseconds: two microseconds or so each. */
const stepRecords = 2048;

/** A received database that is only read; nothing of it is in force. */
export interface ReceivedReader {
  readonly backend: Backend;
  readonly scout?: Scout;
  close(): void;
}

export interface ReceivedParts {
  readonly clock: Clock;
  /** Without it nothing is prepared: all is made when the database is put in place. */
  readonly openReceived?: ((index: number) => ReceivedReader) | undefined;
  /** One without leases. */
  readonly newLessor: () => Lessor;
}

/** The key index and leases of the database received for the snapshot at `index`. */
export interface Prepared {
  readonly index: number;
  readonly restore: IndexRestore;
  readonly lessor: Lessor;
}

/** A step may end with the place where the next one reads records. */
type Steps = Generator<ScanPlace | undefined, void>;

export class ReceivedDatabase {
  readonly #parts: ReceivedParts;
  #ready: Prepared | undefined;
  #isStopped = false;

  constructor(parts: ReceivedParts) {
    this.#parts = parts;
  }

  /** Reads the database received for the snapshot at `index`, then calls `done`. */
  prepare(index: number, done: () => void): void {
    const { openReceived, newLessor } = this.#parts;
    this.#ready = undefined;
    if (openReceived === undefined) return done();
    let reader: ReceivedReader | undefined;
    try {
      reader = openReceived(index);
      const ready = { index, restore: new IndexRestore(reader.backend), lessor: newLessor() };
      this.#later(reader, this.#read(reader.backend, ready), done);
    } catch {
      // Installing the database will report the error.
      reader?.close();
      done();
    }
  }

  /** What was prepared for `index`, once. */
  take(index: number): Prepared | undefined {
    const ready = this.#ready;
    this.#ready = undefined;
    return ready?.index === index ? ready : undefined;
  }

  /** Stops reading. A pending `done` is not called. */
  stop(): void {
    this.#isStopped = true;
  }

  #later(reader: ReceivedReader, steps: Steps, done: () => void): void {
    this.#parts.clock.later(() => {
      let step: ReturnType<Steps["next"]> | undefined;
      try {
        if (!this.#isStopped) step = steps.next();
      } catch {
        // Installing the database will report the error.
      }
      if (step?.done === false) {
        const goOn = (): void => this.#later(reader, steps, done);
        return (reader.scout ?? noScout).whenLoaded(step.value, goOn);
      }
      reader.close();
      if (!this.#isStopped) done();
    });
  }

  /** Leases can be given their keys only when all of both are known. */
  *#read(backend: Backend, ready: Prepared): Steps {
    const { restore, lessor } = ready;
    while (!restore.step(stepRecords)) yield restore.place;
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
