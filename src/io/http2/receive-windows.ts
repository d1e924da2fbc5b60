// Inbound flow control (RFC 9113 §5.2): decides how many bytes a client may send before we have asked for more.
//
// The aim is that clients cannot send much more than the byte account has room for, and that a client which
// stops sending has reserved nothing. So a stream begins with a modest initial window, and a longer message gets
// more only as its bytes arrive, and only while its rest fits into the account. For example, a put of 1 MB sends
// 64 KiB, is given 128 KiB more, and so on until it is complete. Each grant costs a round trip, and every new
// stream gets its initial window unasked. SETTINGS therefore fit that window to the state of the memory:
//
// | state  | when                                      | connection's window  | a new stream's window |
// | ------ | ----------------------------------------- | -------------------- | --------------------- |
// | normal |                                           | 1 MiB                | 64 KiB                |
// | wide   | long messages or a long link, and the     | what it has borrowed | half of that          |
// |        | account lends window                      | (1 MiB at least)     |                       |
// | scarce | the account is scarce; the loan is ended  | 128 KiB              | 64 KiB                |
// | small  | scarce, and this connection holds 256 KiB | 128 KiB              | 1 KiB                 |
// |        | (until it holds less than half of that)   |                      |                       |
//
// A larger initial window counts from the moment that we announce it. A smaller one counts only when the client
// acknowledges it, because data may be on its way. Until then the connection's window is not refilled, so a
// client that never acknowledges cannot keep sending, and borrowed window is returned only afterwards.
import type { ByteAccount } from "../byte-account/index.ts";
import { ConnectionError, errorCode } from "./error-code.ts";
import { defaultWindowBytes, setting } from "./frame.ts";
import { estimatePing, LinkEstimate, refillShare, windowFor } from "./link-estimate.ts";
import type { Sender } from "./sender.ts";
import type { Http2Stream } from "./stream.ts";
import type { StreamTable } from "./stream-table.ts";

const connectionWindowBytes = 1024 * 1024;
const scarceConnectionWindowBytes = 128 * 1024;
/** A connection that holds this much of scarce memory gets small initial windows. */
const heldBytesHigh = 256 * 1024;
/** Enough for a small call, and to learn the length of a large one. */
const smallWindowBytes = 1024;
/**
 * While initial windows are small, this many messages of up to 64 KiB may still proceed at a time
 * without fitting into the account.
 */
const shortMessagesMax = 4;
/** A wide window that has not been used for this long is given back, if others may need it. */
const wideIdleMsMax = 10_000;
/**
 * While a message is arriving, we send a window update this often, because its client gets no other
 * sign of life from us.
 */
const refillMs = 100;

interface WindowsHost {
  readonly sender: Sender;
  readonly account: ByteAccount;
  readonly streams: StreamTable;
  readonly nowMs: number;
}

export class ReceiveWindows {
  readonly #host: WindowsHost;
  readonly #sender: Sender;
  readonly #account: ByteAccount;
  readonly #link = new LinkEstimate();
  #connectionWindow = defaultWindowBytes;
  #refilledMs = 0;
  /** Streams whose messages wait for memory. */
  readonly #waiting = new Set<Http2Stream>();
  /**
   * The waiting streams with short messages, oldest first, each with the function that cancels its
   * wait.
   */
  readonly #waitingShort = new Map<Http2Stream, () => void>();
  /**
   * Streams whose short messages got window without fitting into the account, and are still in
   * memory.
   */
  readonly #passedShort = new Set<Http2Stream>();
  /** The connection's window in the state "wide", and else 0. */
  #wideBytes = 0;
  /** What the account has lent. It exceeds `#wideBytes` until the client has acknowledged a smaller window. */
  #borrowedBytes = 0;
  /** Whether it is in the state "small": the connection holds much of scarce memory. */
  #isSmall = false;
  /** The initial window of the SETTINGS that the peer has not acknowledged. There is one at a time. */
  #announced: { readonly window: number; readonly sinceMs: number } | undefined;
  /** The window of a newly opened stream. */
  initialStreamWindow = defaultWindowBytes;
  /** The sum of all streams' `retained`. */
  held = 0;
  /** Bytes that have arrived of messages that took several frames. */
  uploadedBytes = 0;

  constructor(host: WindowsHost) {
    this.#host = host;
    this.#sender = host.sender;
    this.#account = host.account;
  }

  get awaitsSettingsAck(): boolean {
    return this.#announced !== undefined;
  }

  /** Follows the first SETTINGS. It raises the connection's window above the RFC's default. */
  open(): void {
    this.#announced = { window: defaultWindowBytes, sinceMs: this.#host.nowMs };
    this.#refillConnection();
  }

  /** Charges a DATA frame to the connection's window, even if it is dropped. */
  onConnectionData(length: number): void {
    if (length > this.#connectionWindow) {
      throw new ConnectionError(errorCode.flowControlError, "connection window exceeded");
    }
    this.#connectionWindow -= length;
    this.#link.onData(length);
    if (this.#connectionWindow > (1 - refillShare) * this.#fullConnectionWindow) return;
    this.#adjust();
    if (!this.#account.isScarce && this.#link.begin(this.#host.nowMs)) {
      this.#sender.writePing(estimatePing);
    }
    this.#refillConnection();
  }

  /** Charges a DATA frame to its stream. Returns false if it exceeds the window. */
  onStreamData(stream: Http2Stream, length: number): boolean {
    if (length > Math.max(0, stream.receiveWindow)) return false;
    stream.receiveWindow -= length;
    return true;
  }

  /** Sets the received bytes of a stream that the layer above still holds. */
  retain(stream: Http2Stream, bytes: number): void {
    if (bytes === stream.retained) return;
    const change = bytes - stream.retained;
    this.held += change;
    stream.retained = bytes;
    stream.holder.setReceived(bytes);
    this.#adjust();
    if (bytes === 0 && this.#passedShort.delete(stream)) this.#passShort();
    if (stream.needs === 0 || change < 0) return;
    // `tick` lets a waiting stream send one byte. That is not counted as progress, or it would keep the
    // connection's stalled uploads from being reset.
    if (change > 1 || !this.#waiting.has(stream)) this.uploadedBytes += change;
    this.onUpload(bytes, bytes + stream.needs);
  }

  /**
   * Notes that part of a request has arrived. Its announced length widens the window only after the
   * client has actually sent half of a default window.
   */
  onUpload(arrivedBytes: number, length: number): void {
    if (2 * arrivedBytes >= defaultWindowBytes && length > this.initialStreamWindow) {
      this.#borrow(windowFor(2 * length));
    }
    if (this.#host.nowMs - this.#refilledMs >= refillMs) this.#refillConnection();
  }

  /** Gives a stream the window that its message `needs`, or else one of `idleBytes` for the next. */
  refill(stream: Http2Stream, idleBytes = defaultWindowBytes): void {
    if (stream.remoteEnded) return;
    const isFree = stream.needs === 0 || !this.#isSmall;
    const full = Math.max(idleBytes, this.#wideBytes / 2);
    const free = full - stream.retained;
    if (isFree && stream.receiveWindow * 2 <= full && free > stream.receiveWindow) {
      this.#widen(stream, free);
    }
    if (stream.needs > stream.receiveWindow && !this.#waiting.has(stream)) this.#grant(stream);
  }

  /** Called once a second. */
  tick(): void {
    const isIdle = this.#host.nowMs - this.#refilledMs >= wideIdleMsMax;
    if (isIdle && this.#account.isShortOfWindow) this.#wideBytes = 0;
    this.#adjust();
    // A client that has used up its window cannot show that it is still alive, so grant it one
    // byte.
    for (const stream of this.#waiting) if (stream.receiveWindow <= 0) this.#widen(stream, 1);
  }

  /** Releases everything that a closed stream held. */
  forget(stream: Http2Stream): void {
    if (this.#waiting.size > 0) this.#endWait(stream);
    this.retain(stream, 0);
  }

  /** The connection has ended. */
  close(): void {
    this.#wideBytes = 0;
    this.#returnWindow();
  }

  /** The peer has acknowledged our SETTINGS. */
  onSettingsAck(): void {
    const { window, sinceMs } = this.#announced!;
    this.#announced = undefined;
    this.#link.onRoundTrip(this.#host.nowMs - sinceMs);
    this.#resize(window);
    this.#adjust();
    this.#refillConnection();
  }

  /** Returns whether we were waiting for this acknowledgement. */
  onPingAck(data: Uint8Array, start: number): boolean {
    if (!this.#link.onPingAck(data, start, this.#host.nowMs)) return false;
    if (this.#link.windowBytes > connectionWindowBytes) this.#borrow(this.#link.windowBytes);
    return true;
  }

  /**
   * Grants a message up to twice the bytes that have arrived so far, or makes it wait until the
   * rest of it fits into the account.
   */
  #grant(stream: Http2Stream): void {
    const { needs, retained, holder } = stream;
    const most = (this.#account.isScarce ? 1 : 2) * retained;
    const window = Math.min(needs, Math.max(smallWindowBytes, most));
    if (window < needs && 2 * stream.receiveWindow > window) return;
    if (holder.fits(needs)) return this.#widen(stream, window);
    this.#waiting.add(stream);
    // The account resumes a waiter only when its bytes have been freed, so the whole rest can be
    // granted then.
    const cancel = holder.wait(needs, () => this.#grantRest(stream));
    if (retained + needs > defaultWindowBytes) return;
    this.#waitingShort.set(stream, cancel);
    this.#passShort();
  }

  /**
   * Grants window to the oldest waiting short messages, although they do not fit into the account.
   * With the normal initial window they would not have needed a grant. This lets a few small calls
   * overtake a connection's stalled uploads.
   */
  #passShort(): void {
    for (const [stream, cancelWait] of this.#waitingShort) {
      if (this.#passedShort.size >= shortMessagesMax) return;
      cancelWait();
      this.#passedShort.add(stream);
      this.#grantRest(stream);
    }
  }

  #grantRest(stream: Http2Stream): void {
    this.#endWait(stream);
    if (stream.needs > stream.receiveWindow) this.#widen(stream, stream.needs);
  }

  #endWait(stream: Http2Stream): void {
    this.#waiting.delete(stream);
    this.#waitingShort.delete(stream);
  }

  /** Widens the connection's window to `wanted`, or as far towards it as the account allows. */
  #borrow(wanted: number): void {
    const least = Math.max(this.#wideBytes, 2 * defaultWindowBytes);
    for (let bytes = wanted; bytes > least; bytes /= 2) {
      const more = Math.max(0, bytes - this.#borrowedBytes);
      if (!this.#account.lendWindow(more)) continue;
      this.#borrowedBytes += more;
      this.#wideBytes = bytes;
      this.#adjust();
      return this.#refillConnection();
    }
  }

  #returnWindow(): void {
    this.#account.returnWindow(this.#borrowedBytes - this.#wideBytes);
    this.#borrowedBytes = this.#wideBytes;
  }

  get #fullConnectionWindow(): number {
    if (this.#account.isScarce) return scarceConnectionWindowBytes;
    return Math.max(connectionWindowBytes, this.#wideBytes);
  }

  get #wantedStreamWindow(): number {
    return this.#isSmall ? smallWindowBytes : Math.max(defaultWindowBytes, this.#wideBytes / 2);
  }

  /** Announces the initial window that suits the state of the memory. */
  #adjust(): void {
    const { isScarce } = this.#account;
    this.#isSmall = isScarce && this.held >= (this.#isSmall ? 1 / 2 : 1) * heldBytesHigh;
    if (isScarce) this.#wideBytes = 0;
    if (this.#announced !== undefined) return;
    const window = this.#wantedStreamWindow;
    if (window === this.initialStreamWindow) return this.#returnWindow();
    this.#announced = { window, sinceMs: this.#host.nowMs };
    this.#sender.writeSettings([[setting.initialWindowSize, window]]);
    // The peer widens its windows when it reads the SETTINGS. Counting from now errs in its favour.
    if (window > this.initialStreamWindow) this.#resize(window);
  }

  /** RFC 9113 §6.9.2: a new initial window changes the window of every stream by the difference. */
  #resize(initialWindow: number): void {
    const change = initialWindow - this.initialStreamWindow;
    if (change === 0) return;
    this.initialStreamWindow = initialWindow;
    for (const stream of this.#host.streams.all()) {
      stream.receiveWindow += change;
      // A stream that has sent nothing keeps its initial window.
      if (stream.bodyBytes > 0) this.refill(stream);
    }
  }

  #refillConnection(): void {
    const isShrinking = this.#wantedStreamWindow < this.initialStreamWindow;
    const increment = this.#fullConnectionWindow - this.#connectionWindow;
    if (isShrinking || increment <= 0) return;
    this.#sender.writeWindowUpdate(0, increment);
    this.#connectionWindow += increment;
    this.#refilledMs = this.#host.nowMs;
  }

  /** Raises a stream's window to `window`. */
  #widen(stream: Http2Stream, window: number): void {
    this.#sender.writeWindowUpdate(stream.id, window - stream.receiveWindow);
    stream.receiveWindow = window;
  }
}
