// The operations of a transaction. Each builds its request and decodes its answer.
import { Code } from "../core/errors/index.ts";
import {
  makeDeleteRangeRequest,
  makePutRequest,
  makeRangeRequest,
  type RequestOp,
  type ResponseOp,
  type ResponseOpResponse,
  SortOrder,
  SortTarget,
} from "../core/proto/codecs/index.ts";
import { type Bytes, type Scope, type Target, toBytes } from "./keys.ts";
import { Pair, pairOf } from "./pair.ts";
import { CallError } from "./wire/index.ts";

/** Made by `op`; `Result` is what the transaction gives for it. */
export interface Operation<Result> {
  readonly request: (scope: Scope) => RequestOp;
  readonly result: (response: ResponseOp, scope: Scope) => Result;
}

export type OperationResults<Operations extends readonly Operation<unknown>[]> = {
  -readonly [Index in keyof Operations]: Operations[Index] extends Operation<infer Result>
    ? Result
    : never;
};

/** Anything that has a lease's id: a Lease, or the id itself. */
export type LeaseLike = bigint | { readonly id: bigint };

export interface WriteOptions {
  /** The key is deleted when this lease ends. */
  readonly lease?: LeaseLike | undefined;
  /** The lease that the key has stays; it must exist. */
  readonly keepLease?: boolean | undefined;
  /** Also return the previous value. */
  readonly previous?: boolean | undefined;
}

export interface RangeOptions {
  readonly limit?: number | undefined;
  /** The revision to read at. Default: the current one. */
  readonly revision?: number | undefined;
  readonly keysOnly?: boolean | undefined;
  /** Any member may answer from what it has: faster, and maybe a little old. */
  readonly serializable?: boolean | undefined;
  readonly sort?: Sort | undefined;
  /** Only keys last written, or made, within these revisions. */
  readonly modifiedFrom?: number | undefined;
  readonly modifiedTo?: number | undefined;
  readonly createdFrom?: number | undefined;
  readonly createdTo?: number | undefined;
}

export interface Sort {
  readonly by: "key" | "value" | "version" | "createRevision" | "modRevision";
  readonly order?: "ascending" | "descending" | undefined;
}

const sortTargets: Readonly<Record<Sort["by"], number>> = {
  key: SortTarget.KEY,
  value: SortTarget.VALUE,
  version: SortTarget.VERSION,
  createRevision: SortTarget.CREATE,
  modRevision: SortTarget.MOD,
};

const leaseIdOf = (lease: LeaseLike | undefined): bigint =>
  lease === undefined ? 0n : typeof lease === "bigint" ? lease : lease.id;

export const putRequest = (scope: Scope, key: Bytes, value: Bytes, options: WriteOptions = {}) =>
  makePutRequest({
    key: scope.key(key),
    value: toBytes(value),
    lease: leaseIdOf(options.lease),
    ignoreLease: options.keepLease ?? false,
    prevKv: options.previous ?? false,
  });

export function rangeRequest(scope: Scope, target: Target, options: RangeOptions = {}) {
  const { key, rangeEnd } = scope.range(target);
  const { sort } = options;
  const order = sort?.order === "descending" ? SortOrder.DESCEND : SortOrder.ASCEND;
  return makeRangeRequest({
    key,
    rangeEnd,
    limit: options.limit ?? 0,
    revision: options.revision ?? 0,
    keysOnly: options.keysOnly ?? false,
    serializable: options.serializable ?? false,
    minModRevision: options.modifiedFrom ?? 0,
    maxModRevision: options.modifiedTo ?? 0,
    minCreateRevision: options.createdFrom ?? 0,
    maxCreateRevision: options.createdTo ?? 0,
    sortTarget: sort === undefined ? SortTarget.KEY : sortTargets[sort.by],
    sortOrder: sort === undefined ? SortOrder.NONE : order,
  });
}

type Answers = {
  readonly [One in ResponseOpResponse as One["case"]]: One["value"];
};

/** The answer that belongs to this kind of request; anything else is a server gone wrong. */
function answered<Case extends keyof Answers>(
  { response }: ResponseOp,
  expected: Case,
): Answers[Case] {
  if (response?.case !== expected) {
    throw new CallError(Code.Internal, `the answer to a transaction has no ${expected}`);
  }
  return response.value as Answers[Case];
}

/** Builders for a transaction's operations. */
export const op = {
  /** Gives what was there before, where `previous` asks for it. */
  put: (key: Bytes, value: Bytes, options?: WriteOptions): Operation<Pair | undefined> => ({
    request: (scope) => ({
      request: { case: "requestPut", value: putRequest(scope, key, value, options) },
    }),
    result: (response, scope) => pairOf(answered(response, "responsePut").prevKv, scope),
  }),
  get: (key: Bytes): Operation<Pair | undefined> => ({
    request: (scope) => ({ request: { case: "requestRange", value: rangeRequest(scope, key) } }),
    result: (response, scope) => pairOf(answered(response, "responseRange").kvs[0], scope),
  }),
  list: (target: Target, options?: RangeOptions): Operation<Pair[]> => ({
    request: (scope) => ({
      request: { case: "requestRange", value: rangeRequest(scope, target, options) },
    }),
    result: (response, scope) =>
      answered(response, "responseRange").kvs.map((encoded) => new Pair(encoded, scope)),
  }),
  count: (target: Target): Operation<number> => ({
    request: (scope) => ({
      request: {
        case: "requestRange",
        value: { ...rangeRequest(scope, target), countOnly: true },
      },
    }),
    result: (response) => answered(response, "responseRange").count,
  }),
  /** Gives how many keys there were. */
  delete: (target: Target): Operation<number> => ({
    request: (scope) => ({
      request: {
        case: "requestDeleteRange",
        value: makeDeleteRangeRequest(scope.range(target)),
      },
    }),
    result: (response) => answered(response, "responseDeleteRange").deleted,
  }),
} as const;
