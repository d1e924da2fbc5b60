// Tracks the keys that one lease has in wait queues. A restore can bring back a key that has left
// its queue, and that key would then block the queue as long as the lease is alive. Such keys are
// therefore deleted after each reconnection.
import { id64Hex, latin1FromBytes } from "../../base/index.ts";
import type { Scope } from "../keys.ts";
import type { Lease } from "../lease/lease.ts";
import { Retries } from "../retries.ts";
import type { Session } from "../session.ts";
import { methods, onAbort } from "../wire/index.ts";
import { deleteIfPresent } from "./wait-queue.ts";

const byLease = new WeakMap<Lease, LeaseKeys>();

export class LeaseKeys {
  readonly #session: Session;
  readonly #lease: Lease;
  /** The keys of holders and waiters. */
  readonly #inUse = new Set<string>();
  /** The first key has no number suffix. Only its full name distinguishes it from the user's keys. */
  #first: string | undefined;
  #count = 0;
  #isFollowing = false;
  #isCleaning = false;
  #needsCleaning = false;

  private constructor(session: Session, lease: Lease) {
    this.#session = session;
    this.#lease = lease;
  }

  static of(session: Session, lease: Lease): LeaseKeys {
    let keys = byLease.get(lease);
    if (keys === undefined) byLease.set(lease, (keys = new LeaseKeys(session, lease)));
    return keys;
  }

  /**
   * Returns a new key in the queue `name`. Keys are never reused, so callers that share a lease
   * exclude each other.
   */
  add(scope: Scope, name: string): string {
    const number = ++this.#count === 1 ? "" : `-${this.#count}`;
    const key = `${name}/${id64Hex(this.#lease.id)}${number}`;
    const stored = latin1FromBytes(scope.key(key));
    this.#first ??= stored;
    this.#inUse.add(stored);
    return key;
  }

  /** Notes that a key, with the prefix of its namespace, has left its queue for good. */
  remove(key: Uint8Array): void {
    this.#inUse.delete(latin1FromBytes(key));
    if (this.#isFollowing || !this.#lease.isAlive) return;
    this.#isFollowing = true;
    const { wire } = this.#session;
    const readiness = (): boolean[] => wire.statuses.map(({ state }) => state === "ready");
    let before = readiness();
    const unsubscribe = wire.onChange(() => {
      const now = readiness();
      const hasReconnected = now.some((isReady, at) => isReady && before[at] !== true);
      before = now;
      if (hasReconnected) void this.#clean();
    });
    onAbort(this.#lease.lost, unsubscribe);
  }

  async #clean(): Promise<void> {
    this.#needsCleaning = true;
    if (this.#isCleaning) return;
    this.#isCleaning = true;
    while (this.#needsCleaning) {
      this.#needsCleaning = false;
      // This fails if the lease is lost, the client is closed, or the user may not read all keys of
      // the lease.
      await this.#deleteRemoved().catch(() => {});
    }
    this.#isCleaning = false;
  }

  async #deleteRemoved(): Promise<void> {
    const session = this.#session;
    const options = { signal: this.#lease.lost, retries: new Retries(session.wire) };
    const request = { ID: this.#lease.id, keys: true };
    const { keys } = await session.retry(methods.leaseTimeToLive, request, options);
    for (const key of keys.filter((one) => this.#wasRemoved(latin1FromBytes(one)))) {
      await deleteIfPresent((txn) => session.retry(methods.txn, txn, options), key);
    }
  }

  #wasRemoved(key: string): boolean {
    if (this.#inUse.has(key)) return false;
    const number = Number(new RegExp(`/${id64Hex(this.#lease.id)}-(\\d+)$`).exec(key)?.[1]);
    return key === this.#first || (number >= 2 && number <= this.#count);
  }
}
