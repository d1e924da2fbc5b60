// A byte-level network in which members dial each other by name. The faults that `Network` applies
// to messages apply to bytes here.
import { assert, type RandomSource } from "../../../src/base/index.ts";
import type { Loop, Process } from "../../loop.ts";
import { type Endpoint, Network } from "../network.ts";
import type { BytesPlan, NetworkPlan } from "../../plan.ts";
import { ByteEnd, type EndEvents, errorOf, type Way } from "./end.ts";

interface Host {
  readonly hostIndex: number;
  /** The listening process, if there is one. */
  process: Process | undefined;
  accept: (end: ByteEnd) => void;
  hasPower: boolean;
}

interface ByteLink {
  blocked: number;
  extraDelayUs: number;
  /** The link is busy with earlier bytes until this time. */
  busyUntilUs: number;
}

export interface Dial {
  readonly hostIndex: number;
  readonly process: Process;
  /** The host's name. */
  readonly target: string;
}

const parts = 1_000_000;
const lossUs = 200_000;
const dialAgainUs = 1_000_000;

export class ByteNetwork extends Network {
  readonly loop: Loop;
  readonly random: RandomSource;
  readonly bytes: BytesPlan;
  readonly dials = { asked: 0, refused: 0, reset: 0 };
  readonly #plan: NetworkPlan;
  readonly #links: ByteLink[][];
  readonly #hosts = new Map<string, Host>();
  /** The dialling end of every connection. */
  readonly #ends = new Set<ByteEnd>();
  /** The hosts from and to which a firewall refuses connections. */
  readonly #rejected = new Set<number>();
  #isQuiet = false;

  constructor(
    loop: Loop,
    random: RandomSource,
    plan: NetworkPlan,
    endpoints: readonly Endpoint[],
    bytes: BytesPlan,
  ) {
    super(loop, random, plan, endpoints);
    this.loop = loop;
    this.random = random;
    this.#plan = plan;
    this.bytes = bytes;
    const newLink = (): ByteLink => ({ blocked: 0, extraDelayUs: 0, busyUntilUs: 0 });
    this.#links = endpoints.map(() => endpoints.map(newLink));
  }

  // Hosts ---------------------------------------------------------------------------------------

  /** A process begins to listen on its host. */
  listen(name: string, hostIndex: number, process: Process, accept: (end: ByteEnd) => void): void {
    for (const [other, host] of this.#hosts)
      if (host.hostIndex === hostIndex) this.#hosts.delete(other);
    this.#hosts.set(name, { hostIndex, process, accept, hasPower: true });
  }

  /** Closes the host's connections. After a power loss, their peers are not notified. */
  override hostDied(name: string, isPowerLoss: boolean): void {
    const host = this.#hosts.get(name);
    if (host === undefined) return;
    host.process = undefined;
    host.hasPower = !isPowerLoss;
    for (const dialled of this.#ends) {
      for (const end of [dialled, dialled.peer!]) {
        if (end.hostIndex !== host.hostIndex) continue;
        if (isPowerLoss) end.vanish();
        else end.destroy();
        this.tidy(end);
      }
    }
  }

  // Faults --------------------------------------------------------------------------------------

  override calm(): void {
    this.#isQuiet = true;
    this.#rejected.clear();
    for (const link of this.#links.flat()) {
      link.blocked = 0;
      link.extraDelayUs = 0;
    }
  }

  override block(from: number, to: number): void {
    this.#links[from]![to]!.blocked++;
  }

  override unblock(from: number, to: number): void {
    const link = this.#links[from]![to]!;
    link.blocked = Math.max(0, link.blocked - 1);
  }

  override slow(from: number, to: number, extraDelayUs: number): void {
    this.#links[from]![to]!.extraDelayUs = extraDelayUs;
  }

  /** Breaks some or all of the connections that `from` dialled to `to`, each at a random byte. */
  override reset(from: number, to: number): void {
    const isForAll = this.random.below(2) === 0;
    for (const dialled of this.#ends) {
      if (dialled.hostIndex !== from || dialled.peer!.hostIndex !== to) continue;
      if (!isForAll && this.random.below(2) === 0) continue;
      this.dials.reset++;
      for (const end of [dialled, dialled.peer!]) {
        if (!this.happens(this.bytes.halfOpenPpm)) end.breakOff();
      }
    }
  }

  /** Resets all connections of a host, and refuses new ones until the returned function is called. */
  reject(hostIndex: number): () => void {
    this.#rejected.add(hostIndex);
    for (const dialled of this.#ends) {
      const ends = [dialled, dialled.peer!];
      if (ends.some((end) => end.hostIndex === hostIndex)) for (const end of ends) end.breakOff();
    }
    return () => void this.#rejected.delete(hostIndex);
  }

  override send(): void {
    assert(false, "messages go as bytes");
  }

  override carry(): void {
    assert(false, "databases go as bytes");
  }

  happens(ppm: number): boolean {
    return ppm > 0 && !this.#isQuiet && this.random.below(parts) < ppm;
  }

  /** Whether something that is sent now arrives. */
  isOpen(from: number, to: number): boolean {
    if (this.#links[from]![to]!.blocked > 0) return false;
    for (const host of this.#hosts.values())
      if (host.hostIndex === to && !host.hasPower) return false;
    return true;
  }

  /** Returns the arrival time of bytes sent now. Packet loss adds a retransmission delay. */
  arrivalUs({ from, to }: Way, bytes: number): number {
    const link = this.#links[from]![to]!;
    const { delayUsMin, delayUsMax, heavyTailPpm, dropPpm } = this.#plan;
    let delayUs = delayUsMin + this.random.below(delayUsMax - delayUsMin + 1) + link.extraDelayUs;
    if (this.happens(heavyTailPpm)) delayUs *= 1 + this.random.below(200);
    if (this.happens(dropPpm)) delayUs += lossUs;
    const { bytesPerSecond = Infinity } = this.bytes;
    const beginsUs = Math.max(this.loop.nowUs, link.busyUntilUs);
    link.busyUntilUs = beginsUs + (bytes * 1e6) / bytesPerSecond;
    return Math.ceil(link.busyUntilUs + delayUs);
  }

  // Connections ---------------------------------------------------------------------------------

  /** Dials until there is an answer, or the end is destroyed. */
  dial(dial: Dial, events: EndEvents): ByteEnd {
    const end = new ByteEnd(this, dial.hostIndex, dial.process);
    end.listen(events);
    this.dials.asked++;
    this.#attemptDial(dial, end, dialAgainUs);
    return end;
  }

  #attemptDial(dial: Dial, end: ByteEnd, againUs: number): void {
    const host = this.#hosts.get(dial.target);
    const arriveUs =
      host === undefined
        ? this.loop.nowUs
        : this.arrivalUs({ from: dial.hostIndex, to: host.hostIndex }, 0);
    this.loop.at(arriveUs, undefined, "dial", () => {
      if (end.isClosed || dial.process.isDead) return;
      const to = this.#hosts.get(dial.target);
      const isHeard =
        to !== undefined &&
        this.isOpen(dial.hostIndex, to.hostIndex) &&
        this.isOpen(to.hostIndex, dial.hostIndex);
      if (isHeard) this.#answer(dial, end, to);
      else {
        this.loop.after(againUs, undefined, "dial again", () => {
          this.#attemptDial(dial, end, 2 * againUs);
        });
      }
    });
  }

  #answer(dial: Dial, end: ByteEnd, host: Host): void {
    const { loop } = this;
    const backUs = this.arrivalUs({ from: host.hostIndex, to: dial.hostIndex }, 0);
    const { process, accept } = host;
    const isRejected = this.#rejected.has(dial.hostIndex) || this.#rejected.has(host.hostIndex);
    if (
      process === undefined ||
      process.isDead ||
      isRejected ||
      this.happens(this.bytes.refusePpm)
    ) {
      this.dials.refused++;
      const error = errorOf("ECONNREFUSED", `connect ECONNREFUSED ${dial.target}`);
      loop.at(backUs, dial.process, "refused", () => end.fail(error));
      return;
    }
    const other = new ByteEnd(this, host.hostIndex, process);
    loop.after(0, process, "accept", () => {
      if (!other.isClosed) accept(other);
    });
    this.#ends.add(end);
    end.join(other);
    other.join(end);
    other.connected();
    loop.at(backUs, dial.process, "connected", () => {
      if (!end.isClosed) end.connected();
    });
  }

  /** Forgets a connection once both ends are closed and nothing is in flight. */
  tidy(end: ByteEnd): void {
    const { peer } = end;
    if (!end.isOver || peer?.isOver === false) return;
    this.#ends.delete(end);
    if (peer !== undefined) this.#ends.delete(peer);
  }
}
