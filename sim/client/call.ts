// One gRPC call between the TypeScript client and a member's real handler. It has no flow control.
import { ownBytes } from "../../src/base/index.ts";
import { Code } from "../../src/core/errors/index.ts";
import type {
  CallEvents,
  CallRequest,
  CallStatus,
  ClientCall,
} from "../../src/io/grpc-client/index.ts";
import {
  InProcessCall,
  type MethodHandler,
  type RequestSink,
  type ServerCall,
  type Status,
} from "../../src/io/grpc/index.ts";

export interface Route {
  readonly handler: MethodHandler;
  /** Returns the status with which the member refuses a call before its handler sees it. */
  readonly refusal: (call: ServerCall) => Status | undefined;
  readonly toServer: (run: () => void) => void;
  readonly toClient: (run: () => void) => void;
  readonly ended: () => void;
}

export class SimCall implements ClientCall {
  readonly #events: CallEvents;
  readonly #route: Route;
  readonly #server: InProcessCall;
  #sink: RequestSink | undefined;
  #hasEnded = false;

  constructor(request: CallRequest, events: CallEvents, route: Route) {
    this.#events = events;
    this.#route = route;
    this.#server = this.#serverEnd(request);
    const { handler } = route;
    this.#atServer(() => {
      const refusal = route.refusal(this.#server);
      if (refusal !== undefined) this.#server.end(refusal);
      else if (handler.kind === "stream") this.#sink = handler.open(this.#server);
    });
  }

  send(message: Uint8Array): boolean {
    const bytes = ownBytes(message);
    const { handler } = this.#route;
    this.#atServer(() =>
      handler.kind === "unary" ? handler.handle(this.#server, bytes) : this.#sink?.message(bytes),
    );
    return true;
  }

  sendLast(message: Uint8Array): void {
    this.send(message);
    this.halfClose();
  }

  halfClose(): void {
    this.#atServer(() => this.#sink?.halfClose());
  }

  cancel(): void {
    this.fail({ code: Code.Canceled, message: "context canceled" });
  }

  pause(): void {}
  resume(): void {}

  /** Ends the call for the client now. The member still gets the requests that were sent. */
  fail(status: CallStatus): void {
    this.#atServer(() => this.#server.cancel());
    this.#end(status);
  }

  #atServer(run: () => unknown): void {
    this.#route.toServer(() => {
      if (!this.#server.ended) run();
    });
  }

  #end({ code, message }: CallStatus): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.#route.ended();
    this.#events.onEnd({ code, message });
  }

  #serverEnd({ path, metadata = {} }: CallRequest): InProcessCall {
    const getAll = (name: string): string[] => [metadata[name] ?? []].flat();
    return new InProcessCall({
      path,
      metadata: { getAll, get: (name) => getAll(name)[0], getBinary: () => undefined },
      peer: { address: "client", commonName: undefined },
      onMessage: (message) => {
        const bytes = ownBytes(message);
        this.#route.toClient(() => {
          if (!this.#hasEnded) this.#events.onMessage(bytes);
        });
        return true;
      },
      onEnd: (status) => this.#route.toClient(() => this.#end(status)),
    });
  }
}
