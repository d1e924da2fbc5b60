// The gateway's transport for one call: HTTP or a WebSocket.
import type { Headers } from "./header-metadata.ts";

export interface BodyEvents {
  bytes(chunk: Uint8Array): void;
  /** Reports how many bytes of an incomplete chunk the transport holds. */
  partial(bytes: number): void;
  end(): void;
}

/** Header names and values, alternating. */
export type HeaderFields = readonly string[];

/** One request whose response is JSON. */
export interface Exchange {
  readonly headers: Headers;
  readonly remoteAddress: string;
  /** True if the body has no end, so that its first value is the whole request. */
  readonly isEndless: boolean;
  /** Delivers the body from here on. */
  read(events: BodyEvents): void;
  pause(): void;
  resume(): void;
  /** Sends a complete response. */
  answer(status: number, fields: HeaderFields, json: string): void;
  /** Begins a response that consists of many lines. */
  begin(status: number, fields: HeaderFields): void;
  /** Sends one line, and flushes it. */
  line(json: string): void;
  /** Begins one chunk or frame for this much JSON. HTTP adds a line break to a line. */
  beginParts(jsonBytes: number, isLine: boolean): void;
  /** Sends the next bytes of it. The exchange takes ownership of them. */
  part(json: Uint8Array): void;
  endParts(isLine: boolean): void;
  /** Ends a response that `begin` started. */
  finish(): void;
  /** Aborts the response so that the client sees it is incomplete. */
  abort(): void;
  /**
   * Calls `done` when a complete response is sent or its client is gone. Absent if sending is
   * immediate.
   */
  whenSent?(done: () => void): void;
  /** Bytes that wait for the client. */
  readonly waitingBytes: number;
  /** Changes when the client takes bytes that have left `waitingBytes` for the system's buffer. */
  readonly sendProgress?: number;
  onDrain: (() => void) | undefined;
  /** Called if the client disconnects before the response is complete. */
  onGone: (() => void) | undefined;
}
