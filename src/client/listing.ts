// Ranges read page by page, all at the revision of the first.
import { equalBytes } from "../base/index.ts";
import type { RangeRequest } from "../core/proto/codecs/index.ts";
import type { Scope, Target } from "./keys.ts";
import { type RangeOptions, rangeRequest } from "./operations.ts";
import { Pair } from "./pair.ts";
import type { CallOptions, Session } from "./session.ts";
import { methods } from "./wire/index.ts";

/** The first page; later ones follow the size of what came. */
const pageKeysFirst = 500;
const pageKeysMax = 10_000;
const pageBytesGoal = 1 << 20;

export interface Page {
  readonly pairs: readonly Pair[];
  /** What the whole listing is true of. */
  readonly revision: number;
  /** Keys in the whole range. */
  readonly count: number;
}

export class Listing implements AsyncIterable<Pair> {
  readonly #session: Session;
  readonly #scope: Scope;
  readonly #request: RangeRequest;
  readonly #limits: CallOptions;

  constructor(session: Session, scope: Scope, target: Target, options: RangeOptions & CallOptions) {
    this.#session = session;
    this.#scope = scope;
    this.#request = rangeRequest(scope, target, options);
    this.#limits = { signal: options.signal, timeoutMs: options.timeoutMs };
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<Pair, void, undefined> {
    for await (const { pairs } of this.pages()) yield* pairs;
  }

  /** Everything at once. */
  async all(): Promise<Pair[]> {
    const all: Pair[] = [];
    for await (const { pairs } of this.pages()) for (const pair of pairs) all.push(pair);
    return all;
  }

  /** The first page, which may be all there is. */
  async first(): Promise<Page> {
    for await (const page of this.pages()) return page;
    return { pairs: [], revision: 0, count: 0 };
  }

  /** At least one, though it may be empty. Each has the time limit of one call. */
  async *pages(): AsyncGenerator<Page, void, undefined> {
    const asked = this.#request;
    // Sorted by anything but the key a page says nothing of where the next one begins.
    const isPaged = asked.sortOrder === 0 && asked.rangeEnd.length > 0;
    let { key, revision } = asked;
    let left = asked.limit === 0 ? Infinity : asked.limit;
    let size = pageKeysFirst;
    let total: number | undefined;
    for (;;) {
      const limit = isPaged ? Math.min(size, left) : asked.limit;
      const request = { ...asked, key, revision, limit };
      const response = await this.#session.call(methods.range, request, this.#limits);
      revision = revision === 0 ? (response.header?.revision ?? 0) : revision;
      total ??= response.count;
      const pairs = response.kvs.map((encoded) => new Pair(encoded, this.#scope));
      yield { pairs, revision, count: total };
      left -= pairs.length;
      if (!isPaged || !response.more || left <= 0) return;
      key = after(response.kvs, key, this.#scope);
      size = nextSize(response.kvs);
    }
  }
}

/** The least key behind the last one that came. */
function after(kvs: readonly Uint8Array[], asked: Uint8Array, scope: Scope): Uint8Array {
  const last = kvs.at(-1);
  if (last === undefined) return asked;
  const key = Buffer.concat([scope.prefix, new Pair(last, scope).keyBytes, Uint8Array.of(0)]);
  return equalBytes(key, asked) ? asked : key;
}

/** Estimates how many keys fill a page of the target size. */
function nextSize(kvs: readonly Uint8Array[]): number {
  const bytes = kvs.reduce((sum, { length }) => sum + length, 0);
  const each = Math.max(1, bytes / Math.max(1, kvs.length));
  return Math.max(1, Math.min(pageKeysMax, Math.floor(pageBytesGoal / each)));
}
