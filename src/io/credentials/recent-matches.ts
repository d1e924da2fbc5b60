// Remembers for a minute which passwords matched which hashes. A fleet often shares one password, and clientv3 logs in
// again for each stream that it opens.
import { createHmac, randomBytes } from "node:crypto";
import { after } from "../timer/index.ts";

/** A digest is far quicker to brute-force than a bcrypt hash, so none stays in memory for long. */
export const rememberedMsMax = 60_000;
const matchesMax = 10_000;

export class RecentMatches {
  readonly #digests = new Set<string>();
  /**
   * The random HMAC key, which is erased with the digests. Without it, a digest reveals nothing
   * about a password.
   */
  #key: Buffer | undefined;

  has(password: string, hash: Uint8Array): boolean {
    return this.#key !== undefined && this.#digests.has(digestOf(this.#key, password, hash));
  }

  add(password: string, hash: Uint8Array): void {
    if (this.#key === undefined) {
      this.#key = randomBytes(32);
      after(rememberedMsMax, () => this.#forget(), { ref: false });
    }
    if (this.#digests.size < matchesMax) this.#digests.add(digestOf(this.#key, password, hash));
  }

  #forget(): void {
    this.#key?.fill(0);
    this.#key = undefined;
    this.#digests.clear();
  }
}

const digestOf = (key: Buffer, password: string, hash: Uint8Array): string =>
  createHmac("sha256", key)
    .update(`${hash.length}:`)
    .update(hash)
    .update(password)
    .digest("base64");
