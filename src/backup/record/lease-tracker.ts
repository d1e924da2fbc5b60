// Leases for the journal. A watch names the lease of each key, but reports no grant, TTL or revocation.
import { type Id64, id64Hex } from "../../base/index.ts";
import { forEachConcurrently } from "../waiting.ts";
import type { Journal } from "./journal.ts";
import type { Source } from "./source.ts";

const parallelLookups = 16;
/** Lookups per round for leases that no new key names. */
const listedLookupsMax = 100;

export class LeaseTracker {
  readonly #source: Source;
  readonly #journal: Journal;
  /** The leases that are known, each with the number of the last listing begun before it was seen. */
  readonly #known = new Map<Id64, number>();
  /** Leases whose TTL has not been fetched yet. */
  readonly #used = new Set<Id64>();
  readonly #listed = new Set<Id64>();
  #listings = 0;

  constructor(source: Source, journal: Journal) {
    this.#source = source;
    this.#journal = journal;
  }

  get count(): number {
    return this.#known.size;
  }

  /** A key was put with this lease. */
  use(id: Id64): void {
    if (!this.#known.has(id) || this.#listed.delete(id)) {
      this.#used.add(id);
      // The open batch may hold the end of an earlier lease with this id.
      delete this.#journal.note().leases[id64Hex(id)];
    }
    this.#known.set(id, this.#listings);
  }

  /** Records the TTLs of new leases. */
  async lookUp(): Promise<void> {
    const ids = [...this.#used];
    const limit = ids.length + listedLookupsMax;
    this.#used.clear();
    for (const id of this.#listed) {
      this.#listed.delete(id);
      if (ids.push(id) === limit) break;
    }
    await forEachConcurrently(ids, parallelLookups, async (id) => {
      const ttl = await this.#source.grantedTtl(id);
      if (ttl > 0 && this.#known.has(id)) this.#journal.note().leases[id64Hex(id)] = ttl;
    });
  }

  /**
   * Finds leases without keys, and leases that have ended. `catchUp` resolves when the journal has all
   * changes made so far: the end of a lease must be recorded after the deletion of its keys.
   */
  async list(catchUp: () => Promise<void>): Promise<void> {
    const listing = ++this.#listings;
    const alive = await this.#source.leases();
    if (alive.size === 0 && this.#known.size === 0) return;
    await catchUp();
    for (const id of alive) {
      if (!this.#known.has(id)) this.#listed.add(id);
      this.#known.set(id, listing);
    }
    for (const [id, seen] of this.#known) {
      if (seen === listing) continue;
      this.#known.delete(id);
      this.#listed.delete(id);
      this.#journal.note().leases[id64Hex(id)] = 0;
    }
  }
}
