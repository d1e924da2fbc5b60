// A store that is used through a thread of its own. Compression, encryption, signing and the requests then
// cost a member's thread one message, and their buffers stay out of its heap.
import { Worker } from "node:worker_threads";
import { lengthOf } from "./archive/compression.ts";
import { type Content, LocalFileError, type Upload } from "./archive/upload.ts";
import type { Settings } from "./flag-values.ts";
import { type Listed, type ObjectStore, TransientError } from "./store/object-store.ts";

export interface StoreThreadData extends Pick<Settings, "prefix" | "environment"> {
  readonly flags: Readonly<Record<string, string>>;
  readonly keys: readonly Uint8Array[];
  readonly compresses: boolean;
}

export type StoreCall =
  | { readonly method: "list" }
  | { readonly method: "get" | "remove"; readonly name: string }
  | { readonly method: "put"; readonly name: string; readonly content: readonly Uint8Array[] }
  | { readonly method: "upload"; readonly name: string; readonly content: Content };

/** An error loses its class between threads. */
export const errorClasses = [LocalFileError, TransientError, Error];

export type StoreAnswer = { readonly id: number } & (
  | { readonly result: unknown }
  | { readonly message: string; readonly errorClass: number }
);

export class StoreThread implements ObjectStore {
  readonly location: string;
  readonly #data: StoreThreadData;
  /** Calls that have no answer yet. Each task of a recorder waits for its call, so there are few. */
  readonly #waiting = new Map<
    number,
    { resolve(result: unknown): void; reject(error: Error): void }
  >();
  #worker: Worker | undefined;
  #calls = 0;
  #isClosed = false;

  /** The first call starts the thread, and so does the next one after it has failed. */
  constructor(location: string, data: StoreThreadData) {
    this.location = location;
    this.#data = data;
  }

  readonly upload: Upload = (name, content) => {
    if ("path" in content) return this.#call({ method: "upload", name, content });
    // A message would copy the whole buffer behind each piece.
    const joined = Buffer.allocUnsafeSlow(lengthOf(content));
    let at = 0;
    for (const piece of content) {
      joined.set(piece, at);
      at += piece.length;
    }
    return this.#call({ method: "upload", name, content: [joined] }, [joined.buffer]);
  };

  put(name: string, content: readonly Uint8Array[]): Promise<void> {
    return this.#call({ method: "put", name, content });
  }

  get(name: string): Promise<Uint8Array | undefined> {
    return this.#call({ method: "get", name });
  }

  list(): Promise<Listed[]> {
    return this.#call({ method: "list" });
  }

  remove(name: string): Promise<void> {
    return this.#call({ method: "remove", name });
  }

  /** Ends the thread. Waiting and later calls fail. */
  close(): void {
    this.#isClosed = true;
    this.#worker?.unref();
    void this.#worker?.terminate();
  }

  #call<Result>(call: StoreCall, moved: ArrayBuffer[] = []): Promise<Result> {
    return new Promise((resolve, reject) => {
      if (this.#isClosed) throw new Error(`${this.location} is closed`);
      const worker = (this.#worker ??= this.#start());
      const id = ++this.#calls;
      worker.postMessage({ id, ...call }, moved);
      this.#waiting.set(id, { resolve, reject });
    });
  }

  #start(): Worker {
    const url = new URL("store-worker.ts", import.meta.url);
    let failure = new Error(`the thread for ${this.location} has ended`);
    return new Worker(url, { workerData: this.#data })
      .on("message", (answer: StoreAnswer) => {
        const waiting = this.#waiting.get(answer.id)!;
        this.#waiting.delete(answer.id);
        if ("result" in answer) waiting.resolve(answer.result);
        else waiting.reject(new errorClasses[answer.errorClass]!(answer.message));
      })
      .on("error", (error: Error) => (failure = error))
      .on("exit", () => {
        this.#worker = undefined;
        for (const waiting of this.#waiting.values()) waiting.reject(failure);
        this.#waiting.clear();
      });
  }
}
