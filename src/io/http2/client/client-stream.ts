import type { HeaderField } from "../hpack/header-field.ts";
import type { SendBlock } from "../send-block.ts";

/** Body bytes that wait for the stream to be opened. */
export interface EarlyBody {
  readonly prefix: Uint8Array;
  readonly payload: Uint8Array;
  readonly isEnd: boolean;
}

/**
 * One request and its response. Subclasses receive through the `on…` methods, and send through the
 * connection.
 */
export abstract class ClientStream {
  /** 0 until the stream is opened. */
  id = 0;
  isOver = false;

  // The connection maintains the fields for sending.
  sendWindow = 0;
  /** Body bytes that are buffered while the server's concurrency limit is reached. */
  early: EarlyBody[] | undefined = undefined;
  blocks: SendBlock[] | undefined = undefined;
  /** END_STREAM has been sent, or is queued in `blocks`. */
  isSendEnded = false;

  // The connection also maintains the fields for receiving.
  receiveWindow = 0;
  /** What the window was last refilled to. This much may still arrive after a pause. */
  fullWindow = 0;
  isPaused = false;

  /**
   * Returns how much of the window that the link needs this stream may use. Subclasses can lower
   * it.
   */
  limitWindow(wantedBytes: number): number {
    return wantedBytes;
  }

  /** Called with the headers, and again with the trailers. With `isEnd`, no more follow. */
  abstract onFields(fields: readonly HeaderField[], isEnd: boolean): void;
  /** Called with body bytes[start, end), which are borrowed until it returns. */
  abstract onBody(bytes: Uint8Array, start: number, end: number): void;
  /** Called when all queued bytes have been sent. */
  abstract onSent(): void;
  /** Called when the response is complete. */
  abstract onEnd(): void;
  /** Called when the server resets the stream. With `wasNotSent`, it has not processed the request. */
  abstract onReset(code: number, wasNotSent: boolean): void;
  /** Called when the connection ends. With `wasNotSent`, the request was never sent. */
  abstract onLost(reason: string, wasNotSent: boolean): void;
}
