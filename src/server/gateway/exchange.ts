// What carries a call to the gateway and its answer back: HTTP, or a WebSocket.
import type { Headers } from "./header-metadata.ts";

export interface BodyEvents {
  bytes(chunk: Uint8Array): void;
  /** The transport holds so many bytes of a chunk that is not whole yet. */
  partial(bytes: number): void;
  end(): void;
}

/** Names and values in turn. */
export type HeaderFields = readonly string[];

/** One request whose answer is JSON. */
export interface Exchange {
  readonly headers: Headers;
  readonly remoteAddress: string;
  /** The body has no end of its own: the first value of it is all of a request. */
  readonly isEndless: boolean;
  /** Delivers the body from here on. */
  read(events: BodyEvents): void;
  /** Up to so many more bytes will be read. HTTP/2 needs to know while its windows are scarce. */
  expect?(bytes: number): void;
  pause(): void;
  resume(): void;
  /** The whole answer. */
  answer(status: number, fields: HeaderFields, json: string): void;
  /** Begins an answer of many lines. */
  begin(status: number, fields: HeaderFields): void;
  /** One line of it, flushed at once. */
  line(json: string): void;
  /** A piece of a line that is too long to be made at once; it is the exchange's from here on. */
  part(json: Uint8Array, isLast: boolean): void;
  /** After the lines. */
  finish(): void;
  /** Aborts the answer so that the client sees it is incomplete. */
  abort(): void;
  /** Calls `done` when a whole answer has left, or its client has. Absent where it leaves at once. */
  whenSent?(done: () => void): void;
  /** Bytes that wait for the client. */
  readonly waitingBytes: number;
  onDrain: (() => void) | undefined;
  /** The client has gone before the answer was whole. */
  onGone: (() => void) | undefined;
}
