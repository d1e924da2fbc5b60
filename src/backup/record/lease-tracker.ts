// Records leases in the journal. A watch reports the lease ID of each key, but no grants, TTLs or
// revocations. The tracker therefore looks up the TTL of each new lease, and lists the leases
// regularly to find those that have ended.
import { type Id64 } from "../../base/index.ts";
import { forEachConcurrently } from "../waiting.ts";
import type { Journal } from "./journal.ts";
import type { Source } from "./source.ts";

const parallelLookups = 16;
/** Limits the TTL lookups per round for leases that were found by a listing and not on a new key. */
const listedLookupsMax = 100;

export class LeaseTracker {
  readonly #source: Source;
  readonly #journal: Journal;
  /**
   * The known leases. Each maps to the number of the last listing that had begun when it was seen,
   * so that a listing which began earlier does not take it for ended.
   */
  readonly #known = new Map<Id64, number>();
  /** Leases whose TTL has not been fetched yet: those seen on a key, and those only listed. */
  readonly #used = new Set<Id64>();
  readonly #listed = new Set<Id64>();
  #listings = 0;
  #listing = Promise.resolve();
  /** The first listing that must record the whole list. */
  #fullListing: number | undefined = 1;

  constructor(source: Source, journal: Journal) {
    this.#source = source;
    this.#journal = journal;
  }

  get count(): number {
    return this.#known.size;
  }

  /** Notes that a key was put with this lease. */
  use(id: Id64): void {
    if (!this.#known.has(id) || this.#listed.delete(id)) this.#used.add(id);
    this.#known.set(id, this.#listings);
  }

  /**
   * Makes the next listing record the whole list. A snapshot or an earlier run may hold leases that ended
   * before this tracker saw them.
   */
  requestFullListing(): void {
    this.#fullListing = this.#listings + 1;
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
      if (ttl > 0 && this.#known.has(id)) this.#journal.addLease(id, ttl);
    });
  }

  /**
   * Finds leases without keys, and leases that have ended. `catchUp` resolves when the journal has all
   * changes made so far: the end of a lease must be recorded after the deletion of its keys.
   */
  list(catchUp: () => Promise<void>): Promise<void> {
    // Listings run one at a time. An older one would treat leases that only a newer one saw as
    // ended.
    const list = (): Promise<void> => this.#list(catchUp);
    return (this.#listing = this.#listing.then(list, list));
  }

  async #list(catchUp: () => Promise<void>): Promise<void> {
    const listing = ++this.#listings;
    const alive = await this.#source.leases();
    const isFull = listing >= (this.#fullListing ?? Infinity);
    if (alive.size === 0 && this.#known.size === 0 && !isFull) return;
    await catchUp();
    for (const id of alive) {
      if (!this.#known.has(id)) this.#listed.add(id);
      this.#known.set(id, listing);
    }
    for (const [id, seen] of this.#known) {
      if (seen === listing) continue;
      this.#known.delete(id);
      this.#listed.delete(id);
      this.#journal.addLease(id, 0);
    }
    if (!isFull) return;
    this.#journal.keepOnlyLeases([...this.#known.keys()]);
    if (listing >= this.#fullListing!) this.#fullListing = undefined;
  }
}
