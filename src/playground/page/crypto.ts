// Stands in for node:crypto in the browser. Members need SHA-1 for their ids, and the console needs SHA-256.
import { createSHA1, createSHA256, type IHasher } from "hash-wasm";

const hashers = new Map<string, IHasher>();

export async function loadHashes(): Promise<void> {
  hashers.set("sha1", await createSHA1()).set("sha256", await createSHA256());
}

/** All hashes of an algorithm share one hasher, so each keeps its input until its digest is needed. */
class Hash {
  readonly #hasher: IHasher;
  readonly #parts: (Uint8Array | string)[] = [];

  constructor(hasher: IHasher) {
    this.#hasher = hasher;
  }

  update(part: Uint8Array | string): this {
    this.#parts.push(typeof part === "string" ? part : Uint8Array.from(part));
    return this;
  }

  digest(): Uint8Array;
  digest(encoding: "hex" | "base64url"): string;
  digest(encoding?: "hex" | "base64url"): Uint8Array | string {
    this.#hasher.init();
    for (const part of this.#parts) this.#hasher.update(part);
    if (encoding === "hex") return this.#hasher.digest("hex");
    const bytes = this.#hasher.digest("binary");
    if (encoding === undefined) return bytes;
    return Buffer.from(bytes)
      .toString("base64")
      .replaceAll("+", "-")
      .replaceAll("/", "_")
      .replaceAll("=", "");
  }
}

/** The bundler directs imports of node:crypto here. */
export function createHash(algorithm: string): Hash {
  const hasher = hashers.get(algorithm);
  if (hasher === undefined) throw new Error(`the playground does not support ${algorithm}`);
  return new Hash(hasher);
}

/** @public */
export const randomBytes = (length: number): Buffer =>
  Buffer.from(crypto.getRandomValues(new Uint8Array(length)));

/** @public A page without TLS has no `crypto.randomUUID`. */
export const randomUUID = (): string =>
  randomBytes(16)
    .toString("hex")
    .replace(/(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");

/** @public The code for TLS reads a constant as it loads, but never runs. */
export const constants = {};
