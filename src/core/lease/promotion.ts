// Spreads the deadlines that a new leader gives its leases.

const spreadFrom = 1000;
const perSecondMax = 750;

/**
 * Computes the deadlines that a new primary gives its leases (lessor.Promote). As in etcd, it spreads them
 * so that at most 750 leases expire in a second.
 */
export class Promotion<Lease> {
  /** The moment from which the leases' time counts. */
  readonly startMs: number;
  readonly #leases: Iterator<Lease>;
  readonly #isSpread: boolean;
  /** The number of leases that expire in each second. */
  readonly #counts = new Map<number, number>();
  /** Maps a full second to the next one that is not full. */
  readonly #later = new Map<number, number>();

  constructor(startMs: number, leases: ReadonlyMap<unknown, Lease>) {
    this.startMs = startMs;
    this.#leases = leases.values();
    this.#isSpread = leases.size >= spreadFrom;
  }

  /** Returns the next lease, including those granted since the start; undefined at the end. */
  next(): Lease | undefined {
    const { done, value } = this.#leases.next();
    return done === true ? undefined : value;
  }

  /** Returns the expiry for a lease with `leftMs` remaining. It may be later, but never earlier. */
  schedule(leftMs: number): number {
    const atMs = this.startMs + leftMs;
    if (!this.#isSpread) return atMs;
    const wanted = Math.floor(atMs / 1000);
    let second = this.#later.get(wanted) ?? wanted;
    let count = this.#counts.get(second) ?? 0;
    while (count >= perSecondMax) count = this.#counts.get(++second) ?? 0;
    this.#counts.set(second, count + 1);
    if (second === wanted) return atMs;
    this.#later.set(wanted, second);
    return (second + count / perSecondMax) * 1000;
  }
}
