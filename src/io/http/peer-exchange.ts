// The interfaces for HTTP/1.1 between members. The transport uses only these, so it runs alike on Node's
// sockets and in the simulator.

/** Header fields by name; names are compared without regard to case. */
export type HeaderFields = Readonly<Record<string, string>>;

/** A request to another member. */
export interface PeerCallRequest {
  readonly method: "GET" | "POST";
  /**
   * An absolute URL, such as `http://10.0.0.1:2380/raft`. The scheme may also be `https`, `unix` or
   * `unixs`.
   */
  readonly url: string;
  readonly headers: HeaderFields;
  /** "own": a connection for this call alone; "pooled": one that is kept and used again. */
  readonly connection: "own" | "pooled";
  /** The body, or its length if it is streamed with `write`. */
  readonly body?: Uint8Array | number;
}

export interface PeerAnswerHead {
  readonly status: number;
  /** The field's value, or "" when there is none. */
  header(name: string): string;
  /**
   * Closes the connection that brought this response, so that the next request resolves the host name
   * again. Call it no later than in `onEnd`, because another request may use the connection afterwards.
   */
  closeConnection?(): void;
}

/**
 * The events of a call. None fires before `open` has returned, or after `abort`, `onEnd` or `onError`.
 * A call that fails before any response also ends in `onError`.
 */
export interface PeerCallEvents extends PeerBodyEvents {
  onHead(head: PeerAnswerHead): void;
  /**
   * Fires after `write` returned false, once everything is sent. The written buffers may then be reused.
   */
  onDrain(): void;
}

export interface PeerCall {
  /**
   * Sends a chunk of the body, which must not change before the next `onDrain`. Returns false if the
   * caller should wait for that event; the chunk is sent anyway.
   */
  write(bytes: Uint8Array): boolean;
  /** Ends the body. */
  end(): void;
  /** Destroys the connection. No event follows. */
  abort(): void;
  /** See `PeerResponse.sendProgress`. */
  sendProgress?(): number;
}

export interface PeerDialer {
  /** Never throws. URL and network errors go to `onError`. */
  open(request: PeerCallRequest, events: PeerCallEvents): PeerCall;
  /** Closes the pooled connections. */
  close(): void;
}

/** A request from another member. */
export interface PeerRequest {
  readonly method: string;
  /** Decoded, without the query. */
  readonly path: string;
  /** `host:port` of the other end. */
  readonly remoteAddress: string;
  /** The field's value, or "" when there is none. */
  header(name: string): string;
  /** Begins to read the body. To be called once, or not at all. */
  read(events: PeerBodyEvents): void;
  /** Pauses the body until `resume`. One more chunk may still arrive. */
  pause(): void;
  resume(): void;
}

export interface PeerBodyEvents {
  /** A piece of the body; the bytes belong to the receiver. */
  onBytes(bytes: Uint8Array): void;
  onEnd(): void;
  /** The body was cut short. */
  onError(error: Error): void;
}

export interface PeerResponse {
  /** Sends status and fields now. */
  head(status: number, headers: HeaderFields): void;
  /** Sends bytes, which must not change. Returns false if the caller should wait for `onDrain`. */
  write(bytes: Uint8Array): boolean;
  /** Whether all writes have finished, so that the caller may overwrite their bytes. */
  isFlushed?(): boolean;
  /** Ends the response. */
  end(): void;
  /** Ends the connection, at once. */
  abort(): void;
  /** Registers callbacks for the end of back-pressure, and for the connection's close. */
  watch(events: { onDrain(): void; onClose(): void }): void;
  /** A count that changes when the peer takes bytes, although no `onDrain` has come. */
  sendProgress?(): number;
}
