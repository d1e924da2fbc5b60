// Reads prefixes at one revision, and each only once.
import type { Etcd } from "../../client/index.ts";
import { layerBytesMax, layerKeysMax, type StoredKey } from "../../settings/index.ts";
import { mayHideKeys } from "../permissions/index.ts";
import { asDenied, type ReadAtOptions } from "./read-options.ts";
import type { RelatedNames } from "./related-names.ts";

const readKeysMax = 200_000;
const readBytesMax = 128 * 1024 * 1024;

export interface PrefixKey extends StoredKey {
  /** 0 for a value that is not written yet. */
  readonly modRevision: number;
  readonly lease: bigint;
}

export type WhyUnread = "denied" | "too-large";

/** The keys of one prefix, or the reason why they are unknown. */
export type PrefixContent = readonly PrefixKey[] | WhyUnread;

export class PrefixReader {
  readonly #etcd: Etcd;
  readonly #options: ReadAtOptions;
  readonly #contents = new Map<string, PrefixContent>();
  #load = (prefix: string): Promise<PrefixContent> => this.#list(prefix).catch(asDenied);
  #keysLeft: number;
  #bytesLeft: number;

  constructor(etcd: Etcd, options: ReadAtOptions) {
    this.#etcd = etcd;
    this.#options = options;
    this.#keysLeft = options.limit?.keys ?? readKeysMax;
    this.#bytesLeft = options.limit?.bytes ?? readBytesMax;
  }

  /** The prefixes are read one after another, so that the limits apply to the same ones every time. */
  async read(prefixes: readonly string[]): Promise<PrefixContent[]> {
    const contents: PrefixContent[] = [];
    for (const prefix of prefixes) {
      const content = this.#contents.get(prefix) ?? (await this.#load(prefix));
      this.#contents.set(prefix, content);
      contents.push(content);
    }
    return contents;
  }

  /** The revision at which it reads. */
  get at(): number {
    return this.#options.at;
  }

  /** Returns a reader that has only the related keys of each prefix. */
  narrowed(names: RelatedNames): PrefixReader {
    const reader = new PrefixReader(this.#etcd, this.#options);
    reader.#load = async (prefix) => names.select((await this.read([prefix]))[0]!);
    return reader;
  }

  async #list(prefix: string): Promise<PrefixContent> {
    const { at, permissions, signal } = this.#options;
    // A part of a prefix is of no use, because another spelling in the rest may override any setting.
    if (mayHideKeys({ prefix }, permissions)) return "denied";
    const prefixBytes = Buffer.byteLength(prefix);
    const keys: PrefixKey[] = [];
    let size = 0;
    const pages = this.#etcd.list({ prefix }, { revision: at, signal }).pages();
    for await (const { pairs, count } of pages) {
      if (count > Math.min(layerKeysMax, this.#keysLeft)) return "too-large";
      for (const { keyBytes: key, bytes: value, modRevision, lease } of pairs) {
        size += key.length + value.length;
        keys.push({ key, name: key.subarray(prefixBytes), value, modRevision, lease });
      }
      if (size > Math.min(layerBytesMax, this.#bytesLeft)) return "too-large";
    }
    this.#keysLeft -= keys.length;
    this.#bytesLeft -= size;
    return keys;
  }
}
