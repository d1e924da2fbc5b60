// Judges what clients were told. One watch of all keys reports the history. That history must hold
// exactly what the clients wrote, and every read, watch, lock and restore must agree with it.
import { type Change, History, lineOf } from "./history.ts";

export type Check = "writes" | "reads" | "watches" | "locks" | "hashes" | "restores";

/** A write that was sent. If neither method is called, it may or may not be applied. */
export interface Attempt {
  acknowledged(revision: number): void;
  refused(why: string): void;
}

/** The judge's side of one watch. */
export interface Follower {
  saw(events: readonly Change[]): void;
  compacted(): void;
  rolledBack(): void;
}

export type Write = Pick<Change, "key" | "value">;

/** Every change below this prefix is announced by `attempt`, or is the end of a lease. */
const judgedPrefix = "app/";

export class Judge {
  readonly history = new History();
  /** How often each check ran. */
  readonly counts = new Map<Check, number>();
  /** Answers about the last revisions before a disaster, which the history never got. */
  unjudged = 0;
  /** The highest revision that a client was told. No later call may be older. */
  floor = 1;
  readonly #onFault: (fault: string) => void;
  readonly #puts = new Map<string, { appliedAt?: number; refusal?: string }>();
  readonly #deleted = new Set<string>();
  readonly #restores: { last: number; bumped: number }[] = [];
  #pending: { revision: number; run: () => void }[] = [];
  #compacted = 0;

  constructor(onFault: (fault: string) => void) {
    this.#onFault = onFault;
  }

  /** Takes the next revision from the watch of all keys. */
  witness(revision: number, changes: readonly Change[]): void {
    const next = this.history.revision + 1;
    if (revision !== next) this.#fault("watches", `revision ${revision} came in place of ${next}`);
    for (const change of changes) {
      if (change.key.startsWith(judgedPrefix)) this.#explain(change);
    }
    this.history.append(revision, changes);
    this.#runPending();
  }

  attempt(writes: readonly Write[]): Attempt {
    const { floor } = this;
    for (const { key, value } of writes) {
      if (value === undefined) this.#deleted.add(key);
      else this.#puts.set(`${key}=${value}`, {});
    }
    return {
      acknowledged: (revision) => {
        const expected = writes.map((write) => ({ ...write, revision }));
        if (revision <= floor) this.#fault("writes", `${revision} was given after ${floor}`);
        this.#at(revision, "writes", () => difference(expected, this.history.changesAt(revision)));
      },
      refused: (why) => {
        for (const { key, value } of writes) {
          const put = this.#puts.get(`${key}=${value}`);
          if (put === undefined) continue;
          put.refusal = why;
          if (put.appliedAt) this.#fault("writes", `${key} was applied, and refused: ${why}`);
        }
      },
    };
  }

  /** A read of a prefix. A linearizable one passes the `floor` from before its call. */
  read(check: Check, prefix: string, revision: number, found: readonly Change[], floor = 0): void {
    if (revision < floor) this.#fault(check, `a read at ${revision} began after ${floor}`);
    this.#at(revision, check, () => difference(this.history.list(prefix, revision), found));
  }

  /** A watch of a prefix that begins after the revision `start`. */
  follow(name: string, prefix: string, start: number): Follower {
    let last = start;
    const wasRestored = (): boolean => this.#restores.some(({ bumped }) => bumped > last);
    return {
      saw: (events) => {
        const [after, upTo] = [last, events.at(-1)!.revision];
        last = upTo;
        this.#at(upTo, "watches", () => {
          if (this.#restores.some(({ bumped }) => after < bumped && bumped <= upTo))
            return `${name} went on across a restore`;
          const expected: Change[] = [];
          for (let at = after + 1; at <= upTo; at++) {
            expected.push(
              ...this.history.changesAt(at).filter(({ key }) => key.startsWith(prefix)),
            );
          }
          return difference(expected, events)?.concat(` in ${name}`);
        });
      },
      compacted: () => {
        if (last + 1 >= this.#compacted && !wasRestored())
          this.#fault("watches", `${name} was told that revision ${last + 1} is compacted`);
      },
      rolledBack: () => {
        if (!wasRestored()) this.#fault("watches", `${name} was told of a restore after ${last}`);
      },
    };
  }

  /** The holder of a lock wrote at this revision, so its key must be the oldest in the queue. */
  held(lock: string, key: string, revision: number): void {
    this.#at(revision, "locks", () => {
      const queue = this.history.list(`${lock}/`, revision);
      const [first] = queue.sort((a, b) => a.createRevision! - b.createRevision!);
      return first?.key === key ? undefined : `${key} held the lock of ${first?.key}`;
    });
  }

  /** The members' hashes of one revision. */
  hashed(revision: number, hashes: readonly number[]): void {
    this.#at(revision, "hashes", () =>
      new Set(hashes).size === 1 ? undefined : `the members have ${hashes.join(", ")}`,
    );
  }

  /** The operator is about to compact. */
  compacts(revision: number): void {
    this.#compacted = revision;
  }

  /** The operator has restored a revision, and raised it to `bumped`. */
  restored(revision: number, bumped: number): void {
    this.#restores.push({ last: this.history.revision, bumped });
    this.history.restore(revision, bumped);
    this.#runPending();
  }

  #explain(change: Change): void {
    const { key, value, revision } = change;
    const fault = (what: string): void => this.#fault("writes", `${lineOf(change)} ${what}`);
    if (value === undefined) {
      const hadLease = this.history.get(key, revision - 1)?.hasLease === true;
      if (!hadLease && !this.#deleted.has(key)) fault("was asked for by nobody");
      return;
    }
    const put = this.#puts.get(`${key}=${value}`);
    if (put === undefined) return fault("was asked for by nobody");
    if (put.appliedAt) fault(`was applied before, at ${put.appliedAt}`);
    if (put.refusal) fault(`was refused: ${put.refusal}`);
    put.appliedAt = revision;
  }

  /** Runs a check as soon as the history has the revision. The check returns what is wrong. */
  #at(revision: number, check: Check, faultOf: () => string | undefined): void {
    this.floor = Math.max(this.floor, revision);
    const run = (): void => {
      if (this.#restores.some(({ last, bumped }) => last < revision && revision < bumped)) {
        this.unjudged++;
        return;
      }
      this.counts.set(check, (this.counts.get(check) ?? 0) + 1);
      const fault = faultOf();
      if (fault !== undefined) this.#fault(check, `at revision ${revision}, ${fault}`);
    };
    this.#pending.push({ revision, run });
    this.#runPending();
  }

  #runPending(): void {
    const due = this.#pending.filter(({ revision }) => revision <= this.history.revision);
    this.#pending = this.#pending.filter(({ revision }) => revision > this.history.revision);
    for (const { run } of due) run();
  }

  #fault(check: Check, what: string): void {
    this.#onFault(`${check}: ${what}`);
  }
}

function difference(expected: readonly Change[], found: readonly Change[]): string | undefined {
  const [wanted, got] = [expected.map(lineOf), found.map(lineOf)];
  for (let at = 0; at < Math.max(wanted.length, got.length); at++) {
    if (wanted[at] !== got[at])
      return `expected ${wanted[at] ?? "nothing more"}, found ${got[at] ?? "nothing"}`;
  }
  return undefined;
}
