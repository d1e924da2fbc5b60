// OpenTelemetry's spans.
import { bytesFromHex } from "../../base/index.ts";
import type { Metadata } from "../../io/grpc/index.ts";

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

/** The header `traceparent` (W3C Trace Context). Later versions may add to version 00; ff is invalid. */
const form = /^(?!ff)([\da-f]{2})-([\da-f]{32})-([\da-f]{16})-([\da-f]{2})(-.*)?$/;
const nothing = /^0+$/;
const sampledFlag = 1;

/** Parses the client's trace context. Returns undefined if it is missing or malformed. */
export function traceParent(metadata: Metadata): SpanContext | undefined {
  const text = metadata.get("traceparent")?.trim() ?? "";
  const [, version = "", traceId = "", spanId = "", flags = "", more] = form.exec(text) ?? [];
  if (version === "" || (version === "00" && more !== undefined)) return undefined;
  if (nothing.test(traceId) || nothing.test(spanId)) return undefined;
  return {
    traceId: bytesFromHex(traceId),
    spanId: bytesFromHex(spanId),
    isSampled: (Number.parseInt(flags, 16) & sampledFlag) !== 0,
    state: metadata.getAll("tracestate").join(","),
  };
}
