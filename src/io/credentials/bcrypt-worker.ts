// The worker thread that hashes and compares passwords. Only it loads the WebAssembly library, which is as
// fast as Go's bcrypt.
import { randomFillSync } from "node:crypto";
import { parentPort, workerData } from "node:worker_threads";
import { bcrypt, bcryptVerify } from "hash-wasm";
import { decoyHash, type PasswordAnswer, type PasswordTask } from "./password-task.ts";

const cost = workerData as number;
const decoy = decoyHash(cost);
const bcryptShape = /^\$2[abxy]?\$\d\d\$[./A-Za-z0-9]{53}$/;
/** bcrypt ignores the bytes of a password beyond this length. */
const passwordBytesMax = 72;
const saltBytes = 16;

async function answer(task: PasswordTask): Promise<void> {
  parentPort?.postMessage(await answerOf(task));
}

async function answerOf(task: PasswordTask): Promise<PasswordAnswer> {
  const password = keyOf(task.password);
  try {
    if (task.kind === "hash") {
      const salt = randomFillSync(new Uint8Array(saltBytes));
      const hash = await bcrypt({ password, salt, costFactor: cost, outputType: "encoded" });
      return { id: task.id, hash: Buffer.from(hash, "latin1") };
    }
    const hash = task.hash === undefined ? "" : Buffer.from(task.hash).toString("latin1");
    const isReal = bcryptShape.test(hash);
    const matches = await bcryptVerify({ password, hash: isReal ? hash : decoy });
    return { id: task.id, matches: matches && isReal };
  } catch (error) {
    return { id: task.id, failure: error instanceof Error ? error : new Error(String(error)) };
  }
}

/** bcrypt repeats a password with its terminating zero, so an empty password equals a single zero byte. */
const keyOf = (password: string): Buffer =>
  password === "" ? Buffer.alloc(1) : Buffer.from(password, "utf8").subarray(0, passwordBytesMax);

// V8 cannot optimize a WebAssembly function while it runs, so the first hash would take half as
// long again. A hash of the lowest cost is enough to have it optimized.
void bcryptVerify({ password: "warm-up", hash: decoyHash(4) });

parentPort?.on("message", (task: PasswordTask) => {
  void answer(task);
});
