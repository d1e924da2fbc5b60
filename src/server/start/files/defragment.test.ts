import assert from "node:assert/strict";
import { test } from "node:test";
import { runToEnd } from "../../../base/index.ts";
import { silentLog } from "../../../io/host/index.ts";
import { nodeClock } from "../../../io/host/node/index.ts";
import type { BackendHost } from "../../member/index.ts";
import { defragmentingAtStart } from "./defragment.ts";

const megabyte = 1024 * 1024;

/** The log lines and actions of a start, when this many of 20 megabytes are free. */
function started(freeMegabytes: number, threshold: number): string[] {
  const done: string[] = [];
  const host = {
    sizeBytes: () => 20 * megabyte,
    inUseBytes: () => (20 - freeMegabytes) * megabyte,
    durable: { defragment: (over: () => void) => over() },
  } as unknown as BackendHost;
  const info = (message: string): void => void done.push(message);
  runToEnd(
    defragmentingAtStart({ host, knowsInUseBytes: true }, threshold, {
      clock: nodeClock,
      log: { ...silentLog, info },
    }),
  );
  return done;
}

test("a database is defragmented at start when its free space reaches the flag's threshold", () => {
  assert.deepEqual(started(5, 0), []);
  assert.deepEqual(started(4, 5), ["Skipping defragmentation"]);
  assert.deepEqual(started(5, 5), ["defragmenting", "finished defragmenting directory"]);
});
