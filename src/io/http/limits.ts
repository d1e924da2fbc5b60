// Limits on what unauthenticated clients can hold on one listener.

export interface ListenerLimits {
  /** The most open connections. Further ones are closed as soon as they are accepted. */
  readonly connectionsMax: number;
  /** Time limit for the bytes that identify the protocol, from accept or from the TLS handshake's end. */
  readonly sniffTimeoutMs: number;
  readonly tlsHandshakeTimeoutMs: number;
  /**
   * The most concurrent handshakes. A further one waits, or replaces the oldest if that has
   * stalled.
   */
  readonly tlsHandshakesMax: number;
  readonly tlsHandshakeStalledMs: number;
  /** The rate and the burst of new handshakes. Others wait in a queue for their address. */
  readonly tlsHandshakesPerSecond: number;
  readonly tlsHandshakesBurst: number;
  readonly tlsHandshakesWaitingMax: number;
  /** HTTP/1: request line and header fields. */
  readonly http1HeaderBytesMax: number;
  readonly http1HeadersTimeoutMs: number;
  /** Idle time allowed between two requests; 0 for no limit. */
  readonly http1KeepAliveTimeoutMs: number;
}

export const defaultListenerLimits: ListenerLimits = {
  connectionsMax: Infinity,
  // Pools open connections ahead of need. This is etcd's ReadHeaderTimeout.
  sniffTimeoutMs: 300_000,
  tlsHandshakeTimeoutMs: 10_000,
  tlsHandshakesMax: 1_024,
  tlsHandshakeStalledMs: 2_000,
  tlsHandshakesPerSecond: 500,
  // A whole fleet may connect at once. Connected clients are protected by the limit for each round of the event loop.
  tlsHandshakesBurst: 4_000,
  tlsHandshakesWaitingMax: 4_096,
  http1HeaderBytesMax: 1024 * 1024,
  http1HeadersTimeoutMs: 10_000,
  http1KeepAliveTimeoutMs: 0,
};
