// What a handler sees of gRPC: a call to answer, and where its requests go.
import type { Metadata } from "./metadata.ts";
import type { Status } from "./status.ts";

export interface Peer {
  readonly address: string;
  /** Our end of a gRPC connection. */
  readonly localAddress?: string;
  /**
   * Common name of the verified client certificate. Empty if it has none; undefined without a
   * certificate.
   */
  readonly commonName: string | undefined;
}

export type CancelReason = "reset" | "connection" | "deadline";

/** The account of one client, to which each layer adds what a call costs it. */
export interface CallUsage {
  sentBytes: number;
  /** Time spent reading the store. */
  readMs: number;
  /** Bytes that wait for the client now. */
  unreadBytes: number;
  /** Calls that wait for admission now. */
  waitingCalls: number;
  watchers: number;
  /** The client has cost little lately, compared with others. */
  readonly isLight: boolean;
  /** The client is light right now, so its calls overtake those that wait. */
  readonly goesFirst: boolean;
  /** Shared by the accounts of the same client and kind of call on all connections. */
  readonly group: { readonly unreadBytes: number };
}

export interface ServerCall {
  /** `/package.Service/Method`. */
  readonly path: string;
  readonly metadata: Metadata;
  /** On the server's clock. */
  readonly deadlineMs: number | undefined;
  readonly peer: Peer;
  /** The status is sent, or the stream or connection is gone: sending is then a no-op. */
  readonly ended: boolean;
  /** The answer to a unary call: headers, message and OK in one go. The bytes are copied. */
  reply(message: Uint8Array): void;
  /**
   * Sends one part of a unary answer that is too large to copy at once. The first part comes with
   * `total`, the whole length. Back-pressure works as for `send`, and `end` follows the last part.
   * Without this method, `reply` accepts any size.
   */
  sendPart?(part: Uint8Array, total?: number): boolean;
  /**
   * Copies and sends one message of a stream. Returns false once more than `sendBufferBytesHigh` is
   * unread, until half of it has left. `onDrain` follows then.
   */
  send(message: Uint8Array): boolean;
  /** Message bytes that wait for the client. */
  readonly bufferedBytes: number;
  /**
   * True while too many bytes are unread, on this connection or on all. The handler should stop
   * producing.
   */
  readonly isBacklogged?: boolean;
  /** Calls `resume` once the connection is not backlogged, unless the call ends first. */
  afterBacklog?(resume: () => void): void;
  /** Drops what is unsent and resets the stream. Clients see ResourceExhausted. */
  abort?(): void;
  /** Like `abort`, but clients see Internal, after which they resume a watch. */
  evict?(): void;
  /** Whether `keptRequest` is available, so that a waiting handler need not copy the request. */
  readonly keepsRequest?: boolean;
  /** The request of a unary call, valid until the call ends. */
  keptRequest?(): Uint8Array;
  /** Set where traffic is accounted. */
  usage?: CallUsage | undefined;
  /** Ends the call after the messages already sent. Without any, the response is trailers-only. */
  end(status: Status): void;
  /** Stops the delivery of messages. Flow control then stops the client. */
  pause(): void;
  resume(): void;
  /** The client, its connection or the deadline ended the call before its status was sent. */
  onCancel: ((reason: CancelReason) => void) | undefined;
  onDrain: (() => void) | undefined;
  /** A slot for the handler's state. */
  context: unknown;
}

/** Takes the requests of a stream. Views are borrowed until the call returns. */
export interface RequestSink {
  message(bytes: Uint8Array): void;
  /** The client will send no more. */
  halfClose(): void;
}

export type MethodHandler =
  | {
      readonly kind: "unary";
      /** `request` is borrowed until `handle` returns. */
      handle(call: ServerCall, request: Uint8Array): void;
    }
  | {
      readonly kind: "stream";
      /**
       * `one`: a server-streaming method. `message` is then called once, after the client has closed
       * its side; any other number of requests is answered with grpc-go's cardinality violation.
       */
      readonly requests?: "one";
      open(call: ServerCall): RequestSink;
    };
