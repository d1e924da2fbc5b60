// A channel to a cluster. It sends all calls to one reachable endpoint, until that connection is lost.
import { Code } from "../../core/errors/index.ts";
import { type ConnectionOptions, GrpcConnection } from "./connection.ts";
import { dialErrorText } from "./dial-error.ts";
import type { Endpoint } from "../../base/index.ts";
import type { CallEvents, CallRequest, ClientCall } from "./stream-call.ts";
import { WaitingCall } from "./waiting-call.ts";

export type { CallEvents, CallRequest, ClientCall } from "./stream-call.ts";

export interface GrpcChannelOptions extends ConnectionOptions {
  readonly endpoints: readonly Endpoint[];
}

export class GrpcChannel {
  readonly #options: GrpcChannelOptions;
  #endpoints: readonly Endpoint[];
  #next = 0;
  #connection: GrpcConnection | undefined;
  #dialling: Promise<GrpcConnection> | undefined;
  #isClosed = false;

  constructor(options: GrpcChannelOptions) {
    this.#options = options;
    this.#endpoints = options.endpoints;
  }

  get endpoints(): readonly Endpoint[] {
    return this.#endpoints;
  }

  /**
   * Sets the endpoints for later connections. The current connection stays if its endpoint is still
   * listed.
   */
  setEndpoints(endpoints: readonly Endpoint[]): void {
    this.#endpoints = endpoints;
    const current = this.#connection;
    if (current === undefined) return;
    if (endpoints.some(({ text }) => text === current.endpoint.text)) return;
    this.#connection = undefined;
    current.retire();
  }

  /** Makes later calls go to the next endpoint, if there is another. Running calls finish. */
  switchEndpoint(): void {
    if (this.#endpoints.length > 1) this.#connection?.retire();
  }

  /** Starts a call. No event fires before this returns. */
  open(request: CallRequest, events: CallEvents): ClientCall {
    const call = new WaitingCall(request, events);
    if (this.#connection !== undefined) {
      call.begin(this.#connection);
      return call;
    }
    this.#connect().then(
      (connection) => call.begin(connection),
      (error: Error) =>
        call.fail({ code: Code.Unavailable, message: error.message, wasNotSent: true }),
    );
    return call;
  }

  close(): void {
    this.#isClosed = true;
    this.#connection?.close();
    this.#connection = undefined;
  }

  #connect(): Promise<GrpcConnection> {
    this.#dialling ??= this.#dialAny().finally(() => (this.#dialling = undefined));
    return this.#dialling;
  }

  /** Dials each endpoint at most once, starting after the last one that failed. */
  async #dialAny(): Promise<GrpcConnection> {
    let last: unknown = new Error("no endpoints available");
    for (let tries = this.#endpoints.length; tries > 0 && !this.#isClosed; tries--) {
      const endpoint = this.#endpoints[this.#next % this.#endpoints.length]!;
      try {
        return await this.#dialOne(endpoint);
      } catch (error) {
        last = error;
        this.#next++;
      }
    }
    if (this.#isClosed) throw new Error("grpc: the client connection is closing");
    throw new Error(dialErrorText(last));
  }

  async #dialOne(endpoint: Endpoint): Promise<GrpcConnection> {
    const connection = await GrpcConnection.open(endpoint, this.#options);
    if (this.#isClosed || !connection.isUsable) {
      connection.close();
      throw new Error("the connection is closing");
    }
    connection.onLeave = () => {
      if (this.#connection !== connection) return;
      this.#connection = undefined;
      this.#next++;
    };
    this.#connection = connection;
    return connection;
  }
}
