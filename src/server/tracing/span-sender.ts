// Ended spans wait here and go to the collector together.
import { errorText, ProtobufFields } from "../../base/index.ts";
import { Code, EtcdError } from "../../core/errors/index.ts";
import { callUnary, GrpcChannel, parseEndpoint } from "../../io/grpc-client/index.ts";
import type { Cancel, Clock, Log } from "../../io/host/index.ts";
import type { Attributes, Span } from "./span.ts";

// OpenTelemetry's defaults for its batches (OTEL_BSP_*).
/** More than these are dropped: a collector that is slow or gone must not cost memory. */
const waitingSpansMax = 2048;
const batchSpansMax = 512;
const batchDelayMs = 5000;
const exportTimeoutMs = 10_000;
const retryDelayMs = 5000;

const path = "/opentelemetry.proto.collector.trace.v1.TraceService/Export";
const answerBytesMax = 1024 * 1024;

/** OTLP allows another try after these. */
const retryable: ReadonlySet<number> = new Set([
  Code.Canceled,
  Code.DeadlineExceeded,
  Code.Aborted,
  Code.OutOfRange,
  Code.Unavailable,
  Code.DataLoss,
]);

interface SenderOptions {
  /** The collector's `host:port`, `http://host:port` or gRPC target. */
  readonly address: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly resource: Attributes;
  readonly clock: Clock;
  readonly log: Log;
}

/** Reads gRPC's targets `dns:///host:port` and `passthrough:///host:port`, with their default host and port. */
function addressIn(target: string): string {
  const address = target
    .replace(/^(?:dns|passthrough):(?:\/\/\/|(?!\d+$|\/))/, "")
    .replace(/^:/, "localhost:");
  return /^(?:[\w.-]+|\[.*\])$/.test(address) ? `${address}:443` : address;
}

export class SpanSender {
  readonly #options: SenderOptions;
  /** Opened at the first export, so that a wrong address does not stop the member's start. */
  #channel: GrpcChannel | undefined;
  #waiting: Span[] = [];
  #cancelTimer: Cancel | undefined;
  #sending: Promise<void> | undefined;
  #isClosed = false;

  constructor(options: SenderOptions) {
    this.#options = options;
  }

  add(span: Span): void {
    if (this.#waiting.length >= waitingSpansMax) return;
    this.#waiting.push(span);
    if (this.#waiting.length >= batchSpansMax) void this.flush();
    else this.#cancelTimer ??= this.#options.clock.after(batchDelayMs, () => void this.flush());
  }

  /** Sends the queued spans, and resolves when none is left. Spans that the collector refuses are lost. */
  flush(): Promise<void> {
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
    this.#sending ??= this.#sendAll().finally(() => (this.#sending = undefined));
    return this.#sending;
  }

  close(): void {
    this.#cancelTimer?.();
    this.#isClosed = true;
    this.#channel?.close();
  }

  async #sendAll(): Promise<void> {
    const { resource, clock, log } = this.#options;
    while (this.#waiting.length > 0 && !this.#isClosed) {
      const request = exportRequest(resource, this.#waiting.splice(0, batchSpansMax));
      // Go's exporter has time for one more try before its timeout.
      for (let tries = 1; tries <= 2 && !this.#isClosed; tries++) {
        try {
          await this.#export(request);
          break;
        } catch (error) {
          log.warn(`traces export: ${errorText(error)}`);
          if (tries === 2 || !(error instanceof EtcdError) || !retryable.has(error.code)) break;
          await new Promise<void>((resolve) => clock.after(retryDelayMs, resolve));
        }
      }
    }
  }

  #export(request: Uint8Array): Promise<unknown> {
    const { address, headers: metadata } = this.#options;
    this.#channel ??= new GrpcChannel({
      endpoints: [parseEndpoint(addressIn(address))],
      dialTimeoutMs: exportTimeoutMs,
      receiveBytesMax: answerBytesMax,
    });
    return callUnary(this.#channel, { path, metadata, timeoutMs: exportTimeoutMs }, request);
  }
}

// Spans as OTLP sends them: opentelemetry.proto.collector.trace.v1.ExportTraceServiceRequest.

const nanosecondsPerMillisecond = 1_000_000;
const errorCode = 2;

/** Encodes spans. `resource` identifies the sender. */
export function exportRequest(resource: Attributes, spans: readonly Span[]): Uint8Array {
  const scope = new ProtobufFields().message(1, new ProtobufFields().text(1, "quorate"));
  for (const span of spans) scope.message(2, fieldsOf(span));
  const resourceSpans = new ProtobufFields()
    .message(1, withAttributes(new ProtobufFields(), 1, resource))
    .message(2, scope);
  return new ProtobufFields().message(1, resourceSpans).encode();
}

function fieldsOf(span: Span): ProtobufFields {
  const { context, parent } = span;
  const fields = new ProtobufFields().bytes(1, context.traceId).bytes(2, context.spanId);
  if (context.state !== "") fields.text(3, context.state);
  if (parent !== undefined) fields.bytes(4, parent.spanId);
  fields
    .text(5, span.name)
    .varint(6, span.kind)
    .fixed64(7, nanoseconds(span.beganMs))
    .fixed64(8, nanoseconds(span.beganMs + span.lastedMs));
  withAttributes(fields, 9, span.attributes);
  if (span.hasFailed) fields.message(15, new ProtobufFields().varint(3, errorCode));
  return fields;
}

function withAttributes(
  fields: ProtobufFields,
  field: number,
  attributes: Attributes,
): ProtobufFields {
  for (const [key, value] of Object.entries(attributes)) {
    fields.message(field, new ProtobufFields().text(1, key).message(2, anyValue(value)));
  }
  return fields;
}

function anyValue(value: string | number | boolean): ProtobufFields {
  const fields = new ProtobufFields();
  if (typeof value === "string") return fields.text(1, value);
  if (typeof value === "boolean") return fields.varint(2, value ? 1 : 0);
  return Number.isInteger(value) ? fields.varint(3, value) : fields.double(4, value);
}

/** A double cannot hold today's time in nanoseconds, so the fraction is added separately. */
function nanoseconds(ms: number): bigint {
  const whole = Math.floor(ms);
  const fraction = Math.round((ms - whole) * nanosecondsPerMillisecond);
  return BigInt(whole) * BigInt(nanosecondsPerMillisecond) + BigInt(fraction);
}
