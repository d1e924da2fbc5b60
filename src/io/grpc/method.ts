// The interfaces that a gRPC handler sees: the call that it responds to, and the sink for its
// requests.
import type { Holder } from "../byte-account/index.ts";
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

/** With `cancelled`, the client, its connection, a bad request or the deadline ended the call before its handler did. */
export type EndListener = (status: Status, cancelled: CancelReason | undefined) => void;

/** What one connection's calls to one method and key prefix cost. Each layer adds its part. */
export interface CallUsage {
  /** Identifies the client: by user, or else by the certificate's common name, or else by host. */
  readonly client: object;
  /** Identifies that client's calls to this method and prefix, across all connections. */
  readonly group: object;
  sentBytes: number;
  /** Time that the scheduler has spent on its steps, and time that they waited. */
  stepsMs: number;
  waitMs: number;
  /** Bytes that wait for the client now. */
  unreadBytes: number;
  watchers: number;
}

export interface ServerCall {
  /** `/package.Service/Method`. */
  readonly path: string;
  readonly metadata: Metadata;
  /** On the server's clock. */
  readonly deadlineMs: number | undefined;
  readonly peer: Peer;
  /** True once the status is sent, or the stream or connection is gone. Sending is then a no-op. */
  readonly ended: boolean;
  /**
   * Responds to a unary call with headers, the message and the OK status at once. The bytes are
   * copied.
   */
  reply(message: Uint8Array): void;
  /**
   * Sends one part of a message that is too large to copy at once. The first part comes with `total`,
   * the whole length. Returns false if the transport has not taken it yet; `onDrain` follows then.
   * Without this method, `reply` and `send` accept any size.
   */
  sendPart?(part: Uint8Array, total?: number): boolean;
  /** If this is present, all parts of a message go here before the first goes to `sendPart`. They are borrowed. */
  measurePart?(part: Uint8Array, total?: number): void;
  /**
   * Copies and sends one message of a stream. Once more than `sendBufferBytesHigh` bytes are
   * queued, it returns false until the queue is empty, and `onDrain` is then called.
   */
  send(message: Uint8Array): boolean;
  /** Message bytes that wait for the client. */
  readonly bufferedBytes: number;
  /** How many bytes the client's flow-control window accepts now. */
  readonly room: number;
  /** The call's share of the byte account. An in-process call has none. */
  readonly holder?: Holder;
  /** Set where traffic is accounted. */
  usage?: CallUsage | undefined;
  /** Ends the call after the messages already sent. Without any, the response is trailers-only. */
  end(status: Status): void;
  /**
   * Ends the call in a way that makes its client retry it. This works even in the middle of a
   * message, where no status can be sent. Use it only for calls without side effects. Only the
   * HTTP/2 transport implements it.
   */
  refuse?(): void;
  /** Whether `sendPart` has begun a message and not completed it. Only gRPC's own transport has it. */
  readonly isInMessage?: boolean;
  /** Stops the delivery of messages. Flow control then stops the client. */
  pause(): void;
  resume(): void;
  /** Ends the call without involving its handler, which sees this as a cancellation. */
  fail(status: Status, reason?: CancelReason): void;
  /** Adds a listener. It is called once, after the call has ended, unless it has ended already. */
  onEnd(listener: EndListener): void;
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
       * `one`: a server-streaming method. `message` is then called once, after the client has
       * closed its side; any other number of requests is rejected with grpc-go's cardinality
       * violation.
       */
      readonly requests?: "one";
      open(call: ServerCall): RequestSink;
    };
