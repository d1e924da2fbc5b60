// Writes a renderer's record in the same transaction as its report, so that the two always agree.
import {
  type Etcd,
  isLeaseNotFound,
  isPermissionDenied,
  op,
  type Pair,
  when,
} from "../index.ts";
import {
  decodeRecord,
  encodeRecord,
  overflowKeyOf,
  recordKeyOf,
  recordsPerNameMax,
  recordsPrefixOf,
  recordTtlSeconds,
} from "../../settings/record.ts";
import type { Renderer, Report } from "../../settings/report.ts";

type Put = ReturnType<typeof op.put>;

interface Target {
  /** The renderer's record, or the overflow key if there is no room for it. */
  readonly key: string;
  /** Undefined if the key is missing or not valid. */
  readonly stored: { readonly pair: Pair; readonly report: Report } | undefined;
  readonly revision: number;
}

/** Revokes the lease of a deleted record, unless another key uses it. */
export async function revokeIfUnused(etcd: Etcd, id: bigint, signal?: AbortSignal): Promise<void> {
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
  readonly #etcd: Etcd;
  readonly #name: string;
  readonly #key: string;
  /** The lease of each key that was written. It is used again, because an unused one would never expire. */
  readonly #leases = new Map<string, bigint>();

  constructor(etcd: Etcd, renderer: Renderer) {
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
    const lease = stored?.pair.lease ?? (await this.#leaseFor(key, signal));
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
