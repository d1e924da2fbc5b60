// Updates random keys of a large store, and records how long each put waited.
import { randomBytes } from "node:crypto";
import { setTimeout as pause } from "node:timers/promises";
import { seededRandom } from "../../src/base/index.ts";
import { encodePutRequest, makePutRequest } from "../../src/core/proto/index.ts";
import { Channel, inParallel } from "../channel.ts";

export interface Data {
  readonly keys: number;
  readonly valueBytes: number;
}

/** A period, in the milliseconds of `performance.now()`. */
export interface Period {
  readonly fromMs: number;
  readonly toMs: number;
}

const fullSpeedWriters = 50;
/** Further puts are sent late, and that delay counts as their wait. */
const inFlightMax = 5000;

export const keyOf = (prefix: string, number: number): string =>
  `${prefix}${String(number).padStart(9, "0")}`;

export class Writers {
  readonly #channel: Channel;
  readonly #keys: number;
  readonly #value: Buffer;
  readonly #random = seededRandom(1);
  readonly #puts: Period[] = [];
  readonly #running: Promise<void>;
  #isStopped = false;
  /** The puts that got an error. Their waits count too. */
  failures = 0;

  /** Without `perSecond`, each of 50 writers sends its next put as soon as the last has returned. */
  constructor(endpoint: string, { keys, valueBytes }: Data, perSecond?: number) {
    this.#channel = new Channel(endpoint);
    this.#keys = keys;
    this.#value = randomBytes(valueBytes);
    this.#running = perSecond === undefined ? this.#atFullSpeed() : this.#atRate(perSecond);
  }

  /** The waits of the puts that were in flight during one of the periods, in ascending order. */
  waitsMs(periods: readonly Period[]): number[] {
    return this.#puts
      .filter((put) => periods.some(({ fromMs, toMs }) => put.toMs >= fromMs && put.fromMs <= toMs))
      .map(({ fromMs, toMs }) => toMs - fromMs)
      .toSorted((a, b) => a - b);
  }

  putsPerSecond(periods: readonly Period[]): number {
    const ms = periods.reduce((sum, { fromMs, toMs }) => sum + toMs - fromMs, 0);
    return (1000 * this.waitsMs(periods).length) / ms;
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#running;
    this.#channel.close();
  }

  #atFullSpeed(): Promise<void> {
    return inParallel(fullSpeedWriters, fullSpeedWriters, async () => {
      while (!this.#isStopped) await this.#put(performance.now());
    });
  }

  /** A put waits from the moment at which it is due, so a pause counts for every put that it delays. */
  async #atRate(perSecond: number): Promise<void> {
    const inFlight = new Set<Promise<unknown>>();
    let dueMs = performance.now();
    while (!this.#isStopped) {
      for (; dueMs <= performance.now() && inFlight.size < inFlightMax; dueMs += 1000 / perSecond) {
        const put: Promise<unknown> = this.#put(dueMs).then(() => inFlight.delete(put));
        inFlight.add(put);
      }
      await pause(1);
    }
    await Promise.all(inFlight);
  }

  async #put(fromMs: number): Promise<void> {
    const key = Buffer.from(keyOf("/data/", this.#random.below(this.#keys)));
    const request = encodePutRequest(makePutRequest({ key, value: this.#value }));
    await this.#channel.call("KV/Put", request).catch(() => this.failures++);
    this.#puts.push({ fromMs, toMs: performance.now() });
  }
}
