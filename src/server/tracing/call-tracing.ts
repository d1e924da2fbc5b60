// Makes a span for every sampled call, within the client's trace if it names one. The member's work for
// the call is a child span.
import { splitHostPort } from "../../base/index.ts";
import { Code, codeName } from "../../core/errors/index.ts";
import type { MethodPath } from "../../core/proto/index.ts";
import type { MethodHandler, RequestSink, ServerCall } from "../../io/grpc/index.ts";
import type { Clock, Log, Random } from "../../io/host/index.ts";
import { describe } from "./request-attributes.ts";
import { type Attributes, type Span, type SpanContext, SpanKind, traceParent } from "./span.ts";
import { SpanSender } from "./span-sender.ts";

export interface TracingOptions {
  /** The collector's `host:port`, reached without TLS. */
  readonly address: string;
  readonly serviceName: string;
  /** "" when it has none. */
  readonly instanceId: string;
  /** The sampling rate for traces that begin here. A client's own decision takes precedence. */
  readonly samplesPerMillion: number;
}

interface TracingHost {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  readonly environment: Readonly<Record<string, string | undefined>>;
}

const million = 1_000_000;
/**
 * How long `close` waits for the last export, so that an unreachable collector cannot delay the
 * exit.
 */
const closeTimeoutMs = 2000;
const keepAlivePath: MethodPath = "/etcdserverpb.Lease/LeaseKeepAlive";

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

  constructor(options: TracingOptions, { clock, random, log, environment }: TracingHost) {
    const { address, serviceName, instanceId, samplesPerMillion } = options;
    this.#clock = clock;
    this.#random = random;
    this.#samplesPerMillion = samplesPerMillion;
    const resource = {
      ...Object.fromEntries(pairsOf(environment["OTEL_RESOURCE_ATTRIBUTES"])),
      "service.name": serviceName,
      ...(instanceId !== "" && { "service.instance.id": instanceId }),
    };
    const given =
      environment["OTEL_EXPORTER_OTLP_TRACES_HEADERS"] || environment["OTEL_EXPORTER_OTLP_HEADERS"];
    const headers = Object.fromEntries(
      pairsOf(given).map(([name, value]) => [name.toLowerCase(), value]),
    );
    this.#sender = new SpanSender({ address, headers, resource, clock, log });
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

  /** Exports the remaining spans, but waits only briefly for the collector. */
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
          call.onEnd(({ code }) => {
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
        call.onEnd(({ code }) => {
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

  /** Starts the span of a call. Returns undefined if the call is not sampled. */
  #begin(call: ServerCall): Span | undefined {
    const parent = traceParent(call.metadata);
    const context = parent === undefined ? this.#newTrace() : this.#within(parent);
    if (!context.isSampled) return undefined;
    const name = call.path.slice(1);
    const { address, localAddress } = call.peer;
    const { host, port } = splitHostPort(localAddress ?? "");
    return this.#span(
      name,
      SpanKind.server,
      { context, parent },
      {
        "rpc.system.name": "grpc",
        "rpc.method": name,
        ...(port !== "" && { "server.address": host, "server.port": Number(port) }),
        // The names of OpenTelemetry's earlier conventions, which dashboards may still use.
        "rpc.system": "grpc",
        "rpc.service": name.slice(0, name.indexOf("/")),
        "network.peer.address": address,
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
    span.attributes = {
      ...span.attributes,
      "rpc.response.status_code": canonicalName(code),
      "rpc.grpc.status_code": code,
    };
    span.hasFailed = serverFaults.has(code);
    this.#end(span);
  }

  #end(span: Span): void {
    span.lastedMs = this.#clock.nowMs() - span.beganAt;
    this.#sender.add(span);
  }
}

/** The name in gRPC's specification, such as OUT_OF_RANGE. */
const canonicalName = (code: number): string =>
  code === Code.Canceled
    ? "CANCELLED"
    : codeName(code)
        .replaceAll(/(?<=[a-z])(?=[A-Z])/g, "_")
        .toUpperCase();

/**
 * Reads `name=value,name=value` with percent-encoded values. Like Go's SDK, it skips malformed
 * items.
 */
function pairsOf(list = ""): [string, string][] {
  return list.split(",").flatMap((pair): [string, string][] => {
    const [, name, value = ""] = /^\s*([^=\s]+)\s*=(.*)$/.exec(pair) ?? [];
    if (name === undefined) return [];
    try {
      return [[name, decodeURIComponent(value.trim())]];
    } catch {
      return [[name, value.trim()]];
    }
  });
}
