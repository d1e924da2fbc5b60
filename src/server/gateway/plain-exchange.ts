import { PlainAnswer, type PlainRequest } from "../../io/http/index.ts";
import type { BodyEvents, Exchange, HeaderFields } from "./exchange.ts";
import type { Headers } from "./header-metadata.ts";

/** A short request that has arrived whole, and its answer. Node's HTTP server takes no part. */
export class PlainExchange extends PlainAnswer implements Exchange {
  readonly headers: Headers;
  readonly remoteAddress: string;
  readonly isEndless = false;
  readonly #body: Uint8Array;

  /** Every answer begins with `fields`. */
  constructor(request: PlainRequest, body: Uint8Array, fields: HeaderFields, done: () => void) {
    super(request.socket, fields, done);
    this.headers = request.headers;
    this.remoteAddress = request.remoteAddress;
    this.#body = body;
  }

  read(events: BodyEvents): void {
    if (this.#body.length > 0) events.bytes(this.#body);
    events.end();
  }

  // The body is whole, so there is nothing to hold back.
  pause(): void {}
  resume(): void {}

  line(json: string): void {
    this.part(json);
  }
}
