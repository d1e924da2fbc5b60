// Writes log lines to standard output or standard error. Lines that the pipe does not take are buffered,
// so a paused reader does not block the process.
import { writeSync } from "node:fs";
import { nodeClock } from "./node-clock.ts";

const backlogBytesMax = 1024 * 1024;
const retryMs = 20;
/** How long an exiting process waits for the reader. */
const lingerMs = 1000;

class LogPipe {
  readonly #file: number;
  #backlog: Buffer[] = [];
  #backlogBytes = 0;
  #isRetryDue = false;
  #dropped = 0;
  #onDropped: (lines: number) => void = () => {};
  /** The code of the error, such as ENOSPC, if the last write failed. */
  failure: string | undefined;

  constructor(file: number) {
    this.#file = file;
  }

  /** If the line is dropped, `onDropped` is called once the reader has caught up. */
  write(line: string | Uint8Array, onDropped: (lines: number) => void = () => {}): void {
    this.failure = undefined;
    if (this.#backlogBytes >= backlogBytesMax || this.#dropped > 0) {
      this.#dropped++;
      this.#onDropped = onDropped;
    } else {
      const bytes = Buffer.from(line);
      this.#backlog.push(bytes);
      this.#backlogBytes += bytes.length;
    }
    this.flush();
  }

  /** Writes what the pipe takes now. Returns true if nothing is left. */
  flush(): boolean {
    try {
      while (this.#backlog.length > 0) this.#writeFirst();
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      if (code === "EAGAIN") {
        this.#retryLater();
        return false;
      }
      // The reader is gone, or the disk is full. Keep serving without the lines, as zap does.
      this.failure = code;
      this.#backlog = [];
      this.#backlogBytes = 0;
    }
    const dropped = this.#dropped;
    this.#dropped = 0;
    if (dropped > 0) this.#onDropped(dropped);
    return this.#backlog.length === 0;
  }

  #retryLater(): void {
    if (this.#isRetryDue) return;
    this.#isRetryDue = true;
    nodeClock.after(retryMs, () => {
      this.#isRetryDue = false;
      this.flush();
    });
  }

  #writeFirst(): void {
    const bytes = this.#backlog[0]!;
    const written = writeSync(this.#file, bytes);
    this.#backlogBytes -= written;
    if (written === bytes.length) this.#backlog.shift();
    else this.#backlog[0] = bytes.subarray(written);
  }
}

const pipes = new Map<string, LogPipe>();

/** All logs of a process share one, so that their lines stay whole and in order. */
export function logPipe(name: "stdout" | "stderr"): LogPipe {
  if (pipes.size === 0) process.on("exit", drainLogPipes);
  // Accessing the stream makes Node set its pipe to non-blocking.
  void process[name].writable;
  if (!pipes.has(name)) pipes.set(name, new LogPipe(name === "stdout" ? 1 : 2));
  return pipes.get(name)!;
}

/**
 * Blocks until the buffered lines are written or `lingerMs` has passed. It runs at exit, but not
 * when a signal kills the process.
 */
export function drainLogPipes(): void {
  const endMs = performance.now() + lingerMs;
  const never = new Int32Array(new SharedArrayBuffer(4));
  for (const pipe of pipes.values()) {
    while (!pipe.flush() && performance.now() < endMs) Atomics.wait(never, 0, 0, 1);
  }
}
