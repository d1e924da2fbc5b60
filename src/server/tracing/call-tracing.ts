// Makes a span for every sampled call, within the client's trace if it names one. The member's work for
// the call is a child span.
import { Code } from "../../core/errors/index.ts";
import {
  type MethodHandler,
  observeEnd,
  type RequestSink,
  type ServerCall,
} from "../../io/grpc/index.ts";
import type { Clock, Random } from "../../io/host/index.ts";
import { describe } from "./request-attributes.ts";
import { type Attributes, type Span, type SpanContext, SpanKind } from "./span.ts";
import { SpanSender } from "./span-sender.ts";
import { traceParent } from "./trace-parent.ts";

export interface TracingOptions {
  /** The collector's `host:port`, reached without TLS. */
  readonly address: string;
  readonly serviceName: string;
  /** "" when it has none. */
  readonly instanceId: string;
  /** The sampling rate for traces that begin here. A client's own decision takes precedence. */
  readonly samplesPerMillion: number;
}

const million = 1_000_000;
/** A collector that is gone must not hold up the end of the process. */
const closeTimeoutMs = 2000;
const keepAlivePath = "/etcdserverpb.Lease/LeaseKeepAlive";

/** The codes that count as server errors, by OpenTelemetry's rules for gRPC. */
const serverFaults: ReadonlySet<number> = new Set([
  Code.Unknown,
  Code.DeadlineExceeded,
  Code.Unimplemented,
  Code.Internal,
  Code.Unavailable,
  Code.DataLoss,
]);

export class CallTracing {
  readonly #clock: Clock;
  readonly #random: Random;
  readonly #samplesPerMillion: number;
  readonly #sender: SpanSender;

  constructor(options: TracingOptions, { clock, random }: { clock: Clock; random: Random }) {
    const { address, serviceName, instanceId, samplesPerMillion } = options;
    this.#clock = clock;
    this.#random = random;
    this.#samplesPerMillion = samplesPerMillion;
    const resource = {
      "service.name": serviceName,
      ...(instanceId !== "" && { "service.instance.id": instanceId }),
    };
    this.#sender = new SpanSender({ address, resource, clock });
  }

  /** Wraps the methods so that sampled calls produce spans. */
  wrap(methods: ReadonlyMap<string, MethodHandler>): ReadonlyMap<string, MethodHandler> {
    return new Map(
      [...methods].map(([path, handler]) => [
        path,
        handler.kind === "unary" ? this.#unary(handler) : this.#stream(handler),
      ]),
    );
  }

  /** Sends what is left, if the collector takes it soon. */
  async close(): Promise<void> {
    const { promise: timeout, resolve } = Promise.withResolvers<void>();
    const cancel = this.#clock.after(closeTimeoutMs, resolve);
    await Promise.race([this.#sender.flush(), timeout]);
    cancel();
    this.#sender.close();
  }

  #unary(handler: MethodHandler & { kind: "unary" }): MethodHandler {
    return {
      kind: "unary",
      handle: (call, request) => {
        const begun = this.#begin(call);
        if (begun !== undefined) {
          const inner = this.#inner(call.path, request, begun);
          observeEnd(call, ({ code }) => {
            if (inner !== undefined) this.#end(inner);
            this.#finish(begun, code);
          });
        }
        handler.handle(call, request);
      },
    };
  }

  #stream(handler: MethodHandler & { kind: "stream" }): MethodHandler {
    return {
      ...handler,
      open: (call) => {
        const begun = this.#begin(call);
        if (begun === undefined) return handler.open(call);
        const inner: Span[] = [];
        observeEnd(call, ({ code }) => {
          for (const span of inner) this.#end(span);
          this.#finish(begun, code);
        });
        if (call.path === keepAlivePath) this.#endAtAnswer(call, inner);
        return this.#watched(handler.open(call), call, begun, inner);
      },
    };
  }

  /** Makes a child span for each request of a stream. */
  #watched(sink: RequestSink, call: ServerCall, outer: Span, inner: Span[]): RequestSink {
    return {
      message: (bytes) => {
        const span = this.#inner(call.path, bytes, outer);
        if (span !== undefined) inner.push(span);
        sink.message(bytes);
      },
      halfClose: () => sink.halfClose(),
    };
  }

  /** Undefined for a call that nobody samples. */
  #begin(call: ServerCall): Span | undefined {
    const parent = traceParent(call.metadata);
    const context = parent === undefined ? this.#newTrace() : this.#within(parent);
    if (!context.isSampled) return undefined;
    const name = call.path.slice(1);
    const [service = "", method = ""] = name.split("/");
    return this.#span(
      name,
      SpanKind.server,
      { context, parent },
      {
        "rpc.system": "grpc",
        "rpc.service": service,
        "rpc.method": method,
        "network.peer.address": call.peer.address,
      },
    );
  }

  #inner(path: string, request: Uint8Array, outer: Span): Span | undefined {
    const described = describe(path, request);
    if (described === undefined) return undefined;
    const { name, attributes } = described;
    const lineage = { context: this.#within(outer.context), parent: outer.context };
    return this.#span(name, SpanKind.internal, lineage, attributes);
  }

  #span(
    name: string,
    kind: Span["kind"],
    lineage: Pick<Span, "context" | "parent">,
    attributes: Attributes,
  ): Span {
    const began = { beganMs: this.#clock.wallMs(), beganAt: this.#clock.nowMs(), lastedMs: 0 };
    return { ...lineage, ...began, name, kind, attributes, hasFailed: false };
  }

  #newTrace(): SpanContext {
    const isSampled = this.#random.below(million) < this.#samplesPerMillion;
    return { traceId: this.#id(16), spanId: this.#id(8), isSampled, state: "" };
  }

  #within(parent: SpanContext): SpanContext {
    return { ...parent, spanId: this.#id(8) };
  }

  #id(length: number): Uint8Array {
    const id = new Uint8Array(length);
    this.#random.fill(id);
    return id;
  }

  /** Ends a renewal's span at its response. Responses come in the order of the requests. */
  #endAtAnswer(call: ServerCall, inner: Span[]): void {
    const send = call.send.bind(call);
    call.send = (message) => {
      const span = inner.shift();
      if (span !== undefined) this.#end(span);
      return send(message);
    };
  }

  #finish(span: Span, code: number): void {
    span.attributes = { ...span.attributes, "rpc.grpc.status_code": code };
    span.hasFailed = serverFaults.has(code);
    this.#end(span);
  }

  #end(span: Span): void {
    span.lastedMs = this.#clock.nowMs() - span.beganAt;
    this.#sender.add(span);
  }
}
