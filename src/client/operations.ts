// The operations of a transaction. Each builds its request and decodes its response.
import { Code } from "../core/errors/index.ts";
import {
  makeDeleteRangeRequest,
  makePutRequest,
  makeRangeRequest,
  type PutRequest,
  type RequestOp,
  type ResponseOp,
  type ResponseOpResponse,
  SortOrder,
  SortTarget,
} from "../core/proto/codecs/index.ts";
import { type Bytes, type KeyRange, type Scope, type Target, toBytes } from "./keys.ts";
import { checkNoOptions, checkOptions, is, isObject, noGuards, oneOf, rule } from "./options.ts";
import { Pair, pairOf } from "./pair.ts";
import { CallError } from "./wire/index.ts";

/** An operation of a transaction, created with `op`. `Result` is the type of its entry in `results`. */
export interface Operation<Result> {
  readonly request: (scope: Scope) => RequestOp;
  readonly result: (response: ResponseOp, scope: Scope) => Result;
}

export type OperationResults<Operations extends readonly Operation<unknown>[]> = {
  -readonly [Index in keyof Operations]: Operations[Index] extends Operation<infer Result>
    ? Result
    : never;
};

/** A Lease, or the id of a lease. */
export type LeaseLike = bigint | { readonly id: bigint };

/** The options of a put, also inside a transaction. */
export interface WriteOptions {
  /** Attaches the key to this lease, so that it is deleted when the lease expires or is revoked. */
  readonly lease?: LeaseLike | undefined;
  /**
   * Keeps the key's current lease. The key must exist. Default: false, but `update` and `transact`
   * keep the lease of a key that they have read, unless another is given.
   */
  readonly keepLease?: boolean | undefined;
  /** Also returns the previous pair. */
  readonly previous?: boolean | undefined;
}

/** The options of `list`. */
export interface RangeOptions {
  /** Returns at most this many pairs. */
  readonly limit?: number | undefined;
  /** The revision to read at. Default: the current one. */
  readonly revision?: number | undefined;
  /** Returns the keys without their values. */
  readonly keysOnly?: boolean | undefined;
  /** Lets any member respond from its local state, which is faster but may be slightly stale. */
  readonly serializable?: boolean | undefined;
  /**
   * The order. Default: by key, ascending. A sorted listing is read in a single request, not in
   * pages.
   */
  readonly sort?: Sort | undefined;
  /** Only keys last written at this revision or later. */
  readonly modifiedFrom?: number | undefined;
  /** Only keys last written at this revision or earlier. */
  readonly modifiedTo?: number | undefined;
  /** Only keys created at this revision or later. */
  readonly createdFrom?: number | undefined;
  /** Only keys created at this revision or earlier. */
  readonly createdTo?: number | undefined;
}

/** The order of a listing. */
export interface Sort {
  readonly by: "key" | "value" | "version" | "createRevision" | "modRevision";
  /** Default: ascending. */
  readonly order?: "ascending" | "descending" | undefined;
}

const sortTargets: Readonly<Record<Sort["by"], number>> = {
  key: SortTarget.KEY,
  value: SortTarget.VALUE,
  version: SortTarget.VERSION,
  createRevision: SortTarget.CREATE,
  modRevision: SortTarget.MOD,
};

export const writeRules = {
  lease: rule("a Lease or its id as a bigint", (value) =>
    is.bigint.accepts(isObject(value) ? value["id"] : value),
  ),
  keepLease: is.boolean,
  previous: is.boolean,
  ...noGuards,
};

/** Checks the options of a put inside a transaction, which cannot grant a lease. */
export function checkWriteOptions(call: string, options: WriteOptions): void {
  const hasLease = (): boolean => options.lease !== undefined;
  const ttlSeconds = rule("omitted, because a transaction cannot grant a lease", hasLease);
  checkOptions(call, options, { ...writeRules, ttlSeconds });
}

const sortRules = {
  by: oneOf(...Object.keys(sortTargets)),
  order: oneOf("ascending", "descending"),
};

export const rangeRules = {
  limit: is.count,
  revision: is.integer,
  keysOnly: is.boolean,
  serializable: is.boolean,
  sort: rule("{ by, order }", (value) => isObject(value) && value["by"] !== undefined),
  modifiedFrom: is.integer,
  modifiedTo: is.integer,
  createdFrom: is.integer,
  createdTo: is.integer,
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
  if (sort !== undefined) checkOptions("sort", sort, sortRules);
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

/** Returns the response of the expected kind. Any other kind is a bug in the server. */
function answered<Case extends keyof Answers>(
  { response }: ResponseOp,
  expected: Case,
): Answers[Case] {
  if (response?.case !== expected) {
    throw new CallError(Code.Internal, `the transaction response has no ${expected}`);
  }
  return response.value as Answers[Case];
}

export const putOperation = (request: PutRequest): Operation<Pair | undefined> => ({
  request: () => ({ request: { case: "requestPut", value: request } }),
  result: (response, scope) => pairOf(answered(response, "responsePut").prevKv, scope),
});

export const deleteOperation = (range: KeyRange): Operation<number> => ({
  request: () => ({
    request: { case: "requestDeleteRange", value: makeDeleteRangeRequest(range) },
  }),
  result: (response) => answered(response, "responseDeleteRange").deleted,
});

const read = (request: ReturnType<typeof rangeRequest>): RequestOp => ({
  request: { case: "requestRange", value: request },
});

const noOptions = "use a condition, or op.list";

/**
 * Builders for the operations of a transaction. They throw a `TypeError` for a wrong or misspelt option.
 * @example await etcd.txn().then(op.put("a", "1"), op.delete({ prefix: "old/" })).commit();
 */
export const op = {
  /** Writes a key. The result is the previous pair if the option `previous` is set. */
  put: (key: Bytes, value: Bytes, options: WriteOptions = {}): Operation<Pair | undefined> => {
    checkWriteOptions("op.put", options);
    return {
      request: (scope) => putOperation(putRequest(scope, key, value, options)).request(scope),
      result: (response, scope) => pairOf(answered(response, "responsePut").prevKv, scope),
    };
  },
  /** Reads a key. The result is its pair, or undefined. */
  get(this: void, key: Bytes): Operation<Pair | undefined> {
    checkNoOptions("op.get", arguments[1], noOptions);
    return {
      request: (scope) => read(rangeRequest(scope, key)),
      result: (response, scope) => pairOf(answered(response, "responseRange").kvs[0], scope),
    };
  },
  /** Reads a range. The result is its pairs. */
  list: (target: Target, options: RangeOptions = {}): Operation<Pair[]> => {
    checkOptions("op.list", options, rangeRules, target);
    return {
      request: (scope) => read(rangeRequest(scope, target, options)),
      result: (response, scope) =>
        answered(response, "responseRange").kvs.map((encoded) => new Pair(encoded, scope)),
    };
  },
  /** Counts the keys of a range. */
  count(this: void, target: Target): Operation<number> {
    checkNoOptions("op.count", arguments[1], noOptions);
    return {
      request: (scope) => read({ ...rangeRequest(scope, target), countOnly: true }),
      result: (response) => answered(response, "responseRange").count,
    };
  },
  /** Deletes a key or a range. The result is the number of deleted keys. */
  delete(this: void, target: Target): Operation<number> {
    checkNoOptions("op.delete", arguments[1], noOptions);
    checkOptions("op.delete", {}, {}, target);
    return {
      request: (scope) => deleteOperation(scope.range(target)).request(scope),
      result: (response) => answered(response, "responseDeleteRange").deleted,
    };
  },
} as const;
