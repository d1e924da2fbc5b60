// The unread events of one watch.
import type { EtcdError } from "../../core/errors/index.ts";
import type { WatchCreateRequest } from "../../core/proto/codecs/index.ts";
import { isClosed } from "../wire/index.ts";
import { revisionOf } from "./event.ts";
import type { Watcher, WatchHub } from "./hub.ts";

/** Above this the watch stops. It resumes from history once the events are read. */
const waitingBytesMax = 4 << 20;

interface Reader {
  /** Undefined at the end. */
  readonly resolve: (events: readonly Uint8Array[] | undefined) => void;
  readonly reject: (error: EtcdError) => void;
}

export class Feed implements Watcher {
  readonly request: Partial<WatchCreateRequest>;
  nextRevision: number;
  readonly ready: Promise<number>;
  readonly #hub: WatchHub;
  #onReady!: { resolve: (revision: number) => void; reject: (error: EtcdError) => void };
  #waiting: (readonly Uint8Array[])[] = [];
  #waitingBytes = 0;
  /** The hub has released it until there is room again. */
  #isParked = false;
  #reader: Reader | undefined;
  #error: EtcdError | undefined;
  #isOver = false;

  constructor(hub: WatchHub, request: Partial<WatchCreateRequest>, revision: number) {
    this.#hub = hub;
    this.request = request;
    this.nextRevision = revision;
    this.ready = new Promise((resolve, reject) => {
      this.#onReady = { resolve, reject };
    });
    // A caller that only reads events gets the failure from the loop.
    this.ready.catch(() => {});
  }

  /** The events of one answer; undefined at the end. */
  take(): Promise<readonly Uint8Array[] | undefined> {
    const next = this.#waiting.shift();
    if (next !== undefined) {
      this.#waitingBytes -= bytesOf(next);
      if (this.#isParked && !this.#isOver && this.#waitingBytes < waitingBytesMax / 2) {
        this.#isParked = false;
        this.#hub.add(this);
      }
      return Promise.resolve(next);
    }
    if (this.#error !== undefined) return Promise.reject(this.#error);
    if (this.#isOver) return Promise.resolve(undefined);
    return new Promise((resolve, reject) => {
      this.#reader = { resolve, reject };
    });
  }

  /** Without an error the reader's loop ends. */
  end(error: EtcdError | undefined, whyNotReady = error): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#error = error;
    this.#hub.remove(this);
    if (whyNotReady !== undefined) this.#onReady.reject(whyNotReady);
    const reader = this.#reader;
    this.#reader = undefined;
    if (error === undefined) {
      this.#waiting = [];
      reader?.resolve(undefined);
    } else reader?.reject(error);
  }

  onCreated(revision: number): void {
    this.#onReady.resolve(revision);
  }

  onEvents(events: readonly Uint8Array[]): boolean {
    // A revision's events arrive together, so resume at the next revision.
    this.nextRevision = revisionOf(events.at(-1)!) + 1;
    const reader = this.#reader;
    if (reader !== undefined) {
      this.#reader = undefined;
      reader.resolve(events);
      return true;
    }
    this.#waiting.push(events);
    this.#waitingBytes += bytesOf(events);
    this.#isParked = this.#waitingBytes > waitingBytesMax;
    return !this.#isParked;
  }

  /** After the client is closed, neither events nor errors are delivered. */
  onFailed(error: EtcdError): void {
    this.end(isClosed(error) ? undefined : error, error);
  }
}

const bytesOf = (events: readonly Uint8Array[]): number =>
  events.reduce((sum, { length }) => sum + length, 0);
