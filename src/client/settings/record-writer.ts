// Writes a renderer's record in the same transaction as its report, so that the two always agree.
import type { Pair } from "../pair.ts";
import {
  decodeRecord,
  encodeRecord,
  overflowKeyOf,
  recordKeyOf,
  recordsPerNameMax,
  recordsPrefixOf,
  recordTtlSeconds,
  type Renderer,
  type Report,
} from "../../settings/index.ts";
import { isLeaseNotFound, isPermissionDenied, op, type ReportClient, when } from "./client.ts";

type Put = ReturnType<typeof op.put>;

interface Target {
  /** The renderer's record, or the overflow key if there is no room for it. */
  readonly key: string;
  /** Undefined if the key is missing or not valid. */
  readonly stored: { readonly pair: Pair; readonly report: Report } | undefined;
  readonly revision: number;
}

/** Revokes the lease of a deleted record, unless another key uses it. */
export async function revokeIfUnused(
  etcd: ReportClient,
  id: bigint,
  signal?: AbortSignal,
): Promise<void> {
  try {
    const lease = await etcd.leases.get(id, { signal });
    if (lease?.keys.length === 0) await etcd.leases.revoke(id, { signal });
  } catch (error) {
    if (!isLeaseNotFound(error) && !isPermissionDenied(error)) throw error;
  }
}

const sourcesOf = ({ prefixes, keyHashes }: Renderer): string =>
  JSON.stringify([prefixes, keyHashes]);

export class RecordWriter {
  readonly #etcd: ReportClient;
  readonly #name: string;
  readonly #key: string;
  readonly #mayCreate: () => boolean;
  /** The lease of each key that was written. It is used again, because an unused one would never expire. */
  readonly #leases = new Map<string, bigint>();

  constructor(etcd: ReportClient, renderer: Renderer, mayCreate = (): boolean => true) {
    this.#mayCreate = mayCreate;
    this.#etcd = etcd;
    this.#name = renderer.name;
    this.#key = recordKeyOf(renderer);
  }

  /** Returns true if somebody has deleted the record, or if there is room for it now. */
  async isMissing(signal: AbortSignal): Promise<boolean> {
    return (await this.#readTarget(signal)).stored === undefined;
  }

  /** Commits `put` together with the record, and returns the revision. A stop deletes the record. */
  async commitWith(put: Put, report: Report, signal: AbortSignal): Promise<number> {
    if (report.stopped) {
      const stop = this.#etcd.txn().then(put, op.delete(this.#key));
      return (await stop.commit({ signal })).revision;
    }
    for (;;) {
      const target = await this.#readTarget(signal);
      // The condition keeps renderers that start together within the limit. It fails only if
      // somebody else has made progress.
      const condition =
        target.stored === undefined
          ? when.createRevision({ prefix: recordsPrefixOf(this.#name) }, "<", target.revision + 1)
          : when.lease(target.key, "=", target.stored.pair.lease);
      const { succeeded, revision } = await this.#etcd
        .txn()
        .if(condition)
        .then(put, ...(await this.#putsFor(target, report, signal)))
        .commit({ signal });
      if (succeeded) return revision;
    }
  }

  async close(signal: AbortSignal): Promise<void> {
    for (const id of this.#leases.values()) await revokeIfUnused(this.#etcd, id, signal);
  }

  async #readTarget(signal: AbortSignal): Promise<Target> {
    const overflowKey = overflowKeyOf(this.#name);
    const records = { prefix: recordsPrefixOf(this.#name) };
    const reads = [op.get(this.#key), op.get(overflowKey), op.count(records)] as const;
    const { revision, results } = await this.#etcd
      .txn()
      .then(...reads)
      .commit({ signal });
    const [own, overflow, count] = results;
    const hasRoom = own !== undefined || count! < recordsPerNameMax;
    const pair = hasRoom ? own : overflow;
    const report = pair && decodeRecord(pair)?.report;
    const stored = pair && report && { pair, report };
    return { key: hasRoom ? this.#key : overflowKey, stored, revision };
  }

  async #putsFor({ key, stored }: Target, report: Report, signal: AbortSignal): Promise<Put[]> {
    if (stored === undefined && !this.#mayCreate()) return [];
    const lease = stored?.pair.lease ?? (await this.#leaseFor(key, signal));
    // Another process with the same record may have created it first, with its own lease.
    const known = this.#leases.get(key);
    if (known !== undefined && known !== lease) await revokeIfUnused(this.#etcd, known, signal);
    this.#leases.set(key, lease);
    if (stored !== undefined) {
      // A start with a mistyped prefix must not erase the fact that the file depends on the old one.
      const keepsOldFile = report.revision === 0 && sourcesOf(stored.report) !== sourcesOf(report);
      if (keepsOldFile || key !== this.#key) return [];
    }
    return [op.put(key, encodeRecord(report), { lease })];
  }

  async #leaseFor(key: string, signal: AbortSignal): Promise<bigint> {
    const known = this.#leases.get(key);
    if (known !== undefined && (await this.#etcd.leases.get(known, { signal })) !== undefined)
      return known;
    const lease = await this.#etcd.lease({
      ttlSeconds: recordTtlSeconds,
      keepAlive: false,
      signal,
    });
    lease.release();
    return lease.id;
  }
}

/** Stands in for a `RecordWriter` if the renderer keeps no record. */
export class NoRecord {
  readonly #etcd: ReportClient;

  constructor(etcd: ReportClient) {
    this.#etcd = etcd;
  }

  isMissing(): Promise<boolean> {
    return Promise.resolve(false);
  }

  /** Commits `put`, and deletes the record of a predecessor, which nobody would update any more. */
  async commitWith(put: Put, report: Report, signal: AbortSignal): Promise<number> {
    const key = recordKeyOf(report);
    const operations = [op.get(key), put, op.delete(key)] as const;
    const txn = this.#etcd.txn().then(...operations);
    const { revision, results } = await txn.commit({ signal });
    const lease = results[0]?.lease ?? 0n;
    if (lease !== 0n) await revokeIfUnused(this.#etcd, lease, signal);
    return revision;
  }

  close(): Promise<void> {
    return Promise.resolve();
  }
}
