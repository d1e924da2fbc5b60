// A message-level network that encodes messages on sending and decodes them on arrival. As in
// rafthttp, each ordered pair of members has two FIFO streams. A reset loses the tail of a stream.
// Messages sent outside the streams may arrive in any order.
import type { RandomSource } from "../../src/base/index.ts";
import { decodeMessage, encodeMessage } from "../../src/core/proto/index.ts";
import { type Message, MessageType } from "../../src/core/raft/index.ts";
import type { Loop, Process } from "../loop.ts";
import type { NetworkPlan } from "../plan.ts";

/** A receiver of messages. */
export interface Endpoint {
  /** Undefined while it is down. */
  readonly process: Process | undefined;
  receive(message: Message): void;
}

/** The queue length of a rafthttp stream. */
const queueMax = 4096;
const parts = 1_000_000;
/** A refused connection fails quickly. A silent one fails after a timeout. */
const carryLostUs = 50_000;
const carryTimeoutUs = 5_000_000;

interface Stream {
  lastArrivalUs: number;
  /** The number of messages sent, and of those still in flight. */
  sent: number;
  waiting: number;
  /** Messages numbered above `survivors`, up to `resetAt`, were lost in the last reset. */
  survivors: number;
  resetAt: number;
}

interface Link {
  readonly streams: readonly [Stream, Stream];
  /** The number of partitions that block this link. */
  blocked: number;
  extraDelayUs: number;
}

export interface NetworkCounts {
  sent: number;
  delivered: number;
  dropped: number;
  duplicated: number;
}

export class Network {
  readonly counts: NetworkCounts = { sent: 0, delivered: 0, dropped: 0, duplicated: 0 };
  readonly #loop: Loop;
  readonly #random: RandomSource;
  readonly #plan: NetworkPlan;
  readonly #endpoints: readonly Endpoint[];
  readonly #links: Link[][];
  #isCalm = false;

  constructor(loop: Loop, random: RandomSource, plan: NetworkPlan, endpoints: readonly Endpoint[]) {
    this.#loop = loop;
    this.#random = random;
    this.#plan = plan;
    this.#endpoints = endpoints;
    this.#links = endpoints.map(() => endpoints.map(newLink));
  }

  /** Ends all loss and partitions, and re-establishes the connections. */
  calm(): void {
    this.#isCalm = true;
    for (const link of this.#links.flat()) {
      link.blocked = 0;
      link.extraDelayUs = 0;
      for (const stream of link.streams) {
        stream.survivors = 0;
        stream.resetAt = stream.sent;
        stream.lastArrivalUs = this.#loop.nowUs;
      }
    }
  }

  block(from: number, to: number): void {
    this.#links[from]![to]!.blocked++;
  }

  unblock(from: number, to: number): void {
    const link = this.#links[from]![to]!;
    link.blocked = Math.max(0, link.blocked - 1);
  }

  isBlocked(from: number, to: number): boolean {
    return this.#links[from]![to]!.blocked > 0;
  }

  slow(from: number, to: number, extraDelayUs: number): void {
    this.#links[from]![to]!.extraDelayUs = extraDelayUs;
  }

  /** Breaks the connection. Only a random prefix of the messages in flight arrives. */
  reset(from: number, to: number): void {
    for (const stream of this.#links[from]![to]!.streams) {
      stream.survivors = stream.sent - this.#random.below(stream.waiting + 1);
      stream.resetAt = stream.sent;
      stream.lastArrivalUs = this.#loop.nowUs;
    }
  }

  /** Does nothing here, because each message checks on arrival whether its receiver is alive. */
  hostDied(_name: string, _isPowerLoss: boolean): void {}

  send(from: number, to: number, message: Message): void {
    this.counts.sent++;
    const link = this.#links[from]![to]!;
    const stream = link.streams[message.type === MessageType.MsgApp ? 0 : 1];
    if (link.blocked > 0 || stream.waiting >= queueMax || this.#happens(this.#plan.dropPpm)) {
      this.counts.dropped++;
      return;
    }
    const bytes = encodeMessage(message);
    const number = ++stream.sent;
    let atUs = this.#loop.nowUs + this.#delayUs() + link.extraDelayUs;
    if (!this.#happens(this.#plan.reorderPpm)) {
      atUs = Math.max(atUs, stream.lastArrivalUs + 1);
      stream.lastArrivalUs = atUs;
    }
    this.#deliverAt(atUs, from, to, stream, number, bytes);
    // Forwarded proposals are not idempotent, and no real transport duplicates them.
    if (message.type === MessageType.MsgProp || !this.#happens(this.#plan.duplicatePpm)) return;
    this.counts.duplicated++;
    this.#deliverAt(atUs + 1 + this.#delayUs() * 4, from, to, stream, number, bytes);
  }

  /**
   * Sends a snapshot chunk on its own connection. It arrives once, or `lost` is called at the
   * sender. If the receiver vanished silently, `lost` is called only after a timeout.
   */
  carry(
    link: { from: number; to: number; sender: Process },
    arrive: () => void,
    lost: () => void,
  ): void {
    const { from, to, sender } = link;
    let isOver = false;
    const give = (timeoutUs: number): void => {
      this.#loop.after(timeoutUs, sender, "database lost", () => {
        if (!isOver) lost();
        isOver = true;
      });
    };
    const { blocked, extraDelayUs } = this.#links[from]![to]!;
    const { process } = this.#endpoints[to]!;
    if (blocked > 0 || process === undefined) return give(carryLostUs);
    const atUs = this.#loop.nowUs + this.#delayUs() + extraDelayUs;
    const come = (): void => {
      if (isOver || this.#links[from]![to]!.blocked > 0) return;
      isOver = true;
      arrive();
    };
    this.#loop.at(atUs, process, "database", come);
    give(atUs - this.#loop.nowUs + carryTimeoutUs);
  }

  #deliverAt(
    atUs: number,
    from: number,
    to: number,
    stream: Stream,
    number: number,
    bytes: Uint8Array,
  ): void {
    stream.waiting++;
    const { process } = this.#endpoints[to]!;
    if (process === undefined) {
      stream.waiting--;
      return;
    }
    const arrive = (): void => {
      stream.waiting--;
      const isReset = number > stream.survivors && number <= stream.resetAt;
      if (isReset || this.#links[from]![to]!.blocked > 0) {
        this.counts.dropped++;
        return;
      }
      this.counts.delivered++;
      this.#endpoints[to]!.receive(decodeMessage(bytes));
    };
    this.#loop.at(atUs, process, "message", arrive, { from, bytes });
  }

  #delayUs(): number {
    const { delayUsMin, delayUsMax, heavyTailPpm } = this.#plan;
    const usual = delayUsMin + this.#random.below(delayUsMax - delayUsMin + 1);
    return this.#happens(heavyTailPpm) ? usual * (1 + this.#random.below(200)) : usual;
  }

  #happens(ppm: number): boolean {
    return ppm > 0 && !this.#isCalm && this.#random.below(parts) < ppm;
  }
}

const newStream = (): Stream => ({
  lastArrivalUs: 0,
  sent: 0,
  waiting: 0,
  survivors: 0,
  resetAt: 0,
});
const newLink = (): Link => ({
  streams: [newStream(), newStream()],
  blocked: 0,
  extraDelayUs: 0,
});
