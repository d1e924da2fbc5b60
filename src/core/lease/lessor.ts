// The leases of a cluster and the keys attached to them (etcd's lease.lessor). Granting, revoking and
// attaching are replicated: every member does them in log order. Only the leader, the primary
// lessor, knows expiry times; it proposes revocations and never deletes by itself.
import {
  bytesFromLatin1,
  exponentialBounds,
  Histogram,
  type Id64,
  id64Signed,
  latin1FromBytes,
  MinHeap,
} from "../../base/index.ts";
import { errors } from "../errors/index.ts";
import { DeadlineHeap } from "./deadline-heap.ts";
import { Promotion } from "./promotion.ts";

/** The largest TTL that etcd accepts, in seconds. */
const leaseTtlMax = 9_000_000_000;

/** Leases whose deadline a new leader resets in one step of a few milliseconds. */
const promotedAtOnce = 10_000;

interface Lease {
  readonly id: Id64;
  /** Seconds granted. */
  readonly ttl: number;
  /** Seconds left at the last checkpoint; 0 when none was made. */
  remainingTtl: number;
  /** The deadline in milliseconds, not counting stalls. It is Infinity except on the primary. */
  expiryMs: number;
  /** The time of its entry in the heap of expiries. An entry with another time is outdated. */
  dueMs: number;
  /**
   * The attached keys as latin1 text. The set is created lazily, because most leases of a large
   * table have no keys.
   */
  keys: Set<string> | undefined;
}

const deadlines = (): DeadlineHeap<Lease> => new DeadlineHeap();

/**
 * A lease's state at a renewal. `checkpointed`: its checkpoint must be cleared through the log first,
 * or the next leader would resume from it. `expired`: it is being revoked.
 */
export type LeaseStatus = "unknown" | "expired" | "checkpointed" | "alive";

/** A lease's remaining time, which is replicated to all members. */
export interface LeaseCheckpointed {
  readonly id: Id64;
  readonly remainingTtl: number;
}

export interface LessorOptions {
  /** Seconds: ceil(1.5 × election timeout) of this member. */
  readonly minTtl: number;
  /** How often the primary replicates a long lease's remaining time; undefined for never. */
  readonly checkpointIntervalMs?: number | undefined;
  /** Whether checkpoints are kept on disk whatever the cluster's version. */
  readonly persistsCheckpoints?: boolean | undefined;
}

interface Expiry {
  readonly id: Id64;
  readonly expiryMs: number;
}

/** A sorted list of leases, and the position of the next one. */
interface Run {
  readonly leases: readonly Expiry[];
  at: number;
}

/** The leases that one step sorts or lists. */
const stepLeases = 2048;

function compareExpiry(a: Expiry, b: Expiry): number {
  if (a.expiryMs !== b.expiryMs) return a.expiryMs < b.expiryMs ? -1 : 1;
  return compareSigned(a.id, b.id);
}

export interface LeaseView {
  readonly id: Id64;
  readonly grantedTtl: number;
  /** The whole seconds left, as TimeToLive reports them. It may be negative during a revocation. */
  readonly remainingSeconds: number;
}

/** A lease as the backend keeps it (bucket `lease`). */
export interface LeaseRecord {
  readonly id: Id64;
  readonly ttl: number;
  readonly remainingTtl: number;
}

export class Lessor {
  readonly #minTtl: number;
  readonly #checkpointIntervalMs: number | undefined;
  /** Whether checkpoints are kept on disk whatever the cluster's version. */
  readonly persistsCheckpoints: boolean;
  #leases = new Map<Id64, Lease>();
  #leaseOfKey = new Map<string, Lease>();
  #expiries = deadlines();
  #checkpoints = deadlines();
  /**
   * Leases reported as expired. Their revocation may already be in the log, so excluding a stall
   * from their time must not make them renewable again.
   */
  readonly #revoking = new Set<Lease>();
  #primary = false;
  #promotion: Promotion<Lease> | undefined;
  /** Total time that the member was stalled. No client could renew then, so lease time excludes it. */
  #standstillMs = 0;
  /** Counts since the start, for the etcd_debugging_lease_* metrics. */
  readonly counts = {
    granted: 0,
    revoked: 0,
    renewed: 0,
    ttlSeconds: new Histogram(exponentialBounds(1, 2, 24)),
  };

  constructor(options: LessorOptions) {
    this.#minTtl = options.minTtl;
    this.#checkpointIntervalMs = options.checkpointIntervalMs;
    this.persistsCheckpoints = options.persistsCheckpoints ?? false;
  }

  get isPrimary(): boolean {
    return this.#primary;
  }

  get size(): number {
    return this.#leases.size;
  }

  has(id: Id64): boolean {
    return this.#leases.has(id);
  }

  /** Grants a lease, raising a short TTL to the minimum. The caller stores the record. */
  grant(id: Id64, ttl: number, nowMs: number): LeaseRecord {
    if (id === 0n) throw errors.leaseNotFound();
    if (ttl > leaseTtlMax) throw errors.leaseTTLTooLarge();
    if (this.#leases.has(id)) throw errors.leaseExist();
    const lease = this.#add({ id, ttl: Math.max(ttl, this.#minTtl), remainingTtl: 0 });
    if (this.#primary) this.#begin(lease, this.#leaseTime(nowMs), lease.ttl * 1000);
    this.counts.granted++;
    this.counts.ttlSeconds.observe(lease.ttl);
    return { id, ttl: lease.ttl, remainingTtl: 0 };
  }

  #add(record: LeaseRecord): Lease {
    const lease: Lease = { ...record, expiryMs: Infinity, dueMs: Infinity, keys: undefined };
    this.#leases.set(record.id, lease);
    return lease;
  }

  /** Loads the leases from the backend's records. Their keys are attached afterwards. */
  restore(records: Iterable<LeaseRecord>): void {
    this.#leases.clear();
    this.#leaseOfKey.clear();
    this.#forgetTimes();
    this.restoreMore(records);
  }

  /** Continues `restore` with more records, so that a large table can be loaded in steps. */
  restoreMore(records: Iterable<LeaseRecord>): void {
    for (const record of records) {
      this.#add({ ...record, ttl: Math.max(record.ttl, this.#minTtl) });
    }
  }

  /** Replaces all leases and keys by those of `other`, which must not be used afterwards. */
  replaceBy(other: Lessor): void {
    this.#leases = other.#leases;
    this.#leaseOfKey = other.#leaseOfKey;
    this.#forgetTimes();
  }

  /** How many keys are attached to a lease; 0 when it is unknown. */
  keyCount(id: Id64): number {
    return this.#leases.get(id)?.keys?.size ?? 0;
  }

  /** A lease's keys in no order, as latin1 text, which compares as their bytes do. */
  keyTexts(id: Id64): string[] {
    return [...(this.#leases.get(id)?.keys ?? [])];
  }

  /** Keys to delete, in byte order; throws when the lease is unknown. */
  keysToRevoke(id: Id64): Uint8Array[] {
    const lease = this.#leases.get(id);
    if (lease === undefined) throw errors.leaseNotFound();
    // latin1 text compares by its bytes.
    return [...(lease.keys ?? [])].toSorted().map(bytesFromLatin1);
  }

  /** Forgets a lease whose keys are deleted. */
  drop(id: Id64): void {
    const lease = this.#leases.get(id);
    if (lease === undefined) return;
    this.counts.revoked++;
    for (const key of lease.keys ?? []) this.#leaseOfKey.delete(key);
    this.#leases.delete(id);
    lease.expiryMs = Infinity;
    lease.keys = undefined;
    this.#revoking.delete(lease);
    const isThere = (one: Lease): boolean => this.#leases.get(one.id) === one;
    this.#expiries.ended(isThere);
    this.#checkpoints.ended(isThere);
  }

  /** Attaches a key to lease `id`, or detaches it from its lease if `id` is 0. */
  setLease(key: Uint8Array, id: Id64): void {
    const text = latin1FromBytes(key);
    const before = this.#leaseOfKey.get(text);
    if (before?.id === id) return;
    before?.keys?.delete(text);
    const lease = id === 0n ? undefined : this.#leases.get(id);
    if (lease === undefined) {
      this.#leaseOfKey.delete(text);
      return;
    }
    (lease.keys ??= new Set()).add(text);
    this.#leaseOfKey.set(text, lease);
  }

  leaseOf(key: Uint8Array): Id64 {
    return this.#leaseOfKey.get(latin1FromBytes(key))?.id ?? 0n;
  }

  /** Yields a lease's keys, creating each on demand. */
  *eachKeyOf(id: Id64): Generator<Uint8Array, void> {
    for (const text of this.keyTexts(id)) yield bytesFromLatin1(text);
  }

  keysOf(id: Id64): Uint8Array[] {
    return [...(this.#leases.get(id)?.keys ?? [])].map(bytesFromLatin1);
  }

  /** The lease's state for a renewal on the primary. */
  status(id: Id64, nowMs: number): LeaseStatus {
    const lease = this.#leases.get(id);
    if (lease === undefined) return "unknown";
    if (this.#isExpired(lease, this.#leaseTime(nowMs))) return "expired";
    const isCheckpointed = this.#checkpointIntervalMs !== undefined && lease.remainingTtl > 0;
    return isCheckpointed ? "checkpointed" : "alive";
  }

  /**
   * Renews a lease. Returns undefined if it is unknown or expired, or if this is not the primary.
   */
  renew(id: Id64, nowMs: number): { readonly ttl: number } | undefined {
    const lease = this.#leases.get(id);
    const now = this.#leaseTime(nowMs);
    if (lease === undefined || !this.#primary || this.#isExpired(lease, now)) return undefined;
    // A lease that the promotion has not reached yet gets its deadline and checkpoint now.
    if (lease.expiryMs === Infinity) this.#begin(lease, now, lease.ttl * 1000);
    else lease.expiryMs = now + lease.ttl * 1000;
    // A promotion may have given it more than its TTL.
    if (lease.expiryMs < lease.dueMs) this.#scheduleExpiry(lease, lease.expiryMs);
    this.counts.renewed++;
    return { ttl: lease.ttl };
  }

  /**
   * Records a lease's remaining time on every member (LeaseCheckpoint). The expiry stays the same; a
   * later primary resumes from this value.
   */
  checkpoint(id: Id64, remainingTtl: number, nowMs: number): LeaseRecord | undefined {
    const lease = this.#leases.get(id);
    if (lease === undefined) return undefined;
    lease.remainingTtl = remainingTtl;
    if (this.#primary) this.#scheduleCheckpoint(lease, this.#leaseTime(nowMs));
    return { id, ttl: lease.ttl, remainingTtl };
  }

  /** Returns up to `limit` leases that are due for a checkpoint. */
  checkpointsDue(nowMs: number, limit: number): LeaseCheckpointed[] {
    const now = this.#leaseTime(nowMs);
    const due: LeaseCheckpointed[] = [];
    while (due.length < limit) {
      const first = this.#checkpoints.peek();
      if (first === undefined || first.atMs > now) break;
      this.#checkpoints.pop();
      const { subject: lease } = first;
      if (this.#leases.get(lease.id) !== lease || lease.expiryMs <= now) continue;
      const remainingTtl = Math.ceil((lease.expiryMs - now) / 1000);
      if (remainingTtl < lease.ttl) due.push({ id: lease.id, remainingTtl });
      else this.#scheduleCheckpoint(lease, now);
    }
    return due;
  }

  view(id: Id64, nowMs: number): LeaseView | undefined {
    const lease = this.#leases.get(id);
    if (lease === undefined) return undefined;
    const left =
      lease.expiryMs === Infinity ? lease.ttl : (lease.expiryMs - this.#leaseTime(nowMs)) / 1000;
    return {
      id,
      grantedTtl: lease.ttl,
      remainingSeconds: Math.trunc(left),
    };
  }

  /** Returns all lease IDs in order of expiry, and in order of ID where the expiry is unknown. */
  ids(): Id64[] {
    return [...this.idsInSteps()].flat();
  }

  /**
   * Like `ids`, in batches, some of them empty. Leases granted or revoked between steps may be missing
   * or included.
   */
  *idsInSteps(): Generator<readonly Id64[], void> {
    const runs = new MinHeap<Run>((a, b) => compareExpiry(a.leases[a.at]!, b.leases[b.at]!) < 0);
    let leases: Expiry[] = [];
    for (const { id, expiryMs } of this.#leases.values()) {
      leases.push({ id, expiryMs });
      if (leases.length < stepLeases) continue;
      runs.push({ leases: leases.toSorted(compareExpiry), at: 0 });
      leases = [];
      yield [];
    }
    if (leases.length > 0) runs.push({ leases: leases.toSorted(compareExpiry), at: 0 });
    let ids: Id64[] = [];
    for (let run = runs.pop(); run !== undefined; run = runs.pop()) {
      ids.push(run.leases[run.at++]!.id);
      if (run.at < run.leases.length) runs.push(run);
      if (ids.length < stepLeases) continue;
      yield ids;
      ids = [];
    }
    yield ids;
  }

  /**
   * Makes this lessor the primary, because the member has become the leader. Every lease gets its
   * full TTL, or its checkpointed remainder, plus `extendMs`. With many leases, `promoteMore`
   * continues the work. A lease cannot expire before the promotion has reached it.
   */
  promote(nowMs: number, extendMs: number): void {
    this.#primary = true;
    this.#forgetTimes();
    for (const lease of this.#leases.values()) lease.expiryMs = Infinity;
    this.#promotion = new Promotion(this.#leaseTime(nowMs) + extendMs, this.#leases);
    this.promoteMore(promotedAtOnce);
  }

  /** Whether leases wait for `promoteMore`. */
  get isPromoting(): boolean {
    return this.#promotion !== undefined;
  }

  /** Resets the deadlines of up to `limit` more leases. */
  promoteMore(limit: number): void {
    const promotion = this.#promotion;
    for (let count = 0; promotion !== undefined && count < limit; count++) {
      const lease = promotion.next();
      if (lease === undefined) {
        this.#promotion = undefined;
        return;
      }
      // The lease was granted or renewed during the promotion, so it already has a deadline.
      if (lease.expiryMs !== Infinity) continue;
      const atMs = promotion.schedule((lease.remainingTtl || lease.ttl) * 1000);
      this.#begin(lease, promotion.startMs, atMs - promotion.startMs);
    }
  }

  /** Forgets all expiry times, because this member has lost the leadership. */
  demote(): void {
    this.#primary = false;
    this.#forgetTimes();
    for (const lease of this.#leases.values()) lease.expiryMs = Infinity;
  }

  /** Excludes a stall of the member from every lease's time. */
  excludeStall(ms: number): void {
    this.#standstillMs += ms;
  }

  /** Whether `expired` or `checkpointsDue` has anything to look at. */
  hasDue(nowMs: number): boolean {
    const expiryMs = this.#expiries.peek()?.atMs ?? Infinity;
    const checkpointMs = this.#checkpoints.peek()?.atMs ?? Infinity;
    return Math.min(expiryMs, checkpointMs) <= this.#leaseTime(nowMs);
  }

  /**
   * Returns up to `limit` expired leases for the leader to revoke. Each is returned again after
   * `retryMs`.
   */
  expired(nowMs: number, limit: number, retryMs: number): Id64[] {
    const now = this.#leaseTime(nowMs);
    const due: Id64[] = [];
    while (due.length < limit) {
      const first = this.#expiries.peek();
      if (first === undefined || first.atMs > now) break;
      this.#expiries.pop();
      const { subject: lease } = first;
      if (this.#leases.get(lease.id) !== lease || first.atMs !== lease.dueMs) continue;
      if (!this.#isExpired(lease, now)) {
        this.#scheduleExpiry(lease, lease.expiryMs);
        continue;
      }
      due.push(lease.id);
      this.#revoking.add(lease);
      // The lease stays due until its revocation is applied: a lost proposal is made again.
      this.#scheduleExpiry(lease, now + retryMs);
    }
    return due;
  }

  #isExpired(lease: Lease, now: number): boolean {
    return lease.expiryMs <= now || this.#revoking.has(lease);
  }

  /**
   * Converts the host's time to lease time, which excludes stalls. All deadlines use lease time.
   */
  #leaseTime(nowMs: number): number {
    return nowMs - this.#standstillMs;
  }

  #begin(lease: Lease, now: number, lifeMs: number): void {
    lease.expiryMs = now + lifeMs;
    this.#scheduleExpiry(lease, lease.expiryMs);
    this.#scheduleCheckpoint(lease, now);
  }

  #scheduleExpiry(lease: Lease, atMs: number): void {
    lease.dueMs = atMs;
    this.#expiries.add(lease, atMs);
  }

  #scheduleCheckpoint(lease: Lease, now: number): void {
    const intervalMs = this.#checkpointIntervalMs;
    if (intervalMs === undefined) return;
    if ((lease.remainingTtl || lease.ttl) * 1000 <= intervalMs) return;
    this.#checkpoints.add(lease, now + intervalMs);
  }

  #forgetTimes(): void {
    this.#revoking.clear();
    this.#expiries = deadlines();
    this.#checkpoints = deadlines();
    this.#promotion = undefined;
  }
}

const compareSigned = (a: Id64, b: Id64): number => {
  const [left, right] = [id64Signed(a), id64Signed(b)];
  return left < right ? -1 : left > right ? 1 : 0;
};
