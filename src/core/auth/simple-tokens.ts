// Simple tokens consist of sixteen random letters, a dot and a log index. Every member derives the
// same tokens from the log, and keeps each in memory for a TTL after its last use
// (auth/simple_token.go).
import type { AuthInfo, TokenProvider } from "./ports.ts";

const letters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
const prefixLength = 16;
/** How often expired tokens are removed. */
const sweepIntervalMs = 1000;

export interface SimpleTokenOptions {
  /** A token's lifetime, counted from its last use. */
  readonly ttlMs: number;
  readonly nowMs: () => number;
}

/**
 * Holds all unexpired tokens. There is no limit on their number, other than that each one costs a
 * password check.
 */
export class SimpleTokens implements TokenProvider {
  readonly refusal = undefined;
  readonly wantsPrefix = true;
  readonly #options: SimpleTokenOptions;
  readonly #tokens = new Map<string, { readonly username: string; expiresMs: number }>();
  #enabled = false;
  #sweptMs = 0;

  constructor(options: SimpleTokenOptions) {
    this.#options = options;
  }

  get size(): number {
    return this.#tokens.size;
  }

  enable(): void {
    this.#enabled = true;
  }

  disable(): void {
    this.#enabled = false;
    this.#tokens.clear();
  }

  invalidateUser(username: string): void {
    for (const [text, token] of this.#tokens) {
      if (token.username === username) this.#tokens.delete(text);
    }
  }

  assign(username: string, _revision: number, prefix: string, index: number): () => string {
    const text = `${prefix}.${index}`;
    const nowMs = this.#options.nowMs();
    this.#sweep(nowMs);
    if (this.#enabled) this.#tokens.set(text, { username, expiresMs: this.#expiryOf(nowMs) });
    return () => text;
  }

  infoOf(text: string, revision: number): AuthInfo | undefined {
    const token = this.#tokens.get(text);
    if (token === undefined) return undefined;
    const nowMs = this.#options.nowMs();
    if (token.expiresMs < nowMs) {
      this.#tokens.delete(text);
      return undefined;
    }
    token.expiresMs = this.#expiryOf(nowMs);
    return { username: token.username, revision };
  }

  /**
   * Adds one sweep interval to the TTL. etcd removes an expired token only at its next sweep, so a
   * client that sleeps for exactly one TTL between requests keeps its token.
   */
  #expiryOf(nowMs: number): number {
    return nowMs + this.#options.ttlMs + sweepIntervalMs;
  }

  #sweep(nowMs: number): void {
    if (nowMs < this.#sweptMs + sweepIntervalMs) return;
    this.#sweptMs = nowMs;
    for (const [text, token] of this.#tokens) {
      if (token.expiresMs < nowMs) this.#tokens.delete(text);
    }
  }
}

/** Makes the random part of a token, with uniformly distributed letters. */
export function tokenPrefix(fill: (target: Uint8Array) => void): string {
  const bytes = new Uint8Array(2 * prefixLength);
  const fair = 256 - (256 % letters.length);
  let prefix = "";
  while (prefix.length < prefixLength) {
    fill(bytes);
    for (const byte of bytes) {
      if (byte < fair && prefix.length < prefixLength) prefix += letters[byte % letters.length]!;
    }
  }
  return prefix;
}

/** Returns the log index in a simple token, or undefined if it has none. */
export function tokenIndex(token: string): number | undefined {
  const digits = /^[^.]*\.(\d{1,20})$/.exec(token)?.[1];
  return digits === undefined ? undefined : Number(digits);
}
