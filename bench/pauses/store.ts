// The large store under test: its bulk writes, its compactions and its size.
import { randomBytes } from "node:crypto";
import { setTimeout as pause } from "node:timers/promises";
import { seededRandom } from "../../src/base/index.ts";
import { connect, type Etcd, op } from "../../src/client/index.ts";
import type { ServerProcess } from "../../test/e2e/server-process.ts";
import { inParallel } from "../channel.ts";
import { type Data, keyOf, type Period } from "./writers.ts";

export const waitMsMax = 900_000;
const transactionBytes = 500_000;
const putsPerTransactionMax = 100;

export class LargeStore {
  readonly data: Data;
  /** The leader's. */
  readonly endpoint: string;
  readonly etcd: Etcd;
  readonly #members: readonly ServerProcess[];
  readonly #random = seededRandom(2);

  constructor(members: readonly ServerProcess[], endpoint: string, data: Data) {
    this.#members = members;
    this.endpoint = endpoint;
    this.data = data;
    this.etcd = connect({ endpoints: [endpoint], timeoutMs: waitMsMax });
  }

  /** Puts `count` keys in transactions. `keyAt` names each. */
  async put(count: number, keyAt: (at: number) => string, lease?: bigint): Promise<void> {
    const value = randomBytes(this.data.valueBytes);
    const size = Math.min(putsPerTransactionMax, Math.ceil(transactionBytes / value.length));
    await inParallel(Math.ceil(count / size), 4, (transaction) => {
      const first = transaction * size;
      const length = Math.min(size, count - first);
      const keys = new Set(Array.from({ length }, (_, at) => keyAt(first + at)));
      const puts = [...keys].map((key) => op.put(key, value, lease === undefined ? {} : { lease }));
      return this.etcd
        .txn()
        .then(...puts)
        .commit();
    });
  }

  randomKey(): string {
    return keyOf("/data/", this.#random.below(this.data.keys));
  }

  /** Compacts to the current revision, and waits until every member has logged the end. */
  async compact(): Promise<Period> {
    const { revision } = await this.etcd.put("/last", "");
    const fromMs = performance.now();
    await this.etcd.compact(revision);
    while (!this.#members.every((member) => compactedRevisionOf(member) >= revision)) {
      if (performance.now() - fromMs > waitMsMax) throw new Error("the compaction did not finish");
      await pause(250);
    }
    return { fromMs, toMs: performance.now() };
  }

  /** A server may report a timeout for a large deletion, and still apply it. */
  async untilDeleted(prefix: string, deletion: Promise<unknown>): Promise<void> {
    const error = await deletion.then(
      () => undefined,
      (reason: Error) => reason,
    );
    if (error === undefined) return;
    if (!error.message.includes("timed out")) throw error;
    while ((await this.etcd.count({ prefix })) > 0) await pause(250);
  }

  async gigabytes(): Promise<number> {
    const { databaseBytes } = await this.etcd.maintenance.status({ endpoint: this.endpoint });
    return databaseBytes / 1e9;
  }

  [Symbol.dispose](): void {
    this.etcd.close();
  }
}

function compactedRevisionOf({ log }: ServerProcess): number {
  const at = log.lastIndexOf("finished scheduled compaction");
  return at < 0 ? 0 : Number(/"compact-revision":(\d+)/.exec(log.slice(at))?.[1] ?? 0);
}
