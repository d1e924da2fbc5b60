// What a handler sees of gRPC: a call to answer, and where its requests go.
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
  /** Stands for the user, else the certificate's common name, else the host. */
  readonly client: object;
  /** Stands for that client's calls to this method and prefix, on all connections. */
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
  /** The status is sent, or the stream or connection is gone: sending is then a no-op. */
  readonly ended: boolean;
  /** The answer to a unary call: headers, message and OK in one go. The bytes are copied. */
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
   * Copies and sends one message of a stream. Returns false once more than `sendBufferBytesHigh` is
   * unread, until all has left. `onDrain` follows then.
   */
  send(message: Uint8Array): boolean;
  /** Message bytes that wait for the client. */
  readonly bufferedBytes: number;
  /** The bytes that the client's window takes now. */
  readonly room: number;
  /** Its part of the byte account. A call within the process has none. */
  readonly holder?: Holder;
  /** Set where traffic is accounted. */
  usage?: CallUsage | undefined;
  /** Ends the call after the messages already sent. Without any, the response is trailers-only. */
  end(status: Status): void;
  /**
   * Ends the call so that its client repeats it, even within a message, where no status can be sent. It is
   * only for calls without effect. Only gRPC's own transport has it.
   */
  refuse?(): void;
  /** Whether `sendPart` has begun a message and not completed it. Only gRPC's own transport has it. */
  readonly isInMessage?: boolean;
  /** Stops the delivery of messages. Flow control then stops the client. */
  pause(): void;
  resume(): void;
  /** Ends the call without its handler, which learns of it as of a cancellation. */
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
       * `one`: a server-streaming method. `message` is then called once, after the client has closed
       * its side; any other number of requests is answered with grpc-go's cardinality violation.
       */
      readonly requests?: "one";
      open(call: ServerCall): RequestSink;
    };
