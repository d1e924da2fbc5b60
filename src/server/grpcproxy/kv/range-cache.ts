// The cache of serializable reads (proxy/grpcproxy/kv.go). Every read fills it, and writes through this
// proxy invalidate it. Unlike etcd's, an entry serves only the token that read it, and expires.
import { BytePieces, latin1FromBytes, ownBytes } from "../../../base/index.ts";
import * as proto from "../../../core/proto/index.ts";
import type { ByteAccount } from "../../../io/byte-account/index.ts";
import type { Clock } from "../../../io/host/index.ts";
import { Lru } from "../lru.ts";
import type { ProxyMeters } from "../metrics.ts";
import { credentialsOf, type Upstream } from "../upstream.ts";
import { type Interval, intervalOf, type KeyRange, overlap, writesOf } from "./key-ranges.ts";
import {
  type AnyHandler,
  byPath,
  handling,
  kvPaths,
  revisionOf,
  type ProxiedCall,
} from "./unary.ts";

const cacheEntriesMax = 2048;
const cacheBytesMax = 64 * 1024 * 1024;
const cachedAnswerBytesMax = 1024 * 1024;
/**
 * Each client gets its own copy, so larger responses are not served from the cache while memory is
 * scarce.
 */
const scarceAnswerBytesMax = 64 * 1024;
/**
 * The age at which an entry expires. It bounds how long the cache can miss a change that bypassed
 * the proxy, including a change of permissions.
 */
const cacheAgeMsMax = 5000;
/** A transaction that touches more ranges empties the cache. */
const invalidatedRangesMax = 256;

/** Calls that change keys or permissions without naming the keys. */
const clearingPaths = new RegExp(
  "^/(v3lockpb\\.|v3electionpb\\.Election/(Campaign|Proclaim|Resign)$|etcdserverpb\\.(" +
    "KV/Compact|Lease/LeaseRevoke|Auth/\\w+(Enable|Disable|Delete|Password|Revoke\\w+))$)",
);

interface CacheDeps {
  readonly clock: Clock;
  readonly meters: ProxyMeters;
  /** Cached responses with a lower revision are not served. */
  readonly revisionMin: () => number;
  readonly account: Pick<ByteAccount, "isScarce">;
}

/** An entry exists from the start of its read, so that a write during the read can invalidate it. */
interface Entry {
  readonly key: string;
  readonly interval: Interval;
  readonly askedMs: number;
  answer: Uint8Array | undefined;
  /** Collects a large response while it is streamed to the first of its readers. */
  parts: BytePieces | undefined;
}

export function cached(upstream: Upstream, deps: CacheDeps): Upstream {
  const cache = new RangeCache(deps);
  const writing =
    <Bytes extends Uint8Array>(rangesOf: (message: Bytes) => readonly KeyRange[]) =>
    (message: Bytes, call: ProxiedCall): Promise<Uint8Array | undefined> => {
      const ranges = rangesOf(message);
      const invalidate = (): void => cache.invalidate(ranges);
      // Invalidate as soon as the response begins: the write has been applied by then, and the
      // client may take long to read the rest.
      return call
        .pass(message, (_part, total) => total === undefined || invalidate())
        .finally(invalidate);
    };
  const handlerOf = byPath({
    [kvPaths.range]: (message, call) => cache.read(message, call),
    [kvPaths.put]: writing((message) => [proto.decodePutRequest(message)]),
    [kvPaths.deleteRange]: writing((message) => [proto.decodeDeleteRangeRequest(message)]),
    [kvPaths.txn]: writing(touchedByTxn),
  });
  const clearing: AnyHandler = (message, call) =>
    call.forward(message).finally(() => cache.clear());
  return handling(
    upstream,
    (path) => handlerOf(path) ?? (clearingPaths.test(path) ? clearing : undefined),
  );
}

/**
 * Returns the ranges that a transaction invalidates. They include the compared keys: a failed
 * comparison shows that the client's view was stale, so its next read must not come from the cache.
 */
function touchedByTxn(message: proto.Encoded<"etcdserverpb.TxnRequest">): KeyRange[] {
  const value = proto.decodeTxnRequest(message);
  return [...value.compare, ...writesOf({ case: "requestTxn", value })];
}

class RangeCache {
  readonly #deps: CacheDeps;
  readonly #entries = new Lru<Entry>({
    entriesMax: cacheEntriesMax,
    bytesMax: cacheBytesMax,
    onEvict: (entry) => this.#delete(entry),
  });
  /** Single-key entries, by their key. Entries for wider ranges are under the empty string. */
  readonly #index = new Map<string, Set<Entry>>();

  constructor(deps: CacheDeps) {
    this.#deps = deps;
  }

  async read(
    message: proto.Encoded<"etcdserverpb.RangeRequest">,
    call: ProxiedCall,
  ): Promise<proto.Encoded<"etcdserverpb.RangeResponse"> | undefined> {
    const { clock, meters } = this.#deps;
    const request = proto.decodeRangeRequest(message);
    const asked = latin1FromBytes(proto.encodeRangeRequest({ ...request, serializable: true }));
    const key = `${credentialsOf(call.request.metadata)}\n${asked}`;
    const known = this.#entries.get(key);
    if (request.serializable) {
      if (known?.answer !== undefined && this.#mayServe(known, known.answer)) {
        meters.cacheHits++;
        return known.answer;
      }
      meters.cacheMisses++;
    }
    // Concurrent reads of one range share an entry. Otherwise a busy range would never be cached.
    const isShared = known !== undefined && known.answer === undefined && !this.#isOld(known);
    if (known !== undefined && !isShared) this.#delete(known);
    const entry = isShared ? known : this.#add(key, intervalOf(request), clock.nowMs());
    let answer: Uint8Array | undefined;
    let isCollector = false;
    const collect = (part: Uint8Array, total: number | undefined): void => {
      if (total !== undefined) isCollector = this.#beginCollecting(entry, total);
      if (isCollector) entry.parts?.push(ownBytes(part));
    };
    try {
      const whole = await call.pass(message, collect);
      answer = isCollector ? entry.parts?.take() : whole;
      return whole;
    } finally {
      // If another reader is collecting the large response, that reader settles the entry.
      if (answer !== undefined || isCollector || entry.parts === undefined)
        this.#settle(entry, answer);
    }
  }

  invalidate(ranges: readonly KeyRange[]): void {
    if (this.#entries.size === 0) return;
    if (ranges.length > invalidatedRangesMax) return this.clear();
    for (const interval of ranges.map(intervalOf)) {
      const bucket = bucketOf(interval);
      const candidates =
        bucket === ""
          ? this.#entries.values()
          : [...(this.#index.get(bucket) ?? []), ...(this.#index.get("") ?? [])];
      for (const entry of candidates) if (overlap(entry.interval, interval)) this.#delete(entry);
    }
  }

  clear(): void {
    for (const entry of this.#entries.values()) entry.parts = undefined;
    this.#entries.clear();
    this.#index.clear();
    this.#deps.meters.cacheKeys = 0;
  }

  #isOld({ askedMs }: Entry): boolean {
    return this.#deps.clock.nowMs() - askedMs >= cacheAgeMsMax;
  }

  #mayServe(entry: Entry, answer: Uint8Array): boolean {
    if (this.#isOld(entry)) return false;
    if (answer.length > scarceAnswerBytesMax && this.#deps.account.isScarce) return false;
    const revisionMin = this.#deps.revisionMin();
    return revisionMin === 0 || revisionOf(answer) >= revisionMin;
  }

  #add(key: string, interval: Interval, askedMs: number): Entry {
    const entry = { key, interval, askedMs, answer: undefined, parts: undefined };
    const bucket = bucketOf(interval);
    this.#index.set(bucket, (this.#index.get(bucket) ?? new Set<Entry>()).add(entry));
    this.#entries.set(key, entry, key.length);
    this.#deps.meters.cacheKeys = this.#entries.size;
    return entry;
  }

  /**
   * Starts to collect a large response, if it can be cached. Its full size counts against the
   * cache's limit from now on.
   */
  #beginCollecting(entry: Entry, total: number): boolean {
    if (total > cachedAnswerBytesMax || entry.parts !== undefined) return false;
    if (this.#entries.peek(entry.key) !== entry) return false;
    entry.parts = new BytePieces();
    this.#entries.set(entry.key, entry, entry.key.length + total);
    return true;
  }

  #settle(entry: Entry, answer: Uint8Array | undefined): void {
    if (this.#entries.peek(entry.key) !== entry) return;
    if (answer === undefined || answer.length > cachedAnswerBytesMax) return this.#delete(entry);
    if (entry.answer !== undefined && revisionOf(entry.answer) >= revisionOf(answer)) return;
    entry.answer = ownBytes(answer);
    this.#entries.set(entry.key, entry, entry.key.length + answer.length);
  }

  #delete(entry: Entry): void {
    entry.parts = undefined;
    const bucket = bucketOf(entry.interval);
    const entries = this.#index.get(bucket);
    entries?.delete(entry);
    if (entries?.size === 0) this.#index.delete(bucket);
    this.#entries.delete(entry.key);
    this.#deps.meters.cacheKeys = this.#entries.size;
  }
}

const bucketOf = ({ start, end }: Interval): string => (end === `${start}\0` ? start : "");
