// Inbound flow control (RFC 9113 §5.2). A stream starts with 64 KiB. A longer message gets more window as
// its bytes arrive, while the rest fits into the byte account. So the window that is out is never much
// more than what is charged, and a client that stops sending has reserved nothing.
//
// First windows are not asked for, and one connection may open thousands. So while memory is scarce,
// SETTINGS shrink them on a connection that holds much. Its window is not refilled until the peer
// acknowledges that.
import type { ByteAccount } from "../byte-account/index.ts";
import { ConnectionError, errorCode } from "./error-code.ts";
import { defaultWindowBytes, setting } from "./frame.ts";
import type { Sender } from "./sender.ts";
import type { Http2Stream } from "./stream.ts";
import type { StreamTable } from "./stream-table.ts";

const connectionWindowBytes = 1024 * 1024;
const scarceConnectionWindowBytes = 128 * 1024;
/** A connection that holds this much of scarce memory gets small first windows. */
const heldBytesHigh = 256 * 1024;
/** Enough for a small call, and to learn the length of a large one. */
const smallWindowBytes = 1024;

/** `wanted`: earlier SETTINGS are still unacknowledged. */
type Pressure = "none" | "wanted" | "announced" | "applied" | "lifting";

export class ReceiveWindows {
  readonly #sender: Sender;
  readonly #account: ByteAccount;
  readonly #streams: StreamTable;
  #connectionWindow = defaultWindowBytes;
  /** Streams whose messages wait for memory. */
  readonly #waiting = new Set<Http2Stream>();
  #pressure: Pressure = "none";
  #settingsUnacked = 0;
  /** The window of a newly opened stream. */
  initialStreamWindow = defaultWindowBytes;
  /** The sum of all streams' `retained`. */
  held = 0;
  /** Bytes that have arrived of messages that took several frames. */
  uploadedBytes = 0;

  constructor(sender: Sender, account: ByteAccount, streams: StreamTable) {
    this.#sender = sender;
    this.#account = account;
    this.#streams = streams;
  }

  get settingsUnacked(): number {
    return this.#settingsUnacked;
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
    if (length > Math.max(0, stream.receiveWindow)) return false;
    stream.receiveWindow -= length;
    return true;
  }

  /** Sets the received bytes of a stream that the layer above still holds. */
  retain(stream: Http2Stream, bytes: number): void {
    if (bytes === stream.retained) return;
    if (stream.needs > 0 && bytes > stream.retained) this.uploadedBytes += bytes - stream.retained;
    this.held += bytes - stream.retained;
    stream.retained = bytes;
    stream.holder.setReceived(bytes);
    this.#adjustPressure();
  }

  /** Gives a stream the window that its message `needs`, or else one of `idleBytes` for the next. */
  refill(stream: Http2Stream, idleBytes = defaultWindowBytes): void {
    if (stream.remoteEnded) return;
    const isFree = stream.needs === 0 || this.#pressure === "none";
    const free = idleBytes - stream.retained;
    if (isFree && stream.receiveWindow * 2 <= idleBytes && free > stream.receiveWindow) {
      this.#widen(stream, free);
    }
    if (stream.needs > stream.receiveWindow && !this.#waiting.has(stream)) this.#grant(stream);
  }

  /** Called once a second. */
  tick(): void {
    this.#adjustPressure();
    // A client that has used its window cannot show that it is still there. One byte lets it.
    for (const stream of this.#waiting) if (stream.receiveWindow <= 0) this.#widen(stream, 1);
  }

  /** Releases everything that a closed stream held. */
  forget(stream: Http2Stream): void {
    if (this.#waiting.size > 0) this.#waiting.delete(stream);
    this.retain(stream, 0);
  }

  /** The peer has acknowledged one SETTINGS frame of ours. */
  onSettingsAck(): void {
    if (this.#settingsUnacked > 0) this.#settingsUnacked--;
    if (this.#settingsUnacked > 0) return;
    if (this.#pressure === "announced") {
      this.#pressure = "applied";
      this.#resize(smallWindowBytes);
    } else if (this.#pressure !== "applied") this.#pressure = "none";
    this.#adjustPressure();
    this.#refillConnection();
  }

  #grant(stream: Http2Stream): void {
    const { needs, retained, holder } = stream;
    const most = (this.#account.isScarce ? 1 : 2) * retained;
    const window = Math.min(needs, Math.max(smallWindowBytes, most));
    if (window < needs && 2 * stream.receiveWindow > window) return;
    if (holder.fits(needs)) return this.#widen(stream, window);
    this.#waiting.add(stream);
    holder.wait(needs, () => {
      this.#waiting.delete(stream);
      // The account resumes no more than has been freed, so the whole rest may come.
      if (stream.needs > stream.receiveWindow) this.#widen(stream, stream.needs);
    });
  }

  get #fullConnectionWindow(): number {
    return this.#account.isScarce ? scarceConnectionWindowBytes : connectionWindowBytes;
  }

  #adjustPressure(): void {
    const { isScarce } = this.#account;
    if (this.#pressure === "none" && isScarce && this.held >= heldBytesHigh) {
      this.#pressure = this.#settingsUnacked > 0 ? "wanted" : "announced";
      if (this.#pressure === "announced") this.#announce(smallWindowBytes);
    } else if (this.#pressure === "applied" && (!isScarce || this.held * 2 < heldBytesHigh)) {
      this.#pressure = "lifting";
      this.#announce(defaultWindowBytes);
      // The peer widens these windows when it reads the SETTINGS. Counting from now errs in its favour.
      this.#resize(defaultWindowBytes);
    }
  }

  /** RFC 9113 §6.9.2: a new initial window changes the window of every stream by the difference. */
  #resize(initialWindow: number): void {
    const change = initialWindow - this.initialStreamWindow;
    this.initialStreamWindow = initialWindow;
    for (const stream of this.#streams.all()) {
      stream.receiveWindow += change;
      // A stream that has sent nothing keeps its first window.
      if (stream.bodyBytes > 0) this.refill(stream);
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

  /** Raises a stream's window to `window`. */
  #widen(stream: Http2Stream, window: number): void {
    this.#sender.writeWindowUpdate(stream.id, window - stream.receiveWindow);
    stream.receiveWindow = window;
  }
}
