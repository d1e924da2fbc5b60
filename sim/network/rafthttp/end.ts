// One end of a simulated TCP connection. Bytes arrive in order or not at all. The network decides
// which bytes are lost and whether the other end notices.
import type { RandomSource } from "../../../src/base/index.ts";
import type { Loop, Process } from "../../loop.ts";
import type { BytesPlan } from "../../plan.ts";

export interface Way {
  readonly from: number;
  readonly to: number;
}

/** What an end needs of the network between it and the other end. */
interface Medium {
  readonly loop: Loop;
  readonly random: RandomSource;
  readonly bytes: BytesPlan;
  happens(ppm: number): boolean;
  isOpen(from: number, to: number): boolean;
  arrivalUs(way: Way, bytes: number): number;
  tidy(end: ByteEnd): void;
}

/** These run in the end's own process. None is called after `onClosed` or `destroy`. */
export interface EndEvents {
  /** The bytes belong to the receiver. */
  onBytes(bytes: Uint8Array): void;
  /** The other end writes no more. */
  onEnd(): void;
  /** Everything written has been sent. */
  onDrain(): void;
  onClosed(error: Error): void;
}

interface Segment {
  readonly bytes: Uint8Array | undefined;
  readonly kind: "bytes" | "fin" | "rst";
  /** The arrival time, unless the link is blocked. */
  readonly readyUs: number;
  /** Earlier bytes were lost for good, so TCP never hands this segment to the reader. */
  readonly isAfterGap: boolean;
}

const segmentBytesMax = 64 * 1024;
/** The initial and the maximum retransmission timeout. */
const resendUsMin = 200_000;
const resendUsMax = 1_600_000;

const sizeOf = (segment: Segment): number => segment.bytes?.length ?? 0;

export class ByteEnd {
  /** The index of its host in the network. */
  readonly hostIndex: number;
  readonly #network: Medium;
  readonly #process: Process;
  #events: EndEvents | undefined;
  #peer: ByteEnd | undefined;
  /** This end no longer reads or writes. */
  isClosed = false;
  acknowledgedBytes = 0;
  /** Called only on the end that dialled. */
  onConnected: () => void = () => {};
  // Sending state.
  #isConnected = false;
  #pending: Uint8Array[] = [];
  #pendingBytes = 0;
  #isFlushing = false;
  #isEnding = false;
  #isFinSent = false;
  #isLeaving = false;
  #awaitsDrain = false;
  /** Bytes sent but not yet acknowledged as read. */
  #outstanding = 0;
  #flight: Segment[] = [];
  #lastReadyUs = 0;
  #hasGap = false;
  #isUnderWay = false;
  #resendUs = resendUsMin;
  // Receiving state.
  #received: Segment[] = [];
  #isPaused = false;
  #isReading = false;
  #unacknowledged = 0;

  constructor(network: Medium, hostIndex: number, process: Process) {
    this.#network = network;
    this.hostIndex = hostIndex;
    this.#process = process;
  }

  get peer(): ByteEnd | undefined {
    return this.#peer;
  }

  get isOver(): boolean {
    return this.isClosed && this.#flight.length === 0;
  }

  listen(events: EndEvents): void {
    this.#events = events;
    this.#readSoon();
  }

  join(peer: ByteEnd): void {
    this.#peer = peer;
  }

  /** Completes the dial and sends the bytes buffered meanwhile. */
  connected(): void {
    this.#isConnected = true;
    this.onConnected();
    this.#pump();
  }

  /** The bytes must not change before `onDrain`. Returns false if the writer should wait for it. */
  write(bytes: Uint8Array): boolean {
    if (this.isClosed || this.#isEnding) return true;
    this.#pending.push(bytes);
    this.#pendingBytes += bytes.length;
    this.#flushSoon();
    if (this.#pendingBytes <= this.#network.bytes.sendBufferBytes) return true;
    this.#awaitsDrain = true;
    return false;
  }

  /** Sends the buffered bytes, then closes the writing side. */
  end(): void {
    if (this.isClosed) return;
    this.#isEnding = true;
    this.#flushSoon();
  }

  /** Closes the connection once everything is sent (`Socket.destroySoon`). */
  endThenDestroy(): void {
    this.end();
    this.#isLeaving = true;
    if (this.#isFinSent) this.destroy();
  }

  /** Closes the connection as a process does, or as a kernel does for one that was killed. */
  destroy(): void {
    if (this.isClosed) return;
    const isUnread = this.#received.some(({ kind }) => kind === "bytes");
    this.vanish();
    if (this.#peer === undefined) return;
    if (isUnread || this.#network.random.below(4) === 0) this.#reset();
    else if (!this.#isFinSent) this.#launch("fin");
    this.#network.tidy(this);
  }

  /** Closes this end without notifying the peer, as in a power loss. */
  vanish(): void {
    this.isClosed = true;
    this.#pending = [];
    this.#pendingBytes = 0;
    this.#received = [];
  }

  /** Simulates a middlebox that forges a reset from this end, at a random byte. */
  breakOff(): void {
    if (this.#peer === undefined) return;
    this.#truncate();
    this.#launch("rst");
  }

  /** Fails a dial. */
  fail(error: Error): void {
    if (this.isClosed) return;
    this.vanish();
    this.#network.tidy(this);
    this.#events?.onClosed(error);
  }

  pause(): void {
    this.#isPaused = true;
  }

  resume(): void {
    this.#isPaused = false;
    this.#readSoon();
  }

  // Sending -------------------------------------------------------------------------------------

  #flushSoon(): void {
    if (this.#isFlushing || !this.#isConnected) return;
    this.#isFlushing = true;
    this.#network.loop.after(0, this.#process, "flush", () => {
      this.#isFlushing = false;
      if (!this.isClosed) this.#pump();
    });
  }

  #pump(): void {
    const { random, bytes } = this.#network;
    while (this.#pendingBytes > 0 && this.#outstanding < bytes.windowBytes) {
      const windowLeft = bytes.windowBytes - this.#outstanding;
      let size = Math.min(this.#pendingBytes, windowLeft, segmentBytesMax);
      if (this.#network.happens(bytes.splitPpm)) size = 1 + random.below(size);
      this.#outstanding += size;
      this.#launch("bytes", this.#gather(size));
    }
    if (this.#pendingBytes > 0) return;
    if (this.#isEnding && !this.#isFinSent) this.#launch("fin");
    if (this.#isLeaving && this.#isFinSent) return this.destroy();
    if (!this.#awaitsDrain) return;
    this.#awaitsDrain = false;
    this.#network.loop.after(0, this.#process, "drain", () => {
      if (!this.isClosed) this.#events!.onDrain();
    });
  }

  /** Copies the bytes, because the writer may reuse its buffers once they are sent. */
  #gather(size: number): Uint8Array {
    const gathered = new Uint8Array(size);
    for (let at = 0; at < size;) {
      const first = this.#pending[0]!;
      const taken = Math.min(first.length, size - at);
      gathered.set(first.subarray(0, taken), at);
      at += taken;
      if (taken === first.length) this.#pending.shift();
      else this.#pending[0] = first.subarray(taken);
    }
    this.#pendingBytes -= size;
    return gathered;
  }

  #launch(kind: Segment["kind"], bytes?: Uint8Array): void {
    if (kind === "fin") this.#isFinSent = true;
    const link = { from: this.hostIndex, to: this.#peer!.hostIndex };
    const readyUs = Math.max(
      this.#lastReadyUs + 1,
      this.#network.arrivalUs(link, bytes?.length ?? 0),
    );
    this.#lastReadyUs = readyUs;
    this.#flight.push({ bytes, kind, readyUs, isAfterGap: this.#hasGap && kind !== "rst" });
    this.#travel(readyUs);
  }

  #travel(atUs: number): void {
    if (this.#isUnderWay) return;
    this.#isUnderWay = true;
    this.#network.loop.at(atUs, undefined, "segment", () => this.#arrive());
  }

  #arrive(): void {
    this.#isUnderWay = false;
    const peer = this.#peer!;
    const network = this.#network;
    if (!network.isOpen(this.hostIndex, peer.hostIndex)) {
      // Resets are never retransmitted. Neither is anything else once both ends are closed.
      while (this.#flight[0]?.kind === "rst") this.#flight.shift();
      if (this.isClosed && peer.isClosed) this.#flight = [];
      if (this.#flight.length > 0) this.#travel(network.loop.nowUs + this.#resendUs);
      this.#resendUs = Math.min(2 * this.#resendUs, resendUsMax);
    } else {
      this.#resendUs = resendUsMin;
      while (this.#flight.length > 0 && this.#flight[0]!.readyUs <= network.loop.nowUs) {
        peer.#arrived(this.#flight.shift()!);
      }
      if (this.#flight.length > 0) this.#travel(this.#flight[0]!.readyUs);
    }
    network.tidy(this);
  }

  /** A reset may overtake bytes in flight, which are then lost. */
  #reset(): void {
    if (this.#network.random.below(2) === 0) this.#truncate();
    this.#launch("rst");
  }

  /** Keeps only a random prefix of the bytes in flight. */
  #truncate(): void {
    const total = this.#flight.reduce((sum, segment) => sum + sizeOf(segment), 0);
    let left = this.#network.random.below(total + 1);
    const kept: Segment[] = [];
    for (const segment of this.#flight) {
      const size = sizeOf(segment);
      if (size > left) {
        if (left > 0) kept.push({ ...segment, bytes: segment.bytes!.slice(0, left) });
        break;
      }
      left -= size;
      if (segment.kind === "bytes") kept.push(segment);
    }
    this.#flight = kept;
    this.#hasGap = true;
  }

  // Receiving -----------------------------------------------------------------------------------

  #arrived(segment: Segment): void {
    if (this.isClosed) {
      // The kernel answers a segment for an unknown connection with a reset.
      if (segment.kind !== "rst" && this.#peer !== undefined) this.#launch("rst");
      return;
    }
    if (segment.isAfterGap) return;
    const isPurged = segment.kind === "rst" && this.#network.random.below(2) === 0;
    if (isPurged) this.#received = [];
    this.#received.push(segment);
    this.#readSoon();
  }

  #readSoon(): void {
    if (this.#isReading || this.#received.length === 0 || this.#events === undefined) return;
    this.#isReading = true;
    this.#network.loop.after(0, this.#process, "readable", () => {
      this.#isReading = false;
      this.#read();
    });
  }

  #read(): void {
    while (this.#received.length > 0 && !this.isClosed && !this.#isPaused) {
      const { kind, bytes } = this.#received.shift()!;
      if (kind === "bytes") {
        this.#unacknowledged += bytes!.length;
        this.#events!.onBytes(bytes!);
      } else if (kind === "fin") this.#events!.onEnd();
      else this.fail(errorOf("ECONNRESET", "read ECONNRESET"));
    }
    if (!this.isClosed) this.#acknowledge();
  }

  /** Acknowledges only every half window, like a kernel. The sender can continue meanwhile. */
  #acknowledge(): void {
    const { loop, bytes } = this.#network;
    if (2 * this.#unacknowledged < bytes.windowBytes) return;
    const read = this.#unacknowledged;
    this.#unacknowledged = 0;
    const peer = this.#peer!;
    const link = { from: this.hostIndex, to: peer.hostIndex };
    const notify = (): void => {
      if (peer.isClosed) return;
      if (!this.#network.isOpen(link.from, link.to)) {
        loop.after(resendUsMin, undefined, "acknowledgement", notify);
        return;
      }
      peer.#outstanding -= read;
      peer.acknowledgedBytes += read;
      peer.#pump();
    };
    loop.at(this.#network.arrivalUs(link, 0), undefined, "acknowledgement", notify);
  }
}

/** Creates an error shaped like those of Node's sockets. */
export const errorOf = (code: string, words: string): Error =>
  Object.assign(new Error(words), { code });
