// Runs file operations on worker threads, for a member inside another program. That program can
// fill libuv's pool for minutes, as with password hashes, and the log's syncs would wait behind it.
import { isMainThread, Worker } from "node:worker_threads";
import type { Extent } from "../disk.ts";
import { type BackgroundIo, type IoDone, poolIo, scratchBytes } from "./background-io.ts";
import { checkThreadDescriptors } from "./thread-descriptors.ts";

/** As many as libuv has, so that the log does not wait for the database and two reads. */
const threadsMax = 4;

/**
 * The code of a thread. As text, it needs no file, so it survives any bundler, and loading it does
 * not use the pool. The first message says that the thread is ready.
 */
const script = `
  const fs = process.getBuiltinModule("node:fs");
  const { parentPort } = process.getBuiltinModule("node:worker_threads");
  const scratch = new Uint8Array(${scratchBytes});
  const operations = {
    write(descriptor, bytes, position) {
      for (let at = 0; at < bytes.length; )
        at += fs.writeSync(descriptor, bytes, at, bytes.length - at, position + at);
    },
    load(descriptor, { position, length }) {
      for (let at = 0; at < length; at += scratch.length)
        fs.readSync(descriptor, scratch, 0, Math.min(scratch.length, length - at), position + at);
    },
    fdatasync: fs.fdatasyncSync,
    fsync: fs.fsyncSync,
    truncate: fs.ftruncateSync,
    close: fs.closeSync,
  };
  parentPort.on("message", ([name, ...values]) => {
    try {
      operations[name](...values);
      parentPort.postMessage(null);
    } catch ({ code, message }) {
      parentPort.postMessage({ code, message });
    }
  });
  parentPort.postMessage(null);`;

type Failure = { readonly code: string | undefined; readonly message: string } | null;

interface Task {
  readonly send: (worker: Worker) => void;
  readonly runInPool: () => void;
  readonly done: IoDone;
}

/** Starts its threads as they are needed. If it cannot have any, it uses the pool. */
export class IoThreads implements BackgroundIo {
  /** Each thread with its running task. */
  readonly #threads = new Map<Worker, Task | undefined>();
  readonly #idle: Worker[] = [];
  /** Callers limit their own operations, as they do for the pool. */
  readonly #waiting: Task[] = [];
  #starting: Worker | undefined;
  #mayStart = true;
  #isStopped = false;
  readonly #onUnavailable: (error: unknown) => void;

  /** `onUnavailable` is called if this process may not start threads. */
  constructor(onUnavailable: (error: unknown) => void) {
    this.#onUnavailable = onUnavailable;
  }

  write(descriptor: number, bytes: Uint8Array, position: number, done: IoDone): void {
    const send = (worker: Worker): void => {
      // A message would contain the whole buffer behind a view.
      const copy = new Uint8Array(bytes);
      worker.postMessage(["write", descriptor, copy, position], [copy.buffer]);
    };
    this.#add({ send, runInPool: () => poolIo.write(descriptor, bytes, position, done), done });
  }

  load(descriptor: number, { position, length }: Extent, done: IoDone): void {
    const extent = { position, length };
    this.#call(["load", descriptor, extent], () => poolIo.load(descriptor, extent, done), done);
  }

  fdatasync(descriptor: number, done: IoDone): void {
    this.#call(["fdatasync", descriptor], () => poolIo.fdatasync(descriptor, done), done);
  }

  fsync(descriptor: number, done: IoDone): void {
    this.#call(["fsync", descriptor], () => poolIo.fsync(descriptor, done), done);
  }

  truncate(descriptor: number, size: number, done: IoDone): void {
    this.#call(["truncate", descriptor, size], () => poolIo.truncate(descriptor, size, done), done);
  }

  close(descriptor: number, done: IoDone): void {
    // A worker closes at its exit what it has not closed itself, and the number may be another file's by then.
    if (!isMainThread) return poolIo.close(descriptor, done);
    this.#call(["close", descriptor], () => poolIo.close(descriptor, done), done);
  }

  /** Ends each thread once nothing is left for it to do. Later operations use the pool. */
  stop(): void {
    this.#isStopped = true;
    this.#mayStart = false;
    this.#dispatch();
  }

  #call(message: readonly unknown[], runInPool: () => void, done: IoDone): void {
    this.#add({ send: (worker) => worker.postMessage(message), runInPool, done });
  }

  #add(task: Task): void {
    this.#waiting.push(task);
    this.#dispatch();
  }

  #dispatch(): void {
    while (this.#waiting.length > 0 && this.#idle.length > 0) {
      const worker = this.#idle.pop()!;
      const task = this.#waiting.shift()!;
      this.#threads.set(worker, task);
      worker.ref();
      task.send(worker);
    }
    if (this.#waiting.length > 0) this.#startThread();
    if (this.#threads.size === 0) for (const task of this.#waiting.splice(0)) task.runInPool();
    if (!this.#isStopped) return;
    for (const worker of this.#idle.splice(0)) {
      this.#threads.delete(worker);
      void worker.terminate();
    }
  }

  #startThread(): void {
    if (!this.#mayStart || this.#starting !== undefined) return;
    if (this.#threads.size === threadsMax || checkThreadDescriptors() !== undefined) return;
    let worker: Worker;
    try {
      // The program's preloaded modules, such as a tracer, are not wanted here. The descriptors
      // belong to the main thread, so the worker must not track them.
      worker = new Worker(script, { eval: true, execArgv: [], env: {}, trackUnmanagedFds: false });
    } catch (error) {
      return this.#giveUpStarting(error);
    }
    this.#starting = worker;
    this.#threads.set(worker, undefined);
    let cause: unknown;
    worker.on("message", (failure: Failure) => this.#finished(worker, failure));
    worker.on("error", (error) => (cause = error));
    worker.on("exit", () => this.#exited(worker, cause));
  }

  #giveUpStarting(error: unknown): void {
    this.#mayStart = false;
    if (this.#threads.size === 0) this.#onUnavailable(error);
  }

  #finished(worker: Worker, failure: Failure): void {
    const task = this.#threads.get(worker);
    if (this.#starting === worker) this.#starting = undefined;
    this.#threads.set(worker, undefined);
    this.#idle.push(worker);
    worker.unref();
    this.#dispatch();
    task?.done(failure && Object.assign(new Error(failure.message), { code: failure.code }));
  }

  #exited(worker: Worker, cause: unknown): void {
    const task = this.#threads.get(worker);
    if (!this.#threads.delete(worker)) return;
    const at = this.#idle.indexOf(worker);
    if (at >= 0) this.#idle.splice(at, 1);
    if (this.#starting === worker) {
      this.#starting = undefined;
      this.#giveUpStarting(cause);
    }
    this.#dispatch();
    // The operation is not repeated. A sync may have failed, and a second one would then succeed
    // although the system has dropped the data.
    task?.done(new Error("the thread for file operations has exited", { cause }));
  }
}
