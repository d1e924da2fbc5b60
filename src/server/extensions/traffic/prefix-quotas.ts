// Refuses writes that would take a prefix past its limit. It acts before a write is proposed and never
// when one is applied, so all members, Go's included, still apply the same log in the same way.
import { encodeUtf8, humanSize, latin1FromBytes } from "../../../base/index.ts";
import { Code, EtcdError } from "../../../core/errors/index.ts";
import {
  type PrefixQuota,
  type PutRequest,
  type RequestOp,
  type TxnRequest,
} from "../../../core/proto/index.ts";
import type { PrefixLimit } from "./limits.ts";
import { type Growth, larger, type PendingGrowth } from "./pending-growth.ts";
import { PrefixUsage, sizeOfRecord, type UsageDeps } from "./prefix-usage.ts";

interface Quota extends PrefixLimit {
  readonly usage: PrefixUsage;
}

/** What a write does to one key below one prefix. */
interface Change {
  readonly pending: PendingGrowth;
  readonly key: string;
  readonly growth: Growth;
}

type Growths = Map<Quota, Growth>;

export class PrefixQuotas {
  readonly #member: UsageDeps;
  #quotas: readonly Quota[] = [];

  constructor(member: UsageDeps) {
    this.#member = member;
  }

  /** Replaces all limits. A prefix that stays is not counted again. */
  set(limits: readonly PrefixLimit[]): void {
    const unused = new Map(this.#quotas.map(({ prefix, usage }) => [prefix, usage]));
    this.#quotas = limits.map((limit) => {
      const usage = unused.get(limit.prefix);
      unused.delete(limit.prefix);
      return { ...limit, usage: usage ?? new PrefixUsage(this.#member, encodeUtf8(limit.prefix)) };
    });
    for (const usage of unused.values()) usage.close();
  }

  report(): PrefixQuota[] {
    return this.#quotas.map(({ usage: { prefix, keys, bytes, isCounted }, keysMax, bytesMax }) => ({
      prefix,
      keys,
      bytes,
      keysMax: keysMax === Infinity ? -1 : Math.floor(keysMax),
      bytesMax: bytesMax === Infinity ? -1 : Math.floor(bytesMax),
      counted: isCounted,
    }));
  }

  /**
   * Reserves the growth that a write may bring. The result, if any, must be called when it is settled.
   * @throws ResourceExhausted if a prefix would grow past its limit
   */
  reserve(write: PutRequest | TxnRequest): (() => void) | undefined {
    if (this.#quotas.length === 0) return undefined;
    const growths: Growths = new Map();
    const changes: Change[] = [];
    if ("success" in write) this.#addTxn(growths, changes, write);
    else this.#addPut(growths, changes, write);
    if (changes.length === 0) return undefined;
    for (const [quota, growth] of growths) check(quota, growth);
    for (const { pending, key, growth } of changes) {
      if (growth.bytes > 0) pending.add(key, growth);
      else pending.reusedKeys.add(key);
    }
    return () => {
      for (const { pending, key, growth } of changes) {
        if (growth.bytes > 0) pending.delete(key, growth);
        else pending.reusedKeys.delete(key);
      }
    };
  }

  /** Which branch will run is not known yet, so the larger growth counts. */
  #addTxn(growths: Growths, changes: Change[], { success, failure }: TxnRequest): void {
    const [one, other] = [this.#growthsOf(success, changes), this.#growthsOf(failure, changes)];
    for (const quota of new Set([...one.keys(), ...other.keys()])) {
      add(growths, quota, larger(one.get(quota), other.get(quota)));
    }
  }

  #growthsOf(operations: readonly RequestOp[], changes: Change[]): Growths {
    const growths: Growths = new Map();
    const deleted = new Set<string>();
    for (const { request } of operations) {
      if (request?.case === "requestPut") this.#addPut(growths, changes, request.value);
      if (request?.case === "requestTxn") this.#addTxn(growths, changes, request.value);
      if (request?.case !== "requestDeleteRange" || request.value.rangeEnd.length > 0) continue;
      // Deleting a key frees quota for a put in the same transaction, but only once.
      const { key } = request.value;
      const name = latin1FromBytes(key);
      if (deleted.has(name)) continue;
      deleted.add(name);
      for (const quota of this.#quotasOf(key)) {
        const record = this.#recordOf(key);
        if (record === undefined) continue;
        addChange(growths, changes, quota, name, { keys: -1, bytes: -sizeOfRecord(record) });
      }
    }
    return growths;
  }

  #addPut(growths: Growths, changes: Change[], { key, value, ignoreValue }: PutRequest): void {
    if (ignoreValue) return;
    for (const quota of this.#quotasOf(key)) {
      const record = this.#recordOf(key);
      const bytes = key.length + value.length - (record === undefined ? 0 : sizeOfRecord(record));
      if (bytes === 0) continue;
      const growth = { keys: record === undefined ? 1 : 0, bytes };
      addChange(growths, changes, quota, latin1FromBytes(key), growth);
    }
  }

  #quotasOf(key: Uint8Array): Quota[] {
    return this.#quotas.filter(({ usage }) => usage.prefix.every((byte, at) => key[at] === byte));
  }

  #recordOf(key: Uint8Array): Uint8Array | undefined {
    const { store } = this.#member;
    return store.recordAt(key, store.readRevision);
  }
}

/** Counts the part of a key's growth, or of the space that it frees, that no other write has counted. */
function addChange(
  growths: Growths,
  changes: Change[],
  quota: Quota,
  key: string,
  growth: Growth,
): void {
  const { pending } = quota.usage;
  if (growth.bytes < 0 && pending.reusedKeys.has(key)) return;
  changes.push({ pending, key, growth });
  if (growth.bytes < 0) return add(growths, quota, growth);
  const reserved = pending.of(key);
  const most = larger(growth, reserved);
  add(growths, quota, { keys: most.keys - reserved.keys, bytes: most.bytes - reserved.bytes });
}

function add(growths: Growths, quota: Quota, { keys, bytes }: Growth): void {
  const before = growths.get(quota) ?? { keys: 0, bytes: 0 };
  growths.set(quota, { keys: before.keys + keys, bytes: before.bytes + bytes });
}

function check({ prefix, usage, keysMax, bytesMax }: Quota, { keys, bytes }: Growth): void {
  const refusal = (limit: string): EtcdError =>
    new EtcdError(
      Code.ResourceExhausted,
      `quorate: prefix ${JSON.stringify(prefix)} would exceed its limit of ${limit}`,
    );
  if (keys > 0 && usage.keys + usage.pending.keys + keys > keysMax)
    throw refusal(`${keysMax} keys`);
  if (bytes > 0 && usage.bytes + usage.pending.bytes + bytes > bytesMax) {
    throw refusal(humanSize(bytesMax));
  }
}
