// The queue behind locks, semaphores and elections. Each waiter has a leased key below the name, and
// the oldest keys have their turn. Go's concurrency package uses the same keys, so both kinds of
// program exclude each other.
import { id64Hex } from "../../base/index.ts";
import { Code } from "../../core/errors/index.ts";
import { when } from "../conditions.ts";
import { isCompacted } from "../error.ts";
import type { Bytes, Target } from "../keys.ts";
import type { Lease } from "../lease/lease.ts";
import type { Namespace } from "../namespace.ts";
import { op } from "../operations.ts";
import type { Pair } from "../pair.ts";
import { retryUntilAborted, type Session } from "../session.ts";
import { abortedError, CallError } from "../wire/index.ts";

export interface LockOptions {
  /** Ends the waiting; what is held already stays. */
  readonly signal?: AbortSignal | undefined;
  /** Ends the waiting with DeadlineExceeded. Without it the line is as long as it is. */
  readonly timeoutMs?: number | undefined;
  /** How long others wait when this process falls silent: 30 s by default. */
  readonly ttlSeconds?: number | undefined;
  /** Lines up with this lease, instead of one of its own. */
  readonly lease?: Lease | undefined;
}

export interface QueueEntry {
  readonly key: string;
  readonly createRevision: number;
  readonly lease: Lease;
  readonly ownsLease: boolean;
}

const ttlSecondsDefault = 30;

const isOutage = (error: unknown): boolean =>
  error instanceof CallError &&
  (error.code === Code.DeadlineExceeded || error.code === Code.Unavailable);

export class WaitQueue {
  readonly space: Namespace;
  readonly #session: Session;
  readonly #name: string;
  /** Number of places at the front that have their turn together. */
  readonly #turns: number;

  constructor(session: Session, space: Namespace, name: string, turns = 1) {
    this.#session = session;
    this.space = space;
    this.#name = name;
    this.#turns = turns;
  }

  /**
   * Resolves when it is this one's turn, and leaves nothing behind when it fails. If an outage ends the
   * waiter's own lease, it lines up again with a new one.
   */
  async join(value: Bytes, options: LockOptions): Promise<QueueEntry> {
    const { signal, end } = this.#session.limit([options.signal], options.timeoutMs);
    try {
      // The first grant has a call's time limit, so a wrong endpoint does not look like a long line.
      let lease = await this.#leaseFor(options);
      for (;;) {
        try {
          return (await this.#lineUp(value, lease, { lease: options.lease, signal }, true))!;
        } catch (error) {
          if (options.lease !== undefined || signal.aborted || !isOutage(error)) throw error;
        }
        lease = await this.#leaseFor({ ...options, ...retryUntilAborted(signal) });
      }
    } finally {
      end();
    }
  }

  /** Undefined when others are first. */
  async joinIfFree(value: Bytes, options: LockOptions): Promise<QueueEntry | undefined> {
    return this.#lineUp(value, await this.#leaseFor(options), options, false);
  }

  async #leaseFor(options: LockOptions): Promise<Lease> {
    const { lease, ttlSeconds = ttlSecondsDefault, signal, timeoutMs } = options;
    return lease ?? (await this.space.lease({ ttlSeconds, signal, timeoutMs }));
  }

  async #lineUp(
    value: Bytes,
    lease: Lease,
    options: LockOptions,
    waits: boolean,
  ): Promise<QueueEntry | undefined> {
    const ownsLease = options.lease === undefined;
    const key = `${this.#name}/${id64Hex(lease.id)}`;
    const limit = this.#session.limit([lease.lost, options.signal], options.timeoutMs);
    let hasTurn = false;
    try {
      const createRevision = await this.#enter(key, value, lease, limit.signal);
      const entry = { key, createRevision, lease, ownsLease };
      hasTurn = await this.#turn(entry, limit.signal, waits);
      return hasTurn ? entry : undefined;
    } catch (error) {
      throw lease.lost.aborted ? lease.lost.reason : error;
    } finally {
      limit.end();
      if (!hasTurn) await this.#leave(key, lease, ownsLease);
    }
  }

  async #enter(key: string, value: Bytes, lease: Lease, signal: AbortSignal): Promise<number> {
    const txn = this.space
      .txn()
      .if(when.absent(key))
      .then(op.put(key, value, { lease }));
    const { succeeded, revision, results } = await txn
      .else(op.get(key))
      .commit(retryUntilAborted(signal));
    // It was there: this lease lined up before, or the answer to the first attempt was lost.
    return succeeded ? revision : (results[0]?.createRevision ?? revision);
  }

  async #leave(key: string, lease: Lease, ownsLease: boolean): Promise<void> {
    if (ownsLease) await lease[Symbol.asyncDispose]();
    else await this.space.delete(key, { idempotent: true }).catch(() => {});
  }

  async #turn(entry: QueueEntry, signal: AbortSignal, waits: boolean): Promise<boolean> {
    for (;;) {
      const { older, revision } = await this.#olderThan(entry, signal);
      if (older.length < this.#turns) break;
      if (!waits) return false;
      // With one turn, watch only the predecessor, so that a release wakes only one waiter.
      const target = this.#turns === 1 ? older[0]!.keyBytes : { prefix: `${this.#name}/` };
      await this.#deletion(target, revision, signal);
    }
    // Somebody may have deleted the key while it waited.
    const pair = await this.space.get(entry.key, retryUntilAborted(signal));
    if (pair?.createRevision === entry.createRevision) return true;
    throw new CallError(Code.Aborted, `the key ${entry.key} was deleted while it waited`);
  }

  async #deletion(target: Target, revision: number, signal: AbortSignal): Promise<void> {
    try {
      const from = { revision: revision + 1, only: "delete", signal } as const;
      for await (const _ of this.space.watch(target, from)) return;
    } catch (error) {
      // The history is gone, but the caller can read the current queue.
      if (isCompacted(error)) return;
      throw error;
    }
    throw abortedError(signal);
  }

  /** The older keys that matter, newest first. */
  async #olderThan(
    { createRevision }: QueueEntry,
    signal: AbortSignal,
  ): Promise<{ older: readonly Pair[]; revision: number }> {
    const listing = this.space.list(
      { prefix: `${this.#name}/` },
      {
        limit: this.#turns,
        createdTo: createRevision - 1,
        sort: { by: "createRevision", order: "descending" },
        ...retryUntilAborted(signal),
      },
    );
    const { pairs, revision } = await listing.first();
    return { older: pairs, revision };
  }
}
