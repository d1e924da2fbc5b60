// Loads parts of files into the system's cache, on a thread of its own. In libuv's pool each part would
// take a round of the event loop, and the log's syncs would queue behind slow reads. Only single short
// parts go there, two at a time, so that the read of one key does not queue behind a list.
import { read } from "node:fs";
import { Worker } from "node:worker_threads";
import type { Cancel } from "../clock.ts";
import type { Extent } from "../disk.ts";
import { nodeClock } from "./node-clock.ts";

export interface PrefetchTask {
  readonly descriptor: number;
  readonly extents: readonly Extent[];
}

/** The thread has a heap of its own, so it ends when it is not needed. */
const idleMsMax = 10_000;

const pooledBytesMax = 128 * 1024;
/** Half of libuv's threads. */
const pooledMax = 2;

let thread: PrefetchThread | undefined;
let pooled = 0;
/** Nobody looks at these bytes, so reads may share them. */
let scratch: Uint8Array | undefined;

/** The descriptor must stay open until `done`. */
export function prefetch(task: PrefetchTask, done: () => void): void {
  const [first] = task.extents;
  if (task.extents.length === 1 && first!.length <= pooledBytesMax && pooled < pooledMax) {
    pooled++;
    scratch ??= new Uint8Array(pooledBytesMax);
    return read(task.descriptor, scratch, 0, first!.length, first!.position, () => {
      pooled--;
      done();
    });
  }
  try {
    thread ??= new PrefetchThread();
    thread.run(task, done);
  } catch {
    // No thread could be started. The caller then reads without prefetching.
    nodeClock.later(done);
  }
}

class PrefetchThread {
  readonly #worker = new Worker(new URL("prefetch-worker.ts", import.meta.url));
  /** Oldest first. Each job or call has at most two tasks at a time. */
  readonly #waiting: (() => void)[] = [];
  #cancelEnd: Cancel | undefined;

  constructor() {
    this.#worker.on("message", () => this.#answered());
    // The exit event follows, and is handled there.
    this.#worker.on("error", () => {});
    this.#worker.on("exit", () => {
      if (thread === this) thread = undefined;
      for (const done of this.#waiting.splice(0)) done();
    });
  }

  run(task: PrefetchTask, done: () => void): void {
    this.#cancelEnd?.();
    this.#worker.ref();
    this.#worker.postMessage(task);
    this.#waiting.push(done);
  }

  #answered(): void {
    const done = this.#waiting.shift();
    if (this.#waiting.length === 0) {
      this.#worker.unref();
      this.#cancelEnd = nodeClock.after(idleMsMax, () => {
        if (thread === this) thread = undefined;
        void this.#worker.terminate();
      });
    }
    done?.();
  }
}
