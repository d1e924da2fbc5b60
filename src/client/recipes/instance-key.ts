// Writes the key of a registered instance, so that the last value wins.
//
// A put that got no response may still be applied, even after later puts. For example, "warming"
// stalls at one member and is retried at another, "ready" follows, and then the first member wakes
// up. Each put therefore compares the key's revision with the one read just before it, so that the
// delayed attempt fails its comparison.
//
// A comparison requires read permission, so a user who may only write gets a plain put. If that
// gets no response, the instance moves to a new lease and revokes the old one, so that the delayed
// attempt fails with "lease not found".
import { equalBytes } from "../../base/index.ts";
import { Code } from "../../core/errors/index.ts";
import { isLeaseNotFound, isOutcomeUnknown, isPermissionDenied } from "../error.ts";
import { type Bytes, type Scope, toBytes } from "../keys.ts";
import type { Kv } from "../kv.ts";
import type { Lease } from "../lease/lease.ts";
import type { CallOptions } from "../options.ts";
import { type Pair, pairOf } from "../pair.ts";
import type { Retries } from "../retries.ts";
import { type Session, unlimited } from "../session.ts";
import { waitForChange } from "../watch/wait-for-change.ts";
import { abortable, methods } from "../wire/index.ts";

export interface RegistryDeps {
  readonly kv: Pick<Kv, "lease" | "put">;
  readonly session: Session;
  readonly scope: Scope;
}

interface Upkeep {
  readonly retries: Retries;
  /** True if an earlier run has failed, so that changes of the key may have been missed. */
  readonly isRetry: boolean;
  readonly onListed: () => void;
}

/** The pause after the key was put again, so that two processes with one id do not fight. */
const retryMs = 1000;

export class InstanceKey {
  readonly #deps: RegistryDeps;
  readonly #key: string;
  /** Wrapped in an object, so that two updates with the same bytes can be told apart by identity. */
  #value: { readonly bytes: Uint8Array };
  /** The last put that the cluster has confirmed. */
  #written:
    | { readonly value: object; readonly lease: Lease; readonly revision: number }
    | undefined;
  /** The write that is under way. It never rejects. */
  #writing: Promise<unknown> | undefined;
  /** The leases of plain puts that may still be applied. */
  readonly #leasesToRevoke = new Set<Lease>();

  constructor(deps: RegistryDeps, key: string, value: Bytes) {
    this.#deps = deps;
    this.#key = key;
    this.#value = { bytes: toBytes(value) };
  }

  /**
   * Sets the value that all later writes store. Returns a function that undoes this, unless a newer
   * value was set.
   */
  setValue(value: Bytes): () => void {
    const [before, own] = [this.#value, { bytes: toBytes(value) }];
    this.#value = own;
    return () => {
      if (this.#value === own) this.#value = before;
    };
  }

  /**
   * Stores the latest value, after the write that is under way. If the lease is not alive afterwards,
   * the caller must write again with a new one.
   */
  async write(lease: Lease, options: CallOptions): Promise<void> {
    const { session } = this.#deps;
    using limit = session.abortScope([options.signal], options.timeoutMs ?? session.timeoutMs);
    const { signal } = limit;
    while (this.#writing !== undefined) await abortable(this.#writing, signal);
    if (this.#written?.value === this.#value && this.#written.lease === lease) return;
    const writing = this.#writeAndRevoke(lease, { ...options, signal });
    this.#writing = Promise.allSettled([writing]).then(() => (this.#writing = undefined));
    await writing;
  }

  /** Puts the key again whenever it is deleted or has missed an update. It runs until it throws. */
  async keepListed(lease: Lease, { retries, isRetry, onListed }: Upkeep): Promise<never> {
    const { session, scope, kv } = this.#deps;
    const signal = lease.lost;
    const request = { key: scope.key(this.#key) };
    for (let mayHaveMissed = isRetry || this.#written?.value !== this.#value; ;) {
      const { kvs, header } = await session.send(methods.range, request, { signal, ...unlimited });
      const pair = pairOf(kvs[0], scope);
      if (pair !== undefined && !this.#isOutdated(pair, lease, { mayHaveMissed })) {
        onListed();
        const from = { revision: header?.revision ?? 0, signal, retries };
        mayHaveMissed = (await waitForChange(session.watches, request, from)) === "unknown";
        continue;
      }
      await kv
        .put(this.#key, this.#value.bytes, { lease, signal, ifUnchanged: pair })
        .catch((error: unknown) => {
          // Give the lease up now. Its next renewal would find out only after a third of the TTL.
          if (isLeaseNotFound(error)) lease.release();
          throw error;
        });
      await session.sleep(retryMs, signal);
    }
  }

  #isOutdated(pair: Pair, lease: Lease, { mayHaveMissed }: { mayHaveMissed: boolean }): boolean {
    // A key with another lease belongs to a later registration of this id.
    if (pair.lease !== lease.id || equalBytes(pair.bytes, this.#value.bytes)) return false;
    // If the key was deleted, a delayed copy of the put that created it passes its comparison
    // again.
    const wasCreatedAgain = pair.version === 1 && pair.modRevision > (this.#written?.revision ?? 0);
    return mayHaveMissed || wasCreatedAgain;
  }

  async #writeAndRevoke(lease: Lease, options: CallOptions): Promise<void> {
    await this.#put(lease, options);
    if (this.#leasesToRevoke.size === 0 || !lease.isAlive) return;
    for (const old of this.#leasesToRevoke) {
      await old.revoke(options);
      this.#leasesToRevoke.delete(old);
    }
    // A late copy may have moved the key back to the old lease, just before that was revoked.
    await this.#put(lease, options);
  }

  async #put(lease: Lease, options: CallOptions): Promise<void> {
    const { session, scope, kv } = this.#deps;
    const key = scope.key(this.#key);
    for (;;) {
      const found = await session
        .send(methods.range, { key, keysOnly: true }, options)
        .catch((error: unknown) => {
          if (!isPermissionDenied(error)) throw error;
        });
      if (found === undefined) return await this.#putWithoutComparison(lease, options);
      const value = this.#value;
      const guarded = { ...options, lease, ifUnchanged: pairOf(found.kvs[0], scope) };
      const outcome = await kv.put(this.#key, value.bytes, guarded).catch((error: unknown) => {
        // The retry has failed its comparison, perhaps because the first attempt was applied.
        if (!isOutcomeUnknown(error) || error.code !== Code.Unknown) throw error;
      });
      if (!lease.isAlive) return;
      if (outcome?.written !== true) continue;
      this.#written = { value, lease, revision: outcome.revision };
      return;
    }
  }

  async #putWithoutComparison(lease: Lease, options: CallOptions): Promise<void> {
    const { session, scope } = this.#deps;
    const value = this.#value;
    const request = { key: scope.key(this.#key), value: value.bytes, lease: lease.id };
    const onUnknownOutcome = (): void => {
      this.#leasesToRevoke.add(lease);
      lease.release();
    };
    const { header } = await session.send(methods.put, request, options, { onUnknownOutcome });
    this.#written = { value, lease, revision: header?.revision ?? 0 };
  }
}
