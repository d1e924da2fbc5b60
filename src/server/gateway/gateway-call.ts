// One call through the JSON gateway. To a method's handler it looks like a gRPC call.
import { escapeHtml } from "../../base/index.ts";
import { Code } from "../../core/errors/index.ts";
import type { ByteAccount, Holder, HolderOwner } from "../../io/byte-account/index.ts";
import {
  type CallUsage,
  type CancelReason,
  type Metadata,
  type MethodCounts,
  type Peer,
  type ServerCall,
  type Status,
  abandonedStatus,
  type EndListener,
  EndListeners,
  okStatus,
} from "../../io/grpc/index.ts";
import type { Cancel, Clock } from "../../io/host/index.ts";
import type { Exchange, HeaderFields } from "./exchange.ts";
import { HeaderMetadata } from "./header-metadata.ts";
import { httpStatusOf, statusJson, streamErrorJson } from "./http-status.ts";
import { PartedMessage } from "./parted-message.ts";
import type { Route } from "./routes.ts";
import { toJson } from "./to-json.ts";

const jsonType: HeaderFields = ["Content-Type", "application/json"];
/** etcd's gateway forwards these gRPC response headers, so we send them too. */
const answeredFields = [...jsonType, "Grpc-Metadata-Content-Type", "application/grpc"];

/** The bytes of a response that go into one write. */
const roomBytes = 64 * 1024;
/**
 * Every transport reports draining once this many bytes are unread. Smaller amounts are not charged
 * to the account.
 */
const drainedFromBytes = 65 * 1024;
/** A complete response shorter than this is not charged as unread. */
const countedAnswerBytes = 4096;

interface CallOptions {
  readonly clock: Clock;
  readonly deadlineMs: number | undefined;
  readonly account: ByteAccount;
}

export class GatewayCall implements ServerCall, HolderOwner {
  readonly path: string;
  readonly metadata: Metadata;
  readonly deadlineMs: number | undefined;
  readonly peer: Peer;
  readonly readsInBursts = true;
  context: unknown = undefined;
  usage: CallUsage | undefined = undefined;
  ended = false;
  onDrain: (() => void) | undefined = undefined;
  /** Ends the wait for the deadline. */
  cancelDeadline: Cancel | undefined = undefined;
  onPause: ((paused: boolean) => void) | undefined = undefined;
  readonly #endListeners = new EndListeners();
  readonly #exchange: Exchange;
  readonly #route: Route;
  readonly #counts: MethodCounts | undefined;
  readonly #clock: Clock;
  readonly #startedMs: number;
  readonly #account: ByteAccount;
  /** Created lazily, because most calls never hold memory. */
  #holder: Holder | undefined;
  #unreadBytes = 0;
  /** The response is complete, and the exchange will be finished once the client has read it. */
  #isFinishing = false;
  #hasBegun = false;
  #wantsDrain = false;
  #parted: PartedMessage | undefined;

  constructor(
    route: Route,
    exchange: Exchange,
    counts: MethodCounts | undefined,
    options: CallOptions,
  ) {
    this.path = route.method;
    this.#route = route;
    this.#exchange = exchange;
    this.#counts = counts;
    this.metadata = new HeaderMetadata(exchange.headers);
    this.deadlineMs = options.deadlineMs;
    this.#clock = options.clock;
    this.#account = options.account;
    this.#startedMs = options.clock.nowMs();
    // There is no common name, because etcd's gateway calls gRPC over its own connection, without
    // the client's certificate.
    this.peer = { address: exchange.remoteAddress, commonName: undefined };
    if (counts !== undefined) counts.started++;
    exchange.onGone = () => this.#abort("connection");
    exchange.onDrain = () => this.#drained();
  }

  get bufferedBytes(): number {
    return this.#exchange.waitingBytes;
  }

  get room(): number {
    return this.#wantsDrain ? 0 : roomBytes;
  }

  get holder(): Holder {
    return (this.#holder ??= this.#account.open(this));
  }

  get progress(): number | undefined {
    return this.#unreadBytes > 0
      ? this.bufferedBytes + (this.#exchange.sendProgress ?? 0)
      : undefined;
  }

  onEnd(listener: EndListener): void {
    this.#endListeners.add(listener);
  }

  evict(): void {
    this.#exchange.abort();
    this.#abort("reset");
  }

  reply(message: Uint8Array): void {
    if (this.ended) return;
    const json = toJson(this.#route.response, message);
    this.#countSent(message.length);
    const isCounted = json.length >= countedAnswerBytes && this.#exchange.whenSent !== undefined;
    if (isCounted) this.#countUnread(json.length);
    this.#finish(Code.OK);
    this.#exchange.answer(200, answeredFields, json);
    if (isCounted) this.#exchange.whenSent!(() => this.#countUnread(0));
    this.#endListeners.notify(okStatus);
  }

  send(message: Uint8Array): boolean {
    if (this.ended) return true;
    this.#countSent(message.length);
    this.#begin();
    this.#exchange.line(`{"result":${toJson(this.#route.response, message, true)}}\n`);
    return this.#isBelowMark();
  }

  measurePart(part: Uint8Array, total?: number): void {
    if (this.ended) return;
    if (total !== undefined) this.#parted = new PartedMessage(this.#route, total);
    for (let at = 0; at < part.length; at += roomBytes)
      this.#parted!.measure(part.subarray(at, at + roomBytes));
  }

  sendPart(part: Uint8Array, total?: number): boolean {
    if (this.ended) return true;
    const message = this.#parted!;
    const isLine = this.#route.responseStream;
    if (total !== undefined) {
      this.#countSent(0);
      this.#begin();
      this.#exchange.beginParts(message.jsonBytes, isLine);
    }
    if (this.usage !== undefined) this.usage.sentBytes += part.length;
    this.#exchange.part(message.convert(part));
    if (message.isComplete) {
      this.#parted = undefined;
      this.#exchange.endParts(isLine);
    }
    return this.#isBelowMark();
  }

  end(status: Status): void {
    this.#end(status, undefined);
  }

  #end(status: Status, cancelled: CancelReason | undefined): void {
    if (this.ended) return;
    this.#finish(status.code);
    const { requestStream, responseStream } = this.#route;
    if (this.#parted?.hasBegun === true) this.evict();
    else if (requestStream || responseStream) this.#endStream(status);
    else if (this.#hasBegun) this.#finishWhenRead();
    else this.#exchange.answer(httpStatusOf(status.code), errorFields(status), statusJson(status));
    this.#endListeners.notify(status, cancelled);
  }

  fail(status: Status, reason: CancelReason = "reset"): void {
    this.#end(status, reason);
  }

  /** The deadline has passed. */
  expire(): void {
    this.fail({ code: Code.DeadlineExceeded, message: "context deadline exceeded" }, "deadline");
  }

  pause(): void {
    this.onPause?.(true);
  }

  resume(): void {
    this.onPause?.(false);
  }

  #countSent(length: number): void {
    if (this.#counts !== undefined) this.#counts.sent++;
    if (this.usage !== undefined) this.usage.sentBytes += length;
  }

  #begin(): void {
    if (this.#hasBegun) return;
    this.#hasBegun = true;
    this.#exchange.begin(200, answeredFields);
  }

  /**
   * Returns whether the caller may keep sending. Once it has returned false, it keeps returning
   * false until `onDrain`.
   */
  #isBelowMark(): boolean {
    const { waitingBytes } = this.#exchange;
    if (waitingBytes < drainedFromBytes) return !this.#wantsDrain;
    this.#countUnread(waitingBytes);
    this.#wantsDrain = true;
    return false;
  }

  /** The holder is closed when the call has ended and all is read. */
  #countUnread(bytes: number): void {
    this.#unreadBytes = bytes;
    if (bytes === 0 && this.ended) this.#holder?.close();
    else if (bytes > 0 || this.#holder !== undefined) this.holder.setUnread(bytes);
  }

  /** A finished exchange would not report when its bytes have left. */
  #finishWhenRead(): void {
    this.#isFinishing = this.#unreadBytes > 0;
    if (!this.#isFinishing) this.#exchange.finish();
  }

  #endStream(status: Status): void {
    // A successful stream without messages has no content type.
    if (status.code === Code.OK && !this.#hasBegun) this.#exchange.begin(200, []);
    if (status.code !== Code.OK) {
      const line = `{"error":${escapeHtml(streamErrorJson(status))}}\n`;
      if (!this.#hasBegun) this.#exchange.begin(httpStatusOf(status.code), jsonType);
      this.#exchange.line(line);
    }
    this.#finishWhenRead();
  }

  #drained(): void {
    this.#countUnread(0);
    if (this.#isFinishing) this.#finishWhenRead();
    if (!this.#wantsDrain || this.ended) return;
    this.#wantsDrain = false;
    this.onDrain?.();
  }

  #abort(reason: CancelReason): void {
    this.#countUnread(0);
    if (this.ended) return;
    this.#finish(Code.Canceled);
    this.#endListeners.notify(abandonedStatus(reason), reason);
  }

  #finish(code: number): void {
    this.ended = true;
    this.cancelDeadline?.();
    this.#countUnread(this.#unreadBytes);
    this.#counts?.end(code);
    this.#counts?.seconds?.observe((this.#clock.nowMs() - this.#startedMs) / 1000);
  }
}

export function errorFields({ code, message }: Status): HeaderFields {
  if (code !== Code.Unauthenticated) return jsonType;
  return [...jsonType, "WWW-Authenticate", message];
}
