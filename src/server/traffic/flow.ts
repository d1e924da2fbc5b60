import type { CallUsage } from "../../io/grpc/index.ts";

export interface Counts {
  calls: number;
  refusedCalls: number;
  receivedBytes: number;
  sentBytes: number;
  readMs: number;
  waitMs: number;
}

const countNames = [
  "calls",
  "refusedCalls",
  "receivedBytes",
  "sentBytes",
  "readMs",
  "waitMs",
] as const;

const noCounts = (): Counts => ({
  calls: 0,
  refusedCalls: 0,
  receivedBytes: 0,
  sentBytes: 0,
  readMs: 0,
  waitMs: 0,
});

// Writes are applied in batches and answers leave in batches, so their time is estimated from sizes.
const msPerCall = 0.01;
const msPerReceivedByte = 4e-6;
const msPerSentByte = 1e-6;

/** What light calls may cost between two ticks and still go first: 2 % of a core. */
const allowanceMs = 10;
/** A flow whose calls cost more goes first only with its whole group. */
const cheapCallMs = 0.1;
const lightUnreadBytesMax = 1024 * 1024;

/** Measured time of reads, and estimated time of the rest. */
export const costMsOf = ({ calls, receivedBytes, sentBytes, readMs }: Counts): number =>
  calls * msPerCall + receivedBytes * msPerReceivedByte + sentBytes * msPerSentByte + readMs;

/** A user, or else a certificate, or else a host. */
export class Client {
  /** The user's name or the certificate's common name; empty for a client that is known by its host. */
  readonly name: string;
  readonly host: string;
  /** Distinguishes the flows of several users on one connection. */
  readonly id: number;
  /** The sum of its flows' `recentMs`. */
  recentMs = 0;

  constructor(name: string, host: string, id: number) {
    this.name = name;
    this.host = host;
    this.id = id;
  }
}

/** A client's flows to one method and prefix. A flood does not look light by opening connections. */
export class FlowGroup {
  /** The sum of its flows' `recentMs`. */
  recentMs = 0;
  /** Cost since the last tick. */
  spentMs = 0;
  unreadBytes = 0;
  isLight = true;
}

/** The calls of one client on one connection, to one method and key prefix. Counts only grow. */
export class Flow implements CallUsage, Counts {
  readonly client: Client;
  readonly address: string;
  readonly method: string;
  readonly prefix: Uint8Array;
  readonly group: FlowGroup;
  /** Every key that begins with the prefix belongs here, because no longer prefix is told apart. */
  hasLongestPrefix = false;
  calls = 0;
  refusedCalls = 0;
  receivedBytes = 0;
  waitMs = 0;
  waitingCalls = 0;
  watchers = 0;
  isLight = true;
  /** Another connection of its group costs many times more. */
  isOutweighed = false;
  /** Cost and calls of the last ticks. Each tick halves them. */
  recentMs = 0;
  recentCalls = 0;
  /** Ticks since the last one in which it made a call. */
  idleTicks = 0;
  #sentBytes = 0;
  #readMs = 0;
  #unreadBytes = 0;
  /** What its calls have cost lately, on average. */
  #callMs = 0;
  #atTick = { costMs: 0, calls: 0, waitMs: 0 };
  /** The counts when the report's window began, and when its second half began. */
  #atWindow = noCounts();
  #atHalf = noCounts();

  constructor(
    client: Client,
    address: string,
    method: string,
    prefix: Uint8Array,
    group = new FlowGroup(),
  ) {
    this.group = group;
    this.client = client;
    this.address = address;
    this.method = method;
    this.prefix = prefix;
  }

  get sentBytes(): number {
    return this.#sentBytes;
  }
  set sentBytes(bytes: number) {
    this.group.spentMs += (bytes - this.#sentBytes) * msPerSentByte;
    this.#sentBytes = bytes;
  }

  get readMs(): number {
    return this.#readMs;
  }
  set readMs(ms: number) {
    this.group.spentMs += ms - this.#readMs;
    this.#readMs = ms;
  }

  get unreadBytes(): number {
    return this.#unreadBytes;
  }
  set unreadBytes(bytes: number) {
    this.group.unreadBytes += bytes - this.#unreadBytes;
    this.#unreadBytes = bytes;
  }

  get goesFirst(): boolean {
    const { group } = this;
    if (group.isLight && group.spentMs < allowanceMs) {
      return group.unreadBytes < lightUnreadBytesMax;
    }
    // Flows that wait cost nothing either, so it must have had answers.
    if (!this.isOutweighed || this.#callMs > cheapCallMs || this.#unreadBytes > 0) return false;
    return this.#sentBytes > 0 && costMsOf(this) - this.#atTick.costMs < allowanceMs;
  }

  countRequest(bytes: number): void {
    this.calls++;
    this.receivedBytes += bytes;
    this.group.spentMs += msPerCall + bytes * msPerReceivedByte;
  }

  /** What a request of this length will probably cost. */
  costOf(bytes: number): number {
    return Math.max(this.#callMs, msPerCall + bytes * msPerReceivedByte);
  }

  /** Updates the recent figures, and returns what was added since the last tick. */
  tick(): { costMs: number; waitMs: number } {
    const before = this.#atTick;
    this.#atTick = { costMs: costMsOf(this), calls: this.calls, waitMs: this.waitMs };
    const costMs = this.#atTick.costMs - before.costMs;
    this.recentMs = this.recentMs / 2 + costMs;
    this.recentCalls = this.recentCalls / 2 + this.calls - before.calls;
    if (this.recentCalls >= 1) this.#callMs = this.recentMs / this.recentCalls;
    this.idleTicks = this.calls > before.calls ? 0 : this.idleTicks + 1;
    return { costMs, waitMs: this.waitMs - before.waitMs };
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
    return isActive || this.watchers > 0 || this.unreadBytes > 0 || this.waitingCalls > 0;
  }
}
