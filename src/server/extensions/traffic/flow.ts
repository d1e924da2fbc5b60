import type { CallUsage } from "../../../io/grpc/index.ts";

export interface Counts {
  calls: number;
  refusedCalls: number;
  receivedBytes: number;
  sentBytes: number;
  stepsMs: number;
  waitMs: number;
}

const countNames = [
  "calls",
  "refusedCalls",
  "receivedBytes",
  "sentBytes",
  "stepsMs",
  "waitMs",
] as const;

const noCounts = (): Counts => ({
  calls: 0,
  refusedCalls: 0,
  receivedBytes: 0,
  sentBytes: 0,
  stepsMs: 0,
  waitMs: 0,
});

// Writes are applied in batches and responses are sent in batches, so their time is estimated from
// sizes.
const msPerCall = 0.01;
const msPerReceivedByte = 4e-6;
const msPerSentByte = 1e-6;

/** Measured time of steps, and estimated time of the rest. */
export const costMsOf = ({ calls, receivedBytes, sentBytes, stepsMs }: Counts): number =>
  calls * msPerCall + receivedBytes * msPerReceivedByte + sentBytes * msPerSentByte + stepsMs;

/** A user, or else a certificate, or else a host. */
export class TrafficClient {
  /** The user's name or the certificate's common name; empty for a client that is known by its host. */
  readonly name: string;
  readonly host: string;
  /** Distinguishes the flows of several users on one connection. */
  readonly id: number;

  constructor(name: string, host: string, id: number) {
    this.name = name;
    this.host = host;
    this.id = id;
  }
}

/**
 * The calls of one client on one connection, to one method and key prefix. Its counts only
 * increase.
 */
export class Flow implements CallUsage, Counts {
  readonly client: TrafficClient;
  readonly address: string;
  readonly method: string;
  readonly prefix: Uint8Array;
  /** Shared with the client's other connections, so that a flood gains nothing by opening more. */
  readonly group: object;
  /** Every key that begins with the prefix belongs here, because no longer prefix is told apart. */
  hasLongestPrefix = false;
  calls = 0;
  refusedCalls = 0;
  receivedBytes = 0;
  sentBytes = 0;
  stepsMs = 0;
  waitMs = 0;
  watchers = 0;
  unreadBytes = 0;
  #atTick = { costMs: 0, waitMs: 0 };
  /** The counts when the report's window began, and when its second half began. */
  #atWindow = noCounts();
  #atHalf = noCounts();

  constructor(
    client: TrafficClient,
    address: string,
    method: string,
    prefix: Uint8Array,
    group: object = {},
  ) {
    this.group = group;
    this.client = client;
    this.address = address;
    this.method = method;
    this.prefix = prefix;
  }

  /** Returns what was added since the last tick. */
  tick(): { costMs: number; waitMs: number } {
    const before = this.#atTick;
    this.#atTick = { costMs: costMsOf(this), waitMs: this.waitMs };
    return { costMs: this.#atTick.costMs - before.costMs, waitMs: this.waitMs - before.waitMs };
  }

  /** The counts within the report's window. */
  inWindow(): Counts {
    const counts = noCounts();
    for (const name of countNames) counts[name] = this[name] - this.#atWindow[name];
    return counts;
  }

  /** Drops the older half of the window. Returns false if nothing is left to report. */
  advanceWindow(): boolean {
    this.#atWindow = this.#atHalf;
    this.#atHalf = noCounts();
    for (const name of countNames) this.#atHalf[name] = this[name];
    const isActive = countNames.some((name) => this[name] !== this.#atWindow[name]);
    return isActive || this.watchers > 0 || this.unreadBytes > 0;
  }
}
