// Limits on what unauthenticated clients can hold on one listener.

export interface ListenerLimits {
  /** The most open connections. Further ones are closed as soon as they are accepted. */
  readonly connectionsMax: number;
  /** Time limit for the bytes that identify the protocol, from accept or from the TLS handshake's end. */
  readonly sniffTimeoutMs: number;
  readonly tlsHandshakeTimeoutMs: number;
  /** Concurrent handshakes. One more closes the oldest. */
  readonly tlsHandshakesMax: number;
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
  sniffTimeoutMs: 10_000,
  tlsHandshakeTimeoutMs: 10_000,
  tlsHandshakesMax: 1_024,
  tlsHandshakesPerSecond: 500,
  tlsHandshakesBurst: 1_000,
  tlsHandshakesWaitingMax: 4_096,
  http1HeaderBytesMax: 1024 * 1024,
  http1HeadersTimeoutMs: 10_000,
  http1KeepAliveTimeoutMs: 0,
};
