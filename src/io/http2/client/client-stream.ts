import type { HeaderField } from "../hpack/header-field.ts";
import type { SendBlock } from "../send-block.ts";

/** Body bytes that wait for the stream to be opened. */
export interface EarlyBody {
  readonly prefix: Uint8Array;
  readonly payload: Uint8Array;
  readonly isEnd: boolean;
}

/**
 * One request and its answer. The layer above extends it: what it receives comes through the `on…`
 * methods, what it sends goes through the connection.
 */
export abstract class ClientStream {
  /** 0 until the server may be asked. */
  id = 0;
  isOver = false;

  // Sending; kept by the connection.
  sendWindow = 0;
  /** Set while a server takes no more streams. */
  early: EarlyBody[] | undefined = undefined;
  blocks: SendBlock[] | undefined = undefined;
  /** END_STREAM has left, or waits in `blocks`. */
  isSendEnded = false;

  // Receiving.
  receiveWindow = 0;
  /** Bytes received but not yet returned as window. */
  uncredited = 0;
  isPaused = false;

  /** A header section; the second one, or one that `isEnd`, is the last. */
  abstract onFields(fields: readonly HeaderField[], isEnd: boolean): void;
  /** bytes[start, end), borrowed until it returns. */
  abstract onBody(bytes: Uint8Array, start: number, end: number): void;
  /** Everything that had to wait has left. */
  abstract onSent(): void;
  /** The answer is whole. */
  abstract onEnd(): void;
  /** The server gave the stream up; `isUnseen`: before it began. */
  abstract onReset(code: number, isUnseen: boolean): void;
  /** The connection ended; `isUnseen`: before the request left. */
  abstract onLost(reason: string, isUnseen: boolean): void;
}
