// The worker thread that runs the calls of a `StoreThread`.
import { readFileSync } from "node:fs";
import { constants, getPriority, setPriority } from "node:os";
import { parentPort, workerData } from "node:worker_threads";
import { isBug, errorText } from "../base/index.ts";
import { nodeHost as host } from "../io/host/node/index.ts";
import { localCalls } from "./archive/store-calls.ts";
import { blockingCodec } from "./archive/compression.ts";
import { openObjectStore } from "./settings.ts";
import { blockingFs } from "./store/blocking-fs.ts";
import {
  errorClasses,
  type StoreAnswer,
  type StoreCall,
  type StoreThreadData,
} from "./store-thread.ts";

/**
 * Gives this thread a lower priority than the member's. On a saturated machine it still gets a
 * third of a normal share.
 */
const niceness = 5;

const { flags, keys, compresses, ...settings } = workerData as StoreThreadData;
const store = openObjectStore({ ...settings, host, text: (name) => flags[name]! }, blockingFs);
const calls = localCalls(store, { host, keys, compresses, codec: blockingCodec });

/**
 * systemd's seccomp filters kill a process that makes a forbidden system call, whereas those of
 * containers return an error.
 */
const mayBeKilled = (): boolean =>
  process.env["INVOCATION_ID"] !== undefined &&
  !/^Seccomp:\s*0$/m.test(readFileSync("/proc/self/status", "latin1"));

function lowerPriority(): void {
  try {
    if (mayBeKilled()) return;
    setPriority(Math.min(getPriority() + niceness, constants.priority.PRIORITY_LOW));
  } catch {
    // A sandbox may forbid it. The backup works at any priority.
  }
}

// Only Linux has a priority per thread. libuv's pool threads are already running, so they keep
// theirs.
if (process.platform === "linux") lowerPriority();

parentPort!.on("message", ({ id, method, values }: StoreCall & { id: number }) => {
  const answer = (message: StoreAnswer): void => parentPort!.postMessage(message);
  const called: Promise<unknown> = calls.call(method, ...(values as [never]));
  called.then(
    (result) => answer({ id, result }),
    (error: unknown) => {
      const errorClass = errorClasses.findIndex((each) => error instanceof each || each === Error);
      answer(
        isBug(error) ? { id, bug: error as Error } : { id, message: errorText(error), errorClass },
      );
    },
  );
});
