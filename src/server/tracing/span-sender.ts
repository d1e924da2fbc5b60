// Queues finished spans, and exports them to the collector in batches.
import { errorText } from "../../base/index.ts";
import { Code, EtcdError } from "../../core/errors/index.ts";
import { callUnary, GrpcChannel, parseEndpoint } from "../../io/grpc-client/index.ts";
import type { Cancel, Clock, Log } from "../../io/host/index.ts";
import type { Attributes, Span } from "./span.ts";
import { exportRequest } from "./export-request.ts";

/**
 * The limits are OpenTelemetry's defaults for batching (OTEL_BSP_*). Spans beyond this number are
 * dropped, so that a slow or unreachable collector cannot use up memory.
 */
const waitingSpansMax = 2048;
const batchSpansMax = 512;
const batchDelayMs = 5000;
const exportTimeoutMs = 10_000;
const retryDelayMs = 5000;

const path = "/opentelemetry.proto.collector.trace.v1.TraceService/Export";
const answerBytesMax = 1024 * 1024;

/** The status codes after which OTLP allows a retry. */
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
