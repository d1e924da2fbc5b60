// The queue in which machines wait for their turn, and their attempts.
import { type Etcd, isPermissionDenied, type Lease, op, when } from "../../client/index.ts";
import { followWatch } from "../../client/settings/index.ts";
import {
  aliveTtlSeconds,
  attemptKeyOf,
  attemptsIn,
  encodeAttempt,
  parseAttempt,
  turnsIn,
} from "../../settings/index.ts";
import type { StoredAttempt } from "./attempts.ts";
import type { NewAttempt } from "./state.ts";

/** A program may be down while a request is made, so none may take long. */
const limit = { timeoutMs: 3000 };
/** A machine has at most two attempts, and the first healthy one deletes those at earlier changes. */
const attemptsMax = 1000;
const parallelDeletes = 32;
/** A restore can remove a key without an event, so a waiting machine reads the queue at every so many looks. */
const looksPerRead = 12;

/** Each method but `leave` throws an EtcdError if the cluster fails. All can be repeated. */
export interface Turns {
  /** Joins the queue. Returns false if the machine is in it already. `onChange` says when to ask `isMine` again. */
  readonly enter: (onChange: () => void) => Promise<boolean>;
  readonly isMine: () => Promise<boolean>;
  readonly leave: () => Promise<void>;
  readonly attempts: () => Promise<StoredAttempt[]>;
  /** Records an attempt if the machine still has the turn, and otherwise returns false. */
  readonly begin: (attempt: NewAttempt) => Promise<boolean>;
  /** Returns the revision of the record. */
  readonly record: (attempt: NewAttempt) => Promise<number>;
  /** Stores that the machine of this attempt has vanished, unless the attempt has changed since it was read. */
  readonly markInterrupted: (attempt: StoredAttempt) => Promise<void>;
  readonly remove: (attempts: readonly StoredAttempt[]) => Promise<void>;
}

/** Reads the attempts and their turns at one revision, because a machine that succeeds deletes both. */
export async function readAttempts(etcd: Etcd, folder: string): Promise<StoredAttempt[]> {
  const listing = op.list({ prefix: attemptsIn(folder) }, { limit: attemptsMax });
  const { results, revision } = await etcd.txn().then(listing).commit(limit);
  const attempts: StoredAttempt[] = [];
  for (const { key, bytes, modRevision } of results[0] ?? []) {
    const attempt = parseAttempt(bytes);
    if (attempt === undefined) continue;
    const turn = turnsIn(folder) + attempt.turn;
    const isLive = !attempt.failed && (await etcd.get(turn, { revision, ...limit })) !== undefined;
    attempts.push({ ...attempt, key, modRevision, isLive });
  }
  return attempts;
}

interface Entry {
  readonly lease: Lease;
  /** Undefined until the key is known to be stored. */
  createRevision?: number;
  /** Aborts when the machine's position may have changed. */
  watches: AbortController | undefined;
  looks: number;
  readonly onChange: () => void;
}

export class ClusterTurns implements Turns {
  readonly #etcd: Etcd;
  readonly #folder: string;
  readonly #atOnce: number;
  #entry: Entry | undefined;

  constructor(etcd: Etcd, { folder, atOnce }: { folder: string; atOnce: number }) {
    this.#etcd = etcd;
    this.#folder = folder;
    this.#atOnce = atOnce;
  }

  get #turn(): string {
    return this.#entry?.lease.id.toString(16) ?? "";
  }

  get #key(): string {
    return turnsIn(this.#folder) + this.#turn;
  }

  async enter(onChange: () => void): Promise<boolean> {
    if (this.#entry?.createRevision !== undefined) return false;
    await this.leave();
    const lease = await this.#etcd.lease({ ttlSeconds: aliveTtlSeconds, ...limit });
    const entry: Entry = { lease, watches: undefined, looks: 0, onChange };
    this.#entry = entry;
    try {
      entry.createRevision = (await this.#etcd.put(this.#key, "", { lease, ...limit })).revision;
    } catch (error) {
      // The key may have been stored all the same, and would block the queue.
      await this.leave();
      throw error;
    }
    return true;
  }

  /**
   * A machine has the turn if fewer than `atOnce` older keys exist. That cannot become true while the nearest
   * `atOnce` of them all exist, so it watches only those, and the end of a turn wakes at most that many machines.
   */
  async isMine(): Promise<boolean> {
    const entry = this.#entry;
    if (entry?.createRevision === undefined) return false;
    const isUndisturbed = entry.watches?.signal.aborted === false && entry.lease.isAlive;
    if (isUndisturbed && ++entry.looks % looksPerRead !== 0) return false;
    entry.watches?.abort();
    const ahead = op.list(
      { prefix: turnsIn(this.#folder) },
      {
        createdTo: entry.createRevision - 1,
        sort: { by: "createRevision", order: "descending" },
        limit: this.#atOnce,
      },
    );
    const read = this.#etcd.txn().if(when.present(this.#key)).then(ahead);
    const result = await read.commit(limit);
    if (!result.succeeded || !entry.lease.isAlive) {
      await this.leave();
      return false;
    }
    const [older] = result.results;
    if (older.length < this.#atOnce) return true;
    const watches = new AbortController();
    const { signal } = watches;
    entry.watches = watches;
    for (const { key } of older) {
      const watch = this.#etcd.watch(key, { signal, revision: result.revision + 1 });
      const onChange = (): void => {
        if (signal.aborted) return;
        watches.abort();
        entry.onChange();
      };
      watch.onResume(onChange);
      // A watch that fails is replaced at the next look, and not at once, in case it fails again.
      void followWatch(watch, (batch) => batch && onChange()).then(() => watches.abort());
    }
    return false;
  }

  /** If the cluster does not respond, the lease is no longer renewed, and expires. */
  async leave(): Promise<void> {
    const entry = this.#entry;
    this.#entry = undefined;
    entry?.watches?.abort();
    await entry?.lease.revoke(limit).catch(() => {});
  }

  attempts(): Promise<StoredAttempt[]> {
    return readAttempts(this.#etcd, this.#folder);
  }

  async begin(attempt: NewAttempt): Promise<boolean> {
    const txn = this.#etcd.txn().if(when.present(this.#key)).then(this.#put(attempt));
    return (await txn.commit(limit)).succeeded;
  }

  async record(attempt: NewAttempt): Promise<number> {
    return (await this.#etcd.txn().then(this.#put(attempt)).commit(limit)).revision;
  }

  async markInterrupted(stored: StoredAttempt): Promise<void> {
    const { key, modRevision, isLive: _, ...attempt } = stored;
    await this.#etcd
      .txn()
      .if(when.modRevision(key, "=", modRevision))
      .then(op.put(key, encodeAttempt({ ...attempt, interrupted: true })))
      .commit(limit);
  }

  async remove(attempts: readonly StoredAttempt[]): Promise<void> {
    const deleteUnchanged = ({ key, modRevision }: StoredAttempt) =>
      this.#etcd
        .txn()
        .if(when.modRevision(key, "=", modRevision))
        .then(op.delete(key))
        .commit(limit);
    for (let at = 0; at < attempts.length; at += parallelDeletes)
      await Promise.all(attempts.slice(at, at + parallelDeletes).map(deleteUnchanged));
  }

  #put(fields: NewAttempt) {
    const attempt = { ...fields, turn: this.#turn };
    return op.put(attemptKeyOf(this.#folder, attempt), encodeAttempt(attempt));
  }
}

/** For a machine that does not take turns. It always has the turn, and its failures hold back only itself. */
export class LocalTurns implements Turns {
  readonly #attempts = new Map<string, StoredAttempt>();

  enter = async (): Promise<boolean> => false;
  isMine = async (): Promise<boolean> => true;
  leave = async (): Promise<void> => {};
  attempts = async (): Promise<StoredAttempt[]> => [...this.#attempts.values()];
  begin = async (): Promise<boolean> => true;
  markInterrupted = async (): Promise<void> => {};

  async record(fields: NewAttempt): Promise<number> {
    const attempt = { ...fields, turn: "" };
    const key = attemptKeyOf("", attempt);
    this.#attempts.set(key, { ...attempt, key, modRevision: 0, isLive: false });
    return 0;
  }

  async remove(attempts: readonly StoredAttempt[]): Promise<void> {
    for (const { key } of attempts) this.#attempts.delete(key);
  }
}

/** For `run` without a health check. It takes turns if its roles allow that, and otherwise goes first. */
export class OptionalTurns implements Turns {
  readonly #cluster: Turns;
  readonly #local = new LocalTurns();
  readonly #onDenied: () => void;
  #goesFirst = false;

  constructor(cluster: Turns, onDenied: () => void) {
    this.#cluster = cluster;
    this.#onDenied = onDenied;
  }

  enter(onChange: () => void): Promise<boolean> {
    return this.#unlessDenied(this.#cluster.enter(onChange), () => (this.#goesFirst = true));
  }

  async isMine(): Promise<boolean> {
    return this.#goesFirst || this.#cluster.isMine();
  }

  leave(): Promise<void> {
    this.#goesFirst = false;
    return this.#cluster.leave();
  }

  async attempts(): Promise<StoredAttempt[]> {
    const stored = await this.#unlessDenied(this.#cluster.attempts(), () => []);
    return [...(await this.#local.attempts()), ...stored];
  }

  async begin(attempt: NewAttempt): Promise<boolean> {
    return this.#goesFirst || this.#cluster.begin(attempt);
  }

  record(attempt: NewAttempt): Promise<number> {
    return this.#unlessDenied(this.#cluster.record(attempt), () => this.#local.record(attempt));
  }

  markInterrupted(attempt: StoredAttempt): Promise<void> {
    return this.#cluster.markInterrupted(attempt);
  }

  async remove(attempts: readonly StoredAttempt[]): Promise<void> {
    await this.#local.remove(attempts);
    const stored = attempts.filter(({ modRevision }) => modRevision > 0);
    await this.#unlessDenied(this.#cluster.remove(stored), () => {});
  }

  #unlessDenied<Value>(
    request: Promise<Value>,
    otherwise: () => Value | Promise<Value>,
  ): Promise<Value> {
    return request.catch((error: unknown) => {
      if (!isPermissionDenied(error)) throw error;
      this.#onDenied();
      return otherwise();
    });
  }
}
