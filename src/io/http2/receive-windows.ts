// Inbound flow control (RFC 9113 §5.2). Large requests flow freely, and a connection's memory stays
// bounded however many streams it opens. Each stream starts with 64 KiB. Longer messages are granted the
// rest in order, up to `grantBytesMax` in total; one message is always allowed. At `heldBytesHigh`,
// SETTINGS set the initial window to zero, so that only granted messages flow. The connection's window is
// not refilled until the peer acknowledges that. At half of the mark the windows reopen. A connection thus
// buffers at most heldBytesHigh + connectionWindowBytes + the larger of grantBytesMax and one message.
// ReceiveBudget limits all connections together.
import { ConnectionError, errorCode } from "./error-code.ts";
import { defaultWindowBytes, setting } from "./frame.ts";
import type { BudgetUser, ReceiveBudget } from "./receive-budget.ts";
import type { Sender } from "./sender.ts";
import type { Http2Stream } from "./stream.ts";

export interface ReceiveLimits {
  readonly connectionWindowBytes: number;
  readonly heldBytesHigh: number;
  readonly grantBytesMax: number;
}

const MiB = 1024 * 1024;
export const defaultReceiveLimits: ReceiveLimits = {
  connectionWindowBytes: MiB,
  heldBytesHigh: 4 * MiB,
  grantBytesMax: 4 * MiB,
};

/** `wanted`: earlier SETTINGS are still unacknowledged. */
type Pressure = "none" | "wanted" | "announced" | "applied" | "lifting";

/** What the windows need from their connection. */
export interface WindowsHost {
  readonly all: () => readonly Http2Stream[];
  /** Resets a stream whose message may not continue. */
  readonly refuse: (stream: Http2Stream) => void;
}

export class ReceiveWindows implements BudgetUser {
  readonly budget: ReceiveBudget;
  readonly #sender: Sender;
  readonly #limits: ReceiveLimits;
  readonly #host: WindowsHost;
  #connectionWindow = defaultWindowBytes;
  #granted = 0;
  #sweptMs = 0;
  readonly #waiting = new Set<Http2Stream>();
  #pressure: Pressure = "none";
  #settingsUnacked = 0;
  /** The window of a newly opened stream. */
  initialStreamWindow = defaultWindowBytes;
  /** Bytes of all streams that are buffered for the layer above. */
  held = 0;
  /** The part of `held` that has no grant. */
  ungranted = 0;
  slowMessages = 0;

  constructor(sender: Sender, limits: ReceiveLimits, budget: ReceiveBudget, host: WindowsHost) {
    this.#sender = sender;
    this.#limits = limits;
    this.budget = budget;
    this.#host = host;
    budget.join(this);
  }

  /** Raises the connection's window above the RFC's default. */
  open(): void {
    this.#settingsUnacked = 1;
    this.#refillConnection();
  }

  /** Charges a DATA frame to the connection's window, even if it is dropped. */
  onConnectionData(length: number): void {
    if (length > this.#connectionWindow) {
      throw new ConnectionError(errorCode.flowControlError, "connection window exceeded");
    }
    this.#connectionWindow -= length;
    if (this.#connectionWindow * 2 <= this.#fullConnectionWindow) this.#refillConnection();
  }

  /** Charges a DATA frame to its stream. Returns false if it exceeds the window. */
  onStreamData(stream: Http2Stream, length: number): boolean {
    if (length > stream.receiveWindow) return false;
    stream.receiveWindow -= length;
    return true;
  }

  /** Counts `bytes` as buffered by the layer above. */
  hold(stream: Http2Stream, bytes: number): void {
    stream.retained += bytes;
    stream.needs = Math.max(0, stream.needs - bytes);
    this.held += bytes;
    if (stream.granted === 0) this.#addUngranted(bytes);
    if (this.#pressure === "none" && this.held >= this.#heldBytesHigh) this.#press();
  }

  /** Counts `bytes` as no longer buffered. */
  release(stream: Http2Stream, bytes: number): void {
    stream.retained -= bytes;
    this.held -= bytes;
    if (stream.granted === 0) this.#addUngranted(-bytes);
    if (this.#waiting.size > 0) this.grantNext();
    this.#liftWhenEased();
  }

  /** Notes that the current message needs `bytes` more, or 0 if it is complete. */
  expect(stream: Http2Stream, bytes: number): void {
    stream.needs = bytes;
    if (bytes === 0 && stream.granted > 0) {
      this.#endGrant(stream);
      this.grantNext();
    }
    const lacks = bytes - stream.receiveWindow;
    if (lacks <= 0 || stream.waitsForGrant) return;
    if (stream.granted > 0) {
      // The whole message was granted, but the initial window has shrunk since.
      this.#widen(stream, lacks);
    } else {
      stream.waitsForGrant = true;
      this.#waiting.add(stream);
      this.grantNext();
    }
  }

  /** Refills an open stream's window, unless memory is under pressure. */
  refill(stream: Http2Stream): void {
    if (this.#pressure !== "none" && this.#pressure !== "lifting") return;
    const free = defaultWindowBytes - stream.retained;
    if (stream.remoteEnded || free <= stream.receiveWindow) return;
    if (stream.receiveWindow * 2 <= defaultWindowBytes) {
      this.#widen(stream, free - stream.receiveWindow);
    }
  }

  /** Releases everything that a closed stream held. */
  forget(stream: Http2Stream): void {
    const { waitsForGrant } = stream;
    if (waitsForGrant) this.#stopWaiting(stream);
    const freed = stream.granted + stream.retained > 0;
    if (stream.granted > 0) this.#endGrant(stream);
    if (stream.retained > 0) {
      this.#addUngranted(-stream.retained);
      this.held -= stream.retained;
      stream.retained = 0;
    }
    if (this.#waiting.size > 0 && (freed || waitsForGrant)) this.grantNext();
    if (freed) this.#liftWhenEased();
  }

  /** Takes the grants of slow messages away while others wait. Called about once a second. */
  sweepGrants(nowMs: number): void {
    const sweptMs = this.#sweptMs;
    this.#sweptMs = nowMs;
    if (this.#granted === 0) return;
    const { grantTimeoutMs, slowestBytesPerMs, silentTicksMax } = this.budget.limits;
    for (const stream of this.#host.all()) {
      if (stream.granted === 0 || stream.isOverdue) continue;
      // Count ticks instead of reading the clock, so that our own stall is not the client's silence.
      stream.silentTicks = stream.receivedMs > sweptMs ? 0 : stream.silentTicks + 1;
      const allowedMs = grantTimeoutMs + stream.granted / slowestBytesPerMs;
      const isSlow = nowMs - stream.grantedMs > allowedMs || stream.silentTicks > silentTicksMax;
      if (!isSlow || !this.budget.isAwaited) continue;
      this.slowMessages++;
      stream.isOverdue = this.budget.moveToOverdue(stream.granted);
      if (!stream.isOverdue) this.#host.refuse(stream);
    }
  }

  giveUp(ungrantedBytesMax: number): void {
    const newest = this.#host.all().toSorted((one, other) => other.id - one.id);
    for (const stream of newest) {
      if (this.ungranted <= ungrantedBytesMax) return;
      const isUngranted = stream.granted === 0 && stream.retained > 0;
      if (isUngranted && stream.needs > 0) this.#host.refuse(stream);
    }
  }

  /** Grants waiting messages in order, as far as the limits allow. */
  grantNext(): void {
    for (const stream of this.#waiting) {
      const lacks = stream.needs - stream.receiveWindow;
      if (lacks > 0 && !stream.remoteEnded) {
        const { grantBytesMax, heldBytesHigh } = this.#limits;
        if (this.#granted > 0 && this.#granted + stream.needs > grantBytesMax) return;
        // Incomplete messages never reach this mark, so complete ones are waiting for their reader.
        if (this.held > heldBytesHigh + 2 * grantBytesMax) return;
        if (!this.budget.grant(this, stream.needs)) return;
        this.#granted += stream.needs;
        this.#addUngranted(-stream.retained);
        stream.granted = stream.needs;
        stream.silentTicks = 0;
        stream.grantedMs = stream.connection.nowMs;
        stream.receivedMs = stream.grantedMs;
        this.#widen(stream, lacks);
      }
      this.#stopWaiting(stream);
    }
  }

  /** The peer has acknowledged one SETTINGS frame of ours. */
  onSettingsAck(): void {
    if (this.#settingsUnacked > 0) this.#settingsUnacked--;
    if (this.#settingsUnacked > 0) return;
    if (this.#pressure === "wanted") {
      this.#press();
    } else if (this.#pressure === "announced") {
      this.#pressure = "applied";
      this.initialStreamWindow = 0;
      this.#refillConnection();
      for (const stream of this.#host.all()) {
        stream.receiveWindow -= defaultWindowBytes;
        if (stream.needs > 0) this.expect(stream, stream.needs);
      }
      this.#liftWhenEased();
    } else if (this.#pressure === "lifting") {
      this.#pressure = "none";
      if (this.held >= this.#heldBytesHigh) this.#press();
    }
  }

  get settingsUnacked(): number {
    return this.#settingsUnacked;
  }

  get #heldBytesHigh(): number {
    const { heldBytesHigh } = this.#limits;
    if (!this.budget.isScarce) return heldBytesHigh;
    return Math.min(heldBytesHigh, this.budget.limits.scarceHeldBytes);
  }

  get #fullConnectionWindow(): number {
    const { connectionWindowBytes } = this.#limits;
    if (!this.budget.isScarce) return connectionWindowBytes;
    return Math.min(connectionWindowBytes, this.budget.limits.scarceWindowBytes);
  }

  #addUngranted(bytes: number): void {
    this.ungranted += bytes;
    this.budget.addUngranted(bytes);
  }

  #endGrant(stream: Http2Stream): void {
    const { granted, isOverdue } = stream;
    stream.granted = 0;
    stream.isOverdue = false;
    this.#granted -= granted;
    this.#addUngranted(stream.retained);
    if (isOverdue) this.budget.overdue -= granted;
    else this.budget.giveBack(granted);
  }

  #stopWaiting(stream: Http2Stream): void {
    stream.waitsForGrant = false;
    this.#waiting.delete(stream);
    if (this.#waiting.size === 0) this.budget.withdraw(this);
  }

  #press(): void {
    this.#pressure = "wanted";
    if (this.#settingsUnacked > 0) return;
    this.#pressure = "announced";
    this.#announce(0);
  }

  #liftWhenEased(): void {
    if (this.#pressure !== "applied" || this.held * 2 >= this.#heldBytesHigh) return;
    this.#pressure = "lifting";
    this.#announce(defaultWindowBytes);
    this.initialStreamWindow = defaultWindowBytes;
    // The peer widens these windows when it reads the SETTINGS. Counting from now errs in its favour.
    for (const stream of this.#host.all()) {
      stream.receiveWindow += defaultWindowBytes;
      this.refill(stream);
    }
  }

  #announce(initialWindow: number): void {
    this.#settingsUnacked++;
    this.#sender.writeSettings([[setting.initialWindowSize, initialWindow]]);
  }

  #refillConnection(): void {
    const waitsForAck = this.#pressure === "wanted" || this.#pressure === "announced";
    const increment = this.#fullConnectionWindow - this.#connectionWindow;
    if (waitsForAck || increment <= 0) return;
    this.#sender.writeWindowUpdate(0, increment);
    this.#connectionWindow += increment;
  }

  #widen(stream: Http2Stream, bytes: number): void {
    stream.receiveWindow += bytes;
    this.#sender.writeWindowUpdate(stream.id, bytes);
  }
}
