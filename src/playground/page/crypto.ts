// Stands in for node:crypto in the browser. Members need only SHA-1, for their ids.
import { createSHA1, type IHasher } from "hash-wasm";

let sha1: IHasher;

export async function loadSha1(): Promise<void> {
  sha1 = await createSHA1();
}

/** @public The bundler directs imports of node:crypto here. */
export function createHash(algorithm: string) {
  if (algorithm !== "sha1") throw new Error(`the playground does not support ${algorithm}`);
  return {
    update: (bytes: Uint8Array) => ({ digest: () => sha1.init().update(bytes).digest("binary") }),
  };
}
