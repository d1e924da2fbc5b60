// The load during an upgrade.
import { setTimeout as pause } from "node:timers/promises";
import type { Etcd } from "../../src/client/index.ts";
import { untilTrue } from "../support/until.ts";

const writerCount = 4;

export interface Stored {
  readonly value: string;
  readonly revision: number;
}

/** Each write has a key of its own, and is sent once. */
export class Writers {
  readonly acknowledged = new Map<string, Stored>();
  /** A write that has failed may be stored or not. */
  readonly failed = new Set<string>();
  readonly #running: Promise<void>[];
  #isStopping = false;
  #goal = 0;

  constructor(etcd: Etcd) {
    this.#running = Array.from({ length: writerCount }, (_, writer) => this.#write(etcd, writer));
  }

  async #write(etcd: Etcd, writer: number): Promise<void> {
    for (let count = 0; !this.#isStopping; count++) {
      const [key, value] = [
        `new/${writer}/${count}`,
        `${writer}:${count};`.repeat(1 + (count % 50)),
      ];
      await etcd.put(key, value).then(
        ({ revision }) => this.acknowledged.set(key, { value, revision }),
        () => this.failed.add(key),
      );
      // At full speed, a member that starts slowly would need one snapshot after another.
      await pause(this.acknowledged.size < this.#goal ? 1 : 100);
    }
  }

  async more(count: number): Promise<void> {
    this.#goal = this.acknowledged.size + count;
    await untilTrue(`${count} more writes`, () => this.acknowledged.size >= this.#goal);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isStopping = true;
    await Promise.all(this.#running);
  }
}
