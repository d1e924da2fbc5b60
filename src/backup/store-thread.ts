// Runs the operations on the backup storage in a worker thread. Listings, compression, encryption
// and requests then cost the member's thread only one message each, and their buffers stay out of
// its heap.
import { Worker } from "node:worker_threads";
import { checkThreadDescriptors, mayBlockExit } from "../io/host/node/index.ts";
import { withSmallYoungGeneration } from "../io/node-internals/index.ts";
import type { StoreMethod } from "./archive/store-calls.ts";
import { lengthOf } from "./archive/compression.ts";
import { type Content, LocalFileError } from "./archive/upload.ts";
import type { Settings } from "./flag-values.ts";
import {
  DeniedError,
  FailedUploadError,
  StorageFullError,
  TransientError,
  UnreadableError,
} from "./store/object-store.ts";

export interface StoreThreadData extends Pick<Settings, "prefix" | "environment"> {
  readonly flags: Readonly<Record<string, string>>;
  readonly keys: readonly Uint8Array[];
  readonly compresses: boolean;
}

export interface StoreCall {
  readonly method: StoreMethod;
  readonly values: readonly unknown[];
}

/**
 * An error loses its class when it is passed between threads, so it is sent as an index into this
 * list.
 */
export const errorClasses = [
  LocalFileError,
  FailedUploadError,
  TransientError,
  UnreadableError,
  DeniedError,
  StorageFullError,
  Error,
];

export type StoreAnswer = { readonly id: number } & (
  | { readonly result: unknown }
  | { readonly bug: Error }
  | { readonly message: string; readonly errorClass: number }
);

export class StoreThread {
  readonly location: string;
  readonly #data: StoreThreadData;
  /** The outstanding calls. There are few, because each of a recorder's tasks waits for its call. */
  readonly #waiting = new Map<
    number,
    { resolve(result: unknown): void; reject(error: Error): void }
  >();
  #worker: Worker | undefined;
  #calls = 0;
  #isClosed = false;

  /** The thread is started by the first call, and restarted by the next call after a failure. */
  constructor(location: string, data: StoreThreadData) {
    this.location = location;
    this.#data = data;
  }

  readonly call = (method: StoreMethod, ...values: unknown[]): Promise<unknown> => {
    const [name, content] = values as [string, Content];
    if (method !== "upload" || "path" in content) return this.#send({ method, values });
    // Join and transfer the pieces, because posting them would copy the whole buffer behind each
    // one.
    const joined = Buffer.allocUnsafeSlow(lengthOf(content));
    let at = 0;
    for (const piece of content) {
      joined.set(piece, at);
      at += piece.length;
    }
    return this.#send({ method, values: [name, [joined]] }, [joined.buffer]);
  };

  /** Ends the thread. Waiting and later calls fail. */
  close(): void {
    this.#isClosed = true;
    this.#worker?.unref();
    void this.#worker?.terminate();
  }

  #send(call: StoreCall, moved: ArrayBuffer[] = []): Promise<unknown> {
    return new Promise((resolve, reject) => {
      if (this.#isClosed) throw new Error(`${this.location} is closed`);
      const worker = (this.#worker ??= this.#start());
      const id = ++this.#calls;
      worker.postMessage({ id, ...call }, moved);
      this.#waiting.set(id, { resolve, reject });
    });
  }

  #start(): Worker {
    const shortage = checkThreadDescriptors();
    if (shortage !== undefined) throw shortage;
    const url = new URL("store-worker.ts", import.meta.url);
    let failure = new Error(`the thread for ${this.location} has exited`);
    const forget = mayBlockExit(() => this.#waiting.size > 0);
    // A long listing creates a lot of garbage, for which V8 would otherwise grow by 30 MiB.
    return withSmallYoungGeneration(() => new Worker(url, { workerData: this.#data }))
      .on("message", (answer: StoreAnswer) => {
        const waiting = this.#waiting.get(answer.id)!;
        this.#waiting.delete(answer.id);
        if ("result" in answer) waiting.resolve(answer.result);
        else if ("bug" in answer) waiting.reject(answer.bug);
        else waiting.reject(new errorClasses[answer.errorClass]!(answer.message));
      })
      .on("error", (error: Error) => (failure = error))
      .on("exit", () => {
        forget();
        this.#worker = undefined;
        for (const waiting of this.#waiting.values()) waiting.reject(failure);
        this.#waiting.clear();
      });
  }
}
