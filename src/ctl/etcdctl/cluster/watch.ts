// One watch that outlives its connections: it begins again where it was, as clientv3's does.
import { type CallError, methods, type WireStream } from "../../../client/wire/index.ts";
import { Code } from "../../../core/errors/index.ts";
import {
  decodeEvent,
  decodeKeyValue,
  makeWatchCreateRequest,
  makeWatchProgressRequest,
  type WatchCreateRequest,
  type WatchRequest,
  type WatchResponse,
} from "../../../core/proto/index.ts";
import { type Client, failureText } from "./client.ts";
import { pause } from "./pause.ts";

/** One watch response. Nothing follows a cancelled one. */
export type WatchNews = Pick<
  WatchResponse,
  "header" | "events" | "compactRevision" | "canceled" | "created" | "cancelReason"
>;

/** A lost connection is no reason to hurry: others may have lost theirs, too. */
const againMs = 100;

export class Watch {
  readonly #client: Client;
  readonly #request: Partial<WatchCreateRequest>;
  readonly #signal: AbortSignal | undefined;
  /** Where to begin the next time; 0 for whatever comes. */
  #next: number;
  #stream: WireStream<WatchRequest, WatchResponse> | undefined;

  constructor(client: Client, request: Partial<WatchCreateRequest>, signal?: AbortSignal) {
    this.#client = client;
    this.#request = request;
    this.#signal = signal;
    this.#next = request.startRevision ?? 0;
  }

  /** Requests a progress notification, which arrives as a response without events. */
  requestProgress(): void {
    const value = makeWatchProgressRequest();
    this.#stream?.send({ requestUnion: { case: "progressRequest", value } });
  }

  /** Ends after the server has canceled the watch, or when the signal is given. */
  async *news(): AsyncGenerator<WatchNews, void, undefined> {
    const isOver = (): boolean => this.#signal?.aborted === true || this.#client.isClosed;
    while (!isOver()) {
      try {
        for await (const answer of this.#open()) {
          if (answer.created && !answer.canceled) {
            this.#next ||= (answer.header?.revision ?? 0) + 1;
            continue;
          }
          this.#advance(answer);
          yield answer;
          if (answer.canceled) return;
        }
      } catch (error) {
        if (isOver()) return;
        if (!isTransient(error as CallError)) return yield lastNews(failureText(error));
      }
      await pause(againMs, this.#signal);
    }
  }

  #open(): WireStream<WatchRequest, WatchResponse> {
    const stream = this.#client.wire.stream(methods.watch, {
      signal: this.#signal,
      // A member that has lost its leader ends the watch, which then continues at another.
      metadata: { hasleader: "true" },
    });
    const value = makeWatchCreateRequest({ ...this.#request, startRevision: this.#next });
    stream.send({ requestUnion: { case: "createRequest", value } });
    this.#stream = stream;
    return stream;
  }

  #advance({ events, header }: WatchResponse): void {
    const last = events.at(-1);
    const kv = last && decodeEvent(last).kv;
    if (kv !== undefined) this.#next = decodeKeyValue(kv).modRevision + 1;
    else if (header !== undefined && header.revision >= this.#next)
      this.#next = header.revision + 1;
  }
}

const isTransient = ({ code }: CallError): boolean =>
  code === Code.Unavailable || code === Code.Internal;

const lastNews = (cancelReason: string): WatchNews => ({
  header: undefined,
  events: [],
  compactRevision: 0,
  created: false,
  canceled: true,
  cancelReason,
});
