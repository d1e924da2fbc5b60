// Loads parts of files into the system's cache. In libuv's pool each part takes a round of the event loop, and
// the log's syncs could queue behind slow reads. So the pool gets two tasks at most, and a thread of its own gets
// the rest. Starting that thread takes about as much processor time as starting Node.
import { Worker } from "node:worker_threads";
import type { Cancel } from "../clock.ts";
import type { Extent } from "../disk.ts";
import { type BackgroundIo, scratchBytes } from "./background-io.ts";
import { nodeClock } from "./node-clock.ts";
import { checkThreadDescriptors } from "./thread-descriptors.ts";

export interface PrefetchTask {
  readonly descriptor: number;
  readonly extents: readonly Extent[];
}

/** The thread has its own heap, so it exits after being idle for this long. */
const idleMsMax = 10_000;

/** Half of libuv's threads. */
const pooledMax = 2;
/** A task with more parts, or a longer part, is worth starting the thread for. */
const pooledExtentsMax = 16;
const pooledExtentBytesMax = 64 * scratchBytes;

let thread: PrefetchThread | undefined;
let pooled = 0;

/**
 * One slot in the pool is reserved for short tasks, so that the read of one key does not queue
 * behind a list.
 */
function suitsPool(extents: readonly Extent[]): boolean {
  if (extents.length === 1 && extents[0]!.length <= scratchBytes) return pooled < pooledMax;
  const isSmall =
    extents.length <= pooledExtentsMax &&
    extents.every(({ length }) => length <= pooledExtentBytesMax);
  return isSmall && thread === undefined && pooled < pooledMax - 1;
}

function readInPool(
  { descriptor, extents }: PrefetchTask,
  io: BackgroundIo,
  done: () => void,
): void {
  const [first, ...rest] = extents;
  if (first === undefined) return done();
  io.load(descriptor, first, () => readInPool({ descriptor, extents: rest }, io, done));
}

/** The descriptor must stay open until `done`. */
export function prefetch(task: PrefetchTask, io: BackgroundIo, done: () => void): void {
  if (task.extents.length > 0 && suitsPool(task.extents)) {
    pooled++;
    return readInPool(task, io, () => {
      pooled--;
      done();
    });
  }
  if (thread === undefined && checkThreadDescriptors() !== undefined) return nodeClock.later(done);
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
