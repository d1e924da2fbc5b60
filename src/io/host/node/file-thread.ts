// Runs calls on paths in a thread of their own. A call that hangs then holds neither the member's
// thread nor one of libuv's pool, where the log is synced.
import { Worker } from "node:worker_threads";
import type { LineFiles } from "../background-files.ts";
import { DiskError } from "../disk-error.ts";
import { mayBlockExit } from "./blocked-threads.ts";
import { checkThreadDescriptors } from "./thread-descriptors.ts";

/** The thread's state, in shared memory. */
const [idle, busy, exiting] = [0, 1, 2];
/** At the process's exit, a call that takes longer counts as hung. */
const exitWaitMs = 1000;

/**
 * The code of the thread. As text, it needs no file, so it survives any bundler. No file stays open
 * between calls, because the process's exit would have to close it, which hangs too.
 */
const script = `
  const fs = process.getBuiltinModule("node:fs");
  const { dirname, resolve } = process.getBuiltinModule("node:path");
  const { parentPort, workerData: state } = process.getBuiltinModule("node:worker_threads");
  function withFile(path, flags, use) {
    const file = fs.openSync(path, flags, 0o600);
    try {
      return use(file);
    } finally {
      fs.closeSync(file);
    }
  }
  // Node's recursive mkdir never returns below a folder that accepts no entries, such as /proc.
  function makeFolders(path) {
    if (fs.existsSync(path) || dirname(path) === path) return;
    makeFolders(dirname(path));
    try {
      fs.mkdirSync(path, 0o700);
    } catch (error) {
      if (error.code !== "EEXIST") throw error;
    }
  }
  const operations = {
    read: (path, bytesMax) => withFile(path, "r", (file) => {
      const bytes = Buffer.allocUnsafeSlow(bytesMax);
      let length = 0;
      for (let count; (count = fs.readSync(file, bytes, length, bytesMax - length, null)) > 0; )
        length += count;
      return new Uint8Array(bytes.subarray(0, length));
    }),
    stat: (path) => fs.statSync(path, { throwIfNoEntry: false })?.size,
    write(path, text) {
      makeFolders(dirname(resolve(path)));
      withFile(path, "a+", (file) => {
        const last = Buffer.from("\\n");
        fs.readSync(file, last, 0, 1, Math.max(0, fs.fstatSync(file).size - 1));
        if (text !== "") fs.writeFileSync(file, last.toString() === "\\n" ? text : "\\n" + text);
      });
    },
    rename: fs.renameSync,
    sync: (path) => withFile(path, "r+", fs.fdatasyncSync),
  };
  parentPort.on("message", ([name, ...values]) => {
    if (Atomics.compareExchange(state, 0, ${idle}, ${busy}) === ${exiting}) return;
    let answer;
    try {
      answer = { result: operations[name](...values) };
    } catch ({ code = "EIO", syscall = name }) {
      answer = { failure: { code, syscall } };
    }
    Atomics.store(state, 0, ${idle});
    Atomics.notify(state, 0);
    parentPort.postMessage(answer);
  });`;

interface Answer {
  readonly result?: unknown;
  readonly failure?: { readonly code: string; readonly syscall: string };
}

/** Make one call at a time. The first one starts the thread. */
export class FileThread implements LineFiles {
  #worker: Worker | undefined;

  /** Returns the file's first `bytesMax` bytes. */
  read(path: string, bytesMax: number): Promise<Uint8Array> {
    return this.#call("read", path, bytesMax);
  }

  sizeOf(path: string): Promise<number | undefined> {
    return this.#call("stat", path);
  }

  appendLines(path: string, text: string): Promise<void> {
    return this.#call("write", path, text);
  }

  rename(from: string, to: string): Promise<void> {
    return this.#call("rename", from, to);
  }

  sync(path: string): Promise<void> {
    return this.#call("sync", path);
  }

  /** A call that is running fails when it has returned. The next call starts another thread. */
  release(): void {
    void this.#worker?.terminate();
    this.#worker = undefined;
  }

  #call<Result>(name: string, path: string, value?: unknown): Promise<Result> {
    return new Promise((resolve, reject) => {
      const worker = (this.#worker ??= this.#start());
      const onExit = (): void => reject(new Error(`the thread for ${path} has exited`));
      worker.ref();
      worker.once("error", reject).once("exit", onExit);
      worker.once("message", ({ result, failure }: Answer) => {
        worker.off("error", reject).off("exit", onExit).unref();
        if (failure === undefined) resolve(result as Result);
        else reject(new DiskError(failure.syscall, path, failure.code));
      });
      worker.postMessage([name, path, value]);
    });
  }

  #start(): Worker {
    const shortage = checkThreadDescriptors();
    if (shortage !== undefined) throw shortage;
    const state = new Int32Array(new SharedArrayBuffer(4));
    // The program's preloaded modules, such as a tracer, are not wanted here.
    const worker = new Worker(script, { eval: true, execArgv: [], env: {}, workerData: state });
    const forget = mayBlockExit(() => {
      Atomics.wait(state, 0, busy, exitWaitMs);
      return Atomics.compareExchange(state, 0, idle, exiting) === busy;
    });
    // The call that is running reports an error.
    return worker
      .on("error", () => {})
      .on("exit", () => {
        forget();
        if (this.#worker === worker) this.#worker = undefined;
      });
  }
}
