// A call that can start before there is a connection, and that enforces its own deadline.
import { ownBytes } from "../../base/index.ts";
import { Code } from "../../core/errors/index.ts";
import type { GrpcConnection } from "./connection.ts";
import type { CallStatus } from "./status.ts";
import type { CallEvents, CallRequest, ClientCall } from "./stream-call.ts";
import { after, type Cancel } from "./timers.ts";

export class WaitingCall implements ClientCall {
  readonly #request: CallRequest;
  readonly #events: CallEvents;
  #call: ClientCall | undefined;
  /** Actions queued before the call had a connection. */
  #early: ((call: ClientCall) => void)[] = [];
  #cancelDeadline: Cancel | undefined;
  #hasEnded = false;

  constructor(request: CallRequest, events: CallEvents) {
    this.#request = request;
    this.#events = events;
    const { timeoutMs } = request;
    if (timeoutMs === undefined) return;
    this.#cancelDeadline = after(timeoutMs, () => {
      // grpc-go has a different text for each case.
      const where =
        this.#call === undefined ? " while waiting for connections to become ready" : "";
      this.fail({ code: Code.DeadlineExceeded, message: `context deadline exceeded${where}` });
    });
  }

  begin(connection: GrpcConnection): void {
    if (this.#hasEnded) return;
    const call = connection.open(this.#request, {
      onMessage: (bytes) => this.#hasEnded || this.#events.onMessage(bytes),
      // This needs no `#hasEnded` check, because the underlying call always ends with this one.
      onPart: this.#events.onPart,
      onDrain: () => this.#hasEnded || this.#events.onDrain?.(),
      onEnd: (status) => this.#end(status),
    });
    this.#call = call;
    const early = this.#early;
    this.#early = [];
    for (const one of early) one(call);
    if (early.length > 0) this.#events.onDrain?.();
  }

  send(message: Uint8Array): boolean {
    if (this.#call !== undefined) return this.#call.send(message);
    const kept = ownBytes(message);
    this.#early.push((call) => call.send(kept));
    return false;
  }

  sendLast(message: Uint8Array): void {
    const kept = ownBytes(message);
    this.#do((call) => call.sendLast(kept));
  }

  halfClose(): void {
    this.#do((call) => call.halfClose());
  }

  cancel(): void {
    this.fail({ code: Code.Canceled, message: "context canceled" });
  }

  pause(): void {
    this.#do((call) => call.pause());
  }

  resume(): void {
    this.#do((call) => call.resume());
  }

  /** Ends the call with `status`. Does nothing if it has ended. */
  fail(status: CallStatus): void {
    this.#end(status);
    this.#call?.cancel();
  }

  #do(what: (call: ClientCall) => void): void {
    if (this.#call !== undefined) what(this.#call);
    else if (!this.#hasEnded) this.#early.push(what);
  }

  #end(status: CallStatus): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.#early = [];
    this.#cancelDeadline?.();
    this.#events.onEnd(status);
  }
}
