// A key with its value and revisions.
import { decodeKeyValue, type KeyValue } from "../core/proto/codecs/index.ts";
import type { Scope } from "./keys.ts";

/** Invalid UTF-8 throws. A byte order mark is kept. */
const decoder = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

export function textOf(bytes: Uint8Array, what: string): string {
  try {
    return decoder.decode(bytes);
  } catch (cause) {
    throw new TypeError(`${what} is not UTF-8 text: ask for its bytes`, { cause });
  }
}

/** Values are bytes; `text` decodes them when it is asked for, and throws where they are no text. */
export class Pair {
  readonly #stored: KeyValue;
  readonly #scope: Scope;

  constructor(encoded: Uint8Array, scope: Scope) {
    this.#stored = decodeKeyValue(encoded);
    this.#scope = scope;
  }

  /** The key as text. Throws if it is not UTF-8. */
  get key(): string {
    return textOf(this.keyBytes, "the key");
  }

  get keyBytes(): Uint8Array {
    return this.#scope.strip(this.#stored.key);
  }

  get text(): string {
    return textOf(this.#stored.value, "the value");
  }

  get bytes(): Uint8Array {
    return this.#stored.value;
  }

  /** Parses the value as JSON, without validating its shape. */
  json(): unknown {
    return JSON.parse(this.text);
  }

  /** The revision that wrote this value. */
  get modRevision(): number {
    return this.#stored.modRevision;
  }

  /** The revision that made the key. */
  get createRevision(): number {
    return this.#stored.createRevision;
  }

  /** How often the key was written since it was made. */
  get version(): number {
    return this.#stored.version;
  }

  /** The lease whose end deletes the key; 0n for none. */
  get lease(): bigint {
    return this.#stored.lease;
  }

  toJSON(): object {
    const { modRevision, createRevision, version } = this;
    const [key, value] = [lossyText(this.keyBytes), lossyText(this.bytes)];
    return { key, value, modRevision, createRevision, version, lease: this.lease.toString(16) };
  }

  [Symbol.for("nodejs.util.inspect.custom")](): object {
    return this.toJSON();
  }
}

/** For people's eyes only. */
const lossyText = (bytes: Uint8Array): string => new TextDecoder().decode(bytes);

export const pairOf = (encoded: Uint8Array | undefined, scope: Scope): Pair | undefined =>
  encoded === undefined ? undefined : new Pair(encoded, scope);
