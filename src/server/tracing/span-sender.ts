// Ended spans wait here and go to the collector together.
import { callUnary, GrpcChannel, parseEndpoint } from "../../io/grpc-client/index.ts";
import type { Cancel, Clock } from "../../io/host/index.ts";
import { exportRequest } from "./export-request.ts";
import type { Attributes, Span } from "./span.ts";

// OpenTelemetry's defaults for its batches (OTEL_BSP_*).
/** More than these are dropped: a collector that is slow or gone must not cost memory. */
const waitingSpansMax = 2048;
const batchSpansMax = 512;
const batchDelayMs = 5000;
const exportTimeoutMs = 10_000;

const path = "/opentelemetry.proto.collector.trace.v1.TraceService/Export";
const answerBytesMax = 1024 * 1024;

export class SpanSender {
  readonly #clock: Clock;
  readonly #resource: Attributes;
  readonly #channel: GrpcChannel;
  #waiting: Span[] = [];
  #cancelTimer: Cancel | undefined;
  #sending: Promise<void> | undefined;

  /** `address` is the collector's `host:port`; without TLS. */
  constructor(options: { address: string; resource: Attributes; clock: Clock }) {
    this.#clock = options.clock;
    this.#resource = options.resource;
    this.#channel = new GrpcChannel({
      endpoints: [parseEndpoint(`http://${options.address}`)],
      dialTimeoutMs: exportTimeoutMs,
      receiveBytesMax: answerBytesMax,
    });
  }

  add(span: Span): void {
    if (this.#waiting.length >= waitingSpansMax) return;
    this.#waiting.push(span);
    if (this.#waiting.length >= batchSpansMax) void this.flush();
    else this.#cancelTimer ??= this.#clock.after(batchDelayMs, () => void this.flush());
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
    this.#channel.close();
  }

  async #sendAll(): Promise<void> {
    while (this.#waiting.length > 0) {
      const batch = this.#waiting.splice(0, batchSpansMax);
      const request = exportRequest(this.#resource, batch);
      await callUnary(this.#channel, { path, timeoutMs: exportTimeoutMs }, request).catch(() => {});
    }
  }
}
