// etcd's JSON gateway. The URL's path selects a gRPC method, and the HTTP bodies carry its request
// and response (grpc-gateway v2, as embed/serve.go sets it up).
import { InvariantError } from "../../base/index.ts";
import { Code, EtcdError } from "../../core/errors/index.ts";
import { ByteAccount, stalledText } from "../../io/byte-account/index.ts";
import {
  type GrpcServerOptions,
  type MethodCounts,
  type MethodHandler,
  parseTimeout,
  type RequestSink,
  type Status,
  unknownMethodStatus,
} from "../../io/grpc/index.ts";
import { Body } from "./body.ts";
import type { Exchange } from "./exchange.ts";
import { fromJson, fromJsonInSteps } from "./from-json.ts";
import { errorFields, GatewayCall } from "./gateway-call.ts";
import { httpStatusOf, statusJson } from "./http-status.ts";
import { JsonError, JsonValues } from "./json-values.ts";
import { type Route, servedRoutes } from "./routes.ts";
import { freeUploadBytes, Upload, type UploadHost } from "./uploads.ts";

export interface GatewayOptions extends Pick<
  GrpcServerOptions,
  "maxReceiveBytes" | "clock" | "account" | "intercept" | "onFault"
> {
  /** The methods gRPC serves, by path; what is not here is Unimplemented. */
  readonly methods: ReadonlyMap<string, MethodHandler>;
  readonly counts?: ReadonlyMap<string, MethodCounts>;
  /** --max-txn-ops. Each operation makes JSON longer than its protobuf. */
  readonly maxTxnOps?: number;
  /** Runs one step of a long request when the scheduler allows it. By default that is the next round of the event loop. */
  readonly later?: (step: () => void) => void;
}

/** JSON that is not base64: the names, braces and numbers of one comparison and two operations. */
const operationBytes = 512;
/** The allowance for them covers at least etcd's default number of operations, and at most 64 MiB. */
const [operationsMin, operationsMax] = [128, 128 * 1024];
/** A request this long is carried out in a step of its own. */
const longRequestBytes = 1024 * 1024;
/** Base64 turns three bytes into four. */
const base64Growth = 4 / 3;
/** Some encoders escape base64's `+` and `/`, which adds up to a tenth to random bytes. */
const escapeGrowth = 9 / 8;
const stalled = { code: Code.ResourceExhausted, message: stalledText };

export class Gateway {
  readonly #options: GatewayOptions;
  /** Size limit of one request's JSON; checked before any of it is parsed. */
  readonly bodyBytesMax: number;
  readonly #uploadHost: UploadHost;

  constructor(options: GatewayOptions) {
    const { clock, account = new ByteAccount({ clock }) } = options;
    this.#uploadHost = { account, later: options.later ?? ((step) => clock.later(step)) };
    this.#options = options;
    const operations = Math.min(Math.max(options.maxTxnOps ?? 0, operationsMin), operationsMax);
    this.bodyBytesMax =
      Math.ceil(options.maxReceiveBytes * base64Growth * escapeGrowth) +
      operations * operationBytes;
  }

  /** Whether a method has this path. */
  hasPath(path: string): boolean {
    return servedRoutes.has(path);
  }

  /** Serves a request for a path below /v3/. */
  serve(method: string, path: string, exchange: Exchange): void {
    const route = servedRoutes.get(path);
    if (route === undefined) return refuse(exchange, Code.NotFound, "Not Found");
    if (method !== "POST") return refuse(exchange, Code.Unimplemented, "Method Not Allowed");
    const timeout = this.#timeoutMs(exchange);
    if (timeout === "invalid") {
      const given = String(exchange.headers["grpc-timeout"]);
      return refuse(exchange, Code.InvalidArgument, `invalid grpc-timeout: ${given}`);
    }
    const handler = this.#options.methods.get(route.method);
    if (handler?.kind === "stream" && handler.requests !== "one") {
      return this.#serveStream(route, exchange, timeout, handler);
    }
    this.#readWhole(exchange, (body, upload) => {
      const serve = (request: Uint8Array): void => {
        const call = this.#open(route, exchange, timeout);
        // A lock or a stream may stay open for days.
        const isShortLived = !route.responseStream && route.method.startsWith("/etcdserverpb.");
        if (!isShortLived) upload?.release();
        else if (upload !== undefined) call.onEnd(() => upload.release());
        this.#serveOne(route, call, handler, request);
      };
      this.#parse(exchange, upload, () => fromJsonInSteps(route.request, body.firstValue()), serve);
    });
  }

  /** Parses a request's JSON. Long requests continue in later steps. */
  #parse(
    exchange: Exchange,
    upload: Upload | undefined,
    begin: () => Iterator<void, Uint8Array>,
    serve: (request: Uint8Array) => void,
  ): void {
    let steps: Iterator<void, Uint8Array> | undefined;
    let isGone = false;
    const goOn = (): void => {
      if (isGone) return upload?.release();
      let request: Uint8Array;
      try {
        steps ??= begin();
        const { done, value } = steps.next();
        if (done !== true) {
          exchange.onGone = () => (isGone = true);
          return this.#uploadHost.later(goOn);
        }
        request = value;
      } catch (error) {
        if (!(error instanceof JsonError)) throw error;
        upload?.release();
        return refuse(exchange, Code.InvalidArgument, error.message);
      }
      serve(request);
    };
    goOn();
  }

  /** A method that takes one request. */
  #serveOne(
    route: Route,
    call: GatewayCall,
    handler: MethodHandler | undefined,
    request: Uint8Array,
  ): void {
    const { methods, maxReceiveBytes } = this.#options;
    if (handler === undefined) return call.end(unknownMethodStatus(route.method, methods));
    if (request.length > maxReceiveBytes) {
      return call.end(tooLarge(request.length, maxReceiveBytes));
    }
    const counts = this.#options.counts?.get(route.method);
    if (counts !== undefined) counts.received++;
    const serve = (): void => this.#guarded(call, () => this.#handle(handler, call, request));
    // Parsing a long request has used up this step, so let waiting work run first.
    if (request.length < longRequestBytes) serve();
    else this.#uploadHost.later(() => call.ended || serve());
  }

  #handle(handler: MethodHandler, call: GatewayCall, request: Uint8Array): void {
    if (this.#isRefused(call)) return;
    if (handler.kind === "unary") return handler.handle(call, request);
    const sink = handler.open(call);
    sink.message(request);
    if (!call.ended) sink.halfClose();
  }

  #serveStream(
    route: Route,
    exchange: Exchange,
    timeoutMs: number | undefined,
    handler: Extract<MethodHandler, { kind: "stream" }>,
  ): void {
    const call = this.#open(route, exchange, timeoutMs);
    let sink: RequestSink | undefined = undefined;
    this.#guarded(call, () => {
      if (!this.#isRefused(call)) sink = handler.open(call);
    });
    if (sink === undefined) return;
    const values = new JsonValues();
    const requests = new RequestStream(call, sink, {
      next: () => values.next(),
      finish: () => values.finish(),
      request: (json) => this.#requestOf(route, call, json),
      guarded: (act) => this.#guarded(call, act),
    });
    const upload = new Upload(this.#uploadHost, exchange, () => call.fail(stalled));
    let partialBytes = 0;
    const account = (): void => {
      const heldBytes = values.heldBytes + partialBytes;
      if (heldBytes <= freeUploadBytes) upload.update(0, 0);
      else upload.update(heldBytes, heldBytes);
    };
    call.onEnd(() => upload.release());
    call.onPause = (paused) => {
      upload.holdBack(paused);
      requests.setPaused(paused);
    };
    exchange.read({
      bytes: (chunk) => {
        if (call.ended) return;
        values.push(chunk);
        requests.deliver();
        if (values.heldBytes > this.bodyBytesMax) {
          call.fail(tooLarge(values.heldBytes, this.#options.maxReceiveBytes));
        }
        account();
      },
      partial: (bytes) => {
        partialBytes = bytes;
        account();
      },
      end: () => requests.end(),
    });
  }

  #requestOf(route: Route, call: GatewayCall, json: Uint8Array): Uint8Array | undefined {
    const request = fromJson(route.request, json);
    const { maxReceiveBytes, counts } = this.#options;
    if (request.length > maxReceiveBytes) {
      call.fail(tooLarge(request.length, maxReceiveBytes));
      return undefined;
    }
    const counted = counts?.get(route.method);
    if (counted !== undefined) counted.received++;
    return request;
  }

  #open(route: Route, exchange: Exchange, timeoutMs: number | undefined): GatewayCall {
    const { clock, counts } = this.#options;
    const deadlineMs = timeoutMs === undefined ? undefined : clock.nowMs() + timeoutMs;
    const call = new GatewayCall(route, exchange, counts?.get(route.method), {
      clock,
      deadlineMs,
      account: this.#uploadHost.account,
    });
    if (timeoutMs !== undefined) call.cancelDeadline = clock.after(timeoutMs, () => call.expire());
    return call;
  }

  /** Reads a body to its end, or refuses it as soon as it is too long. */
  #readWhole(exchange: Exchange, done: (body: Body, upload: Upload | undefined) => void): void {
    const expected = Math.min(Number(exchange.headers["content-length"] ?? 0), this.bodyBytesMax);
    let body: Body | undefined = new Body(expected > 0 ? expected : 0);
    let upload: Upload | undefined;
    const giveUp = (status?: Status): void => {
      body = undefined;
      upload?.release();
      if (status !== undefined) refuse(exchange, status.code, status.message);
    };
    const account = (heldBytes: number): void => {
      if (body === undefined || Math.max(heldBytes, expected) <= freeUploadBytes) return;
      upload ??= new Upload(this.#uploadHost, exchange, () => giveUp(stalled));
      exchange.onGone = giveUp;
      // For a body of unknown length, assume that as much again is still to come.
      upload.update(heldBytes, expected > 0 ? Math.max(0, expected - heldBytes) : heldBytes);
    };
    const finish = (): void => {
      const whole = body;
      if (whole === undefined) return;
      body = undefined;
      upload?.update(whole.length, 0);
      done(whole, upload);
    };
    exchange.read({
      bytes: (chunk) => {
        if (body === undefined) return;
        const length = body.length + chunk.length;
        if (length > this.bodyBytesMax) {
          return giveUp(tooLarge(length, this.#options.maxReceiveBytes));
        }
        body.push(chunk);
        if (exchange.isEndless && chunk.length > 1) finish();
        else account(length);
      },
      partial: (bytes) => {
        // The request is already complete and no second message will be read, so stop receiving.
        if (body === undefined && bytes > freeUploadBytes) exchange.pause();
        account(bytes);
      },
      end: finish,
    });
    account(body?.length ?? 0);
  }

  #timeoutMs(exchange: Exchange): number | undefined | "invalid" {
    const value = exchange.headers["grpc-timeout"];
    if (typeof value !== "string" || value === "") return undefined;
    // Unlike gRPC, the gateway takes a sign and any number of digits, and reads zero as no timeout.
    const [, count, unit = ""] = /^([+-]?\d{1,18})(\D)$/.exec(value) ?? [];
    const unitMs = parseTimeout(`1${unit}`);
    if (typeof unitMs !== "number") return "invalid";
    return Number(count) === 0 ? undefined : Math.max(0, Number(count) * unitMs);
  }

  #isRefused(call: GatewayCall): boolean {
    const refused = this.#options.intercept?.(call);
    if (refused !== undefined) call.end(refused);
    return refused !== undefined;
  }

  /** A handler's exception fails only its call, unless it is an InvariantError. */
  #guarded(call: GatewayCall, act: () => void): void {
    try {
      act();
    } catch (error) {
      if (error instanceof InvariantError) throw error;
      if (error instanceof EtcdError) return call.fail(error);
      this.#options.onFault?.(call, error);
      call.fail({ code: Code.Internal, message: "internal error" });
    }
  }
}

const tooLarge = (length: number, max: number): Status => ({
  code: Code.ResourceExhausted,
  message: `grpc: received message larger than max (${length} vs. ${max})`,
});

/** Responds with an error from the gateway itself, without calling a method. */
function refuse(exchange: Exchange, code: number, message: string): void {
  const status = { code, message };
  exchange.answer(httpStatusOf(code), errorFields(status), statusJson(status));
}

interface RequestSource {
  next(): Uint8Array | undefined;
  finish(): Uint8Array | undefined;
  request(json: Uint8Array): Uint8Array | undefined;
  guarded(act: () => void): void;
}

/** The requests of a streaming call, in order, while the handler takes them. */
class RequestStream {
  readonly #call: GatewayCall;
  readonly #sink: RequestSink;
  readonly #source: RequestSource;
  #isPaused = false;
  #bodyEnded = false;
  #isClosed = false;
  #isDelivering = false;

  constructor(call: GatewayCall, sink: RequestSink, source: RequestSource) {
    this.#call = call;
    this.#sink = sink;
    this.#source = source;
  }

  setPaused(paused: boolean): void {
    this.#isPaused = paused;
    if (!paused) this.deliver();
  }

  end(): void {
    this.#bodyEnded = true;
    this.deliver();
  }

  deliver(): void {
    if (this.#isDelivering) return;
    this.#isDelivering = true;
    try {
      while (!this.#isPaused && !this.#isClosed && !this.#call.ended) {
        const json = this.#take();
        if (json === undefined) break;
        const request = this.#source.request(json);
        if (request !== undefined) this.#source.guarded(() => this.#sink.message(request));
      }
    } catch (error) {
      if (!(error instanceof JsonError)) throw error;
      // etcd's gateway closes its sending side without reporting an error.
      this.#close();
    } finally {
      this.#isDelivering = false;
    }
  }

  #take(): Uint8Array | undefined {
    const json = this.#source.next();
    if (json !== undefined || !this.#bodyEnded) return json;
    const last = this.#source.finish();
    if (last === undefined) this.#close();
    return last;
  }

  #close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    if (!this.#call.ended) this.#source.guarded(() => this.#sink.halfClose());
  }
}
