// The leases that puts with `ttlSeconds` were given. When this client replaces or deletes such a key, its
// empty lease is revoked. It would otherwise stay in the cluster for its whole TTL.
import { latin1FromBytes } from "../../base/index.ts";
import { contains, type KeyRange } from "../keys.ts";
import { methods, type Wire } from "../wire/index.ts";

/** Beyond this many, the oldest are left to end by their TTL. */
const leasesMax = 10_000;
const timeoutMs = 10_000;
/** A lease that ends so soon is not worth two calls. */
const ttlSecondsMin = 60;

export class TtlLeases {
  readonly #wire: Wire;
  readonly #byKey = new Map<string, { readonly key: Uint8Array; readonly id: bigint }>();
  readonly #replaced = new Set<bigint>();

  constructor(wire: Wire) {
    this.#wire = wire;
  }

  /** Notes that a key was put with a lease of its own. */
  add(key: Uint8Array, id: bigint, ttlSeconds: number): void {
    this.#release(latin1FromBytes(key));
    if (ttlSeconds < ttlSecondsMin) return;
    this.#byKey.set(latin1FromBytes(key), { key: Uint8Array.from(key), id });
    if (this.#byKey.size > leasesMax) this.#byKey.delete(this.#byKey.keys().next().value!);
  }

  /** Notes that these keys were deleted. */
  remove(range: KeyRange): void {
    if (this.#byKey.size === 0) return;
    if (range.rangeEnd.length === 0) return this.#release(latin1FromBytes(range.key));
    for (const [name, { key }] of this.#byKey) if (contains(range, key)) this.#release(name);
  }

  #release(name: string): void {
    const { id } = this.#byKey.get(name) ?? {};
    this.#byKey.delete(name);
    if (id === undefined || this.#replaced.size >= leasesMax) return;
    if (this.#replaced.add(id).size === 1) void this.#revokeReplaced();
  }

  /** One at a time, and never rejects. After a failure the leases end by their TTL. */
  async #revokeReplaced(): Promise<void> {
    try {
      for (const ID of this.#replaced) {
        // The key may still have the lease, or somebody may have given it to another key.
        const { TTL, keys } = await this.#wire.call(
          methods.leaseTimeToLive,
          { ID, keys: true },
          { timeoutMs },
        );
        if (TTL > 0 && keys.length === 0)
          await this.#wire.call(methods.leaseRevoke, { ID }, { timeoutMs });
        this.#replaced.delete(ID);
      }
    } catch {
      this.#replaced.clear();
    }
  }
}
