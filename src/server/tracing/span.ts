// OpenTelemetry's spans.

export type Attributes = Readonly<Record<string, string | number | boolean>>;

/** The identity of a span, by which other spans refer to it. */
export interface SpanContext {
  /** 16 bytes. */
  readonly traceId: Uint8Array;
  /** 8 bytes. */
  readonly spanId: Uint8Array;
  readonly isSampled: boolean;
  /** The client's `tracestate`, handed on as it came. */
  readonly state: string;
}

/** The numbers of OTLP. */
export const SpanKind = { internal: 1, server: 2 } as const;

export interface Span {
  readonly context: SpanContext;
  readonly parent: SpanContext | undefined;
  readonly name: string;
  readonly kind: (typeof SpanKind)[keyof typeof SpanKind];
  /** Milliseconds since 1970. */
  readonly beganMs: number;
  /** The start on the monotonic clock, for measuring the duration. */
  readonly beganAt: number;
  lastedMs: number;
  attributes: Attributes;
  hasFailed: boolean;
}
