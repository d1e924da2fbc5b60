// Reads a range in pages, all at the revision of the first page.
import { equalBytes } from "../base/index.ts";
import type { RangeRequest } from "../core/proto/codecs/index.ts";
import type { Scope, Target } from "./keys.ts";
import { type RangeOptions, rangeRequest, rangeRules } from "./operations.ts";
import { type CallOptions, callOptionsOf, callRules, checkOptions } from "./options.ts";
import { Pair } from "./pair.ts";
import type { Session } from "./session.ts";
import { methods } from "./wire/index.ts";

/** The number of keys in the first page. Later pages are sized from the pairs already received. */
const pageKeysFirst = 500;
const pageKeysMax = 10_000;
const pageBytesGoal = 1 << 20;

const listRules = { ...rangeRules, ...callRules };

/** One page of a listing. */
export interface Page {
  readonly pairs: readonly Pair[];
  /** The revision at which all pages are read. */
  readonly revision: number;
  /** The number of keys in the whole range. */
  readonly count: number;
}

/**
 * The pairs of a range, to iterate with `for await`. The loop throws an `EtcdError` if a page
 * cannot be read.
 */
export class Listing implements AsyncIterable<Pair> {
  readonly #session: Session;
  readonly #scope: Scope;
  readonly #request: RangeRequest;
  readonly #options: CallOptions;

  constructor(session: Session, scope: Scope, target: Target, options: RangeOptions & CallOptions) {
    checkOptions("list", options, listRules, target);
    this.#session = session;
    this.#scope = scope;
    this.#request = rangeRequest(scope, target, options);
    this.#options = callOptionsOf(options);
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<Pair, void, undefined> {
    for await (const { pairs } of this.pages()) yield* pairs;
  }

  /** Reads all pairs into an array. */
  async all(): Promise<Pair[]> {
    const all: Pair[] = [];
    for await (const { pairs } of this.pages()) for (const pair of pairs) all.push(pair);
    return all;
  }

  /** Reads only the first page. */
  async first(): Promise<Page> {
    for await (const page of this.pages()) return page;
    return { pairs: [], revision: 0, count: 0 };
  }

  /** Yields at least one page, which may be empty. The timeout applies to each page. */
  async *pages(): AsyncGenerator<Page, void, undefined> {
    const asked = this.#request;
    // A sorted listing cannot be paged, because its last key does not show where the next page
    // begins.
    const isPaged = asked.sortOrder === 0 && asked.rangeEnd.length > 0;
    let { key, revision } = asked;
    let left = asked.limit === 0 ? Infinity : asked.limit;
    let size = pageKeysFirst;
    let total: number | undefined;
    for (;;) {
      const limit = isPaged ? Math.min(size, left) : asked.limit;
      const request = { ...asked, key, revision, limit };
      const response = await this.#session.send(methods.range, request, this.#options);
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

/** Returns the key at which the next page begins. */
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
