// Refuses writes that would take a prefix past its limit. It acts before a write is proposed and never
// when one is applied, so all members, Go's included, still apply the same log in the same way.
import { encodeUtf8, humanSize } from "../../base/index.ts";
import { Code, EtcdError } from "../../core/errors/index.ts";
import {
  decodeKeyValue,
  type PrefixQuota,
  type PutRequest,
  type RequestOp,
  type TxnRequest,
} from "../../core/proto/index.ts";
import type { PrefixLimit } from "./limits.ts";
import { PrefixUsage, sizeOfRecord, type UsageDeps } from "./prefix-usage.ts";

interface Quota extends PrefixLimit {
  readonly usage: PrefixUsage;
}

interface Growth {
  keys: number;
  bytes: number;
}

type Growths = Map<Quota, Growth>;

export class PrefixQuotas {
  readonly #server: UsageDeps;
  #quotas: readonly Quota[] = [];

  constructor(server: UsageDeps) {
    this.#server = server;
  }

  /** Replaces all limits. A prefix that stays is not counted again. */
  set(limits: readonly PrefixLimit[]): void {
    const unused = new Map(this.#quotas.map(({ prefix, usage }) => [prefix, usage]));
    this.#quotas = limits.map((limit) => {
      const usage = unused.get(limit.prefix);
      unused.delete(limit.prefix);
      return { ...limit, usage: usage ?? new PrefixUsage(this.#server, encodeUtf8(limit.prefix)) };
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
    if ("success" in write) this.#addTxn(growths, write);
    else this.#addPut(growths, write);
    if (growths.size === 0) return undefined;
    for (const [quota, growth] of growths) check(quota, growth);
    const addPending = (sign: number): void => {
      for (const [{ usage }, { keys, bytes }] of growths) {
        usage.pending.keys += sign * Math.max(0, keys);
        usage.pending.bytes += sign * Math.max(0, bytes);
      }
    };
    addPending(1);
    return () => addPending(-1);
  }

  /** Which branch will run is not known yet, so the larger growth counts. */
  #addTxn(growths: Growths, { success, failure }: TxnRequest): void {
    const [one, other] = [this.#growthsOf(success), this.#growthsOf(failure)];
    for (const quota of new Set([...one.keys(), ...other.keys()])) {
      const larger = (name: keyof Growth): number =>
        Math.max(one.get(quota)?.[name] ?? 0, other.get(quota)?.[name] ?? 0);
      add(growths, quota, larger("keys"), larger("bytes"));
    }
  }

  #growthsOf(operations: readonly RequestOp[]): Growths {
    const growths: Growths = new Map();
    const deleted = new Set<string>();
    for (const { request } of operations) {
      if (request?.case === "requestPut") this.#addPut(growths, request.value);
      if (request?.case === "requestTxn") this.#addTxn(growths, request.value);
      if (request?.case !== "requestDeleteRange" || request.value.rangeEnd.length > 0) continue;
      // Deleting a key frees quota for a put in the same transaction, but only once.
      const { key } = request.value;
      for (const quota of this.#quotasOf(key)) {
        const [name, record] = [`${quota.prefix} ${key.join()}`, this.#recordOf(key)];
        if (record !== undefined && !deleted.has(name))
          add(growths, quota, -1, -sizeOfRecord(record));
        deleted.add(name);
      }
    }
    return growths;
  }

  #addPut(growths: Growths, { key, value, ignoreValue }: PutRequest): void {
    if (ignoreValue) return;
    for (const quota of this.#quotasOf(key)) {
      const record = this.#recordOf(key);
      if (record === undefined) add(growths, quota, 1, key.length + value.length);
      else add(growths, quota, 0, value.length - decodeKeyValue(record).value.length);
    }
  }

  #quotasOf(key: Uint8Array): Quota[] {
    return this.#quotas.filter(({ usage }) => usage.prefix.every((byte, at) => key[at] === byte));
  }

  #recordOf(key: Uint8Array): Uint8Array | undefined {
    const { store } = this.#server;
    return store.recordAt(key, store.readRevision);
  }
}

function add(growths: Growths, quota: Quota, keys: number, bytes: number): void {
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
