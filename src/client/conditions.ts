// The conditions that choose the branch of a transaction.
import { Code } from "../core/errors/index.ts";
import {
  type Compare,
  CompareResult,
  CompareTarget,
  type CompareTargetUnion,
} from "../core/proto/codecs/index.ts";
import { type Bytes, Scope, type Target, toBytes } from "./keys.ts";
import { checkArgument, is } from "./options.ts";
import { Pair } from "./pair.ts";
import { CallError } from "./wire/index.ts";

/** A comparison operator. The stored value is on its left, and the given value on its right. */
export type Operator = "=" | "!=" | "<" | ">";

/** A condition of a transaction, created with `when`. For a range, it must be true for every key. */
export interface Condition {
  readonly target: Target;
  readonly operator: Operator;
  readonly compares: CompareTargetUnion;
  /** The prefix of the target's namespace. Default: that of the transaction. */
  readonly prefix?: Uint8Array | undefined;
}

const results: Readonly<Record<Operator, number>> = {
  "=": CompareResult.EQUAL,
  "!=": CompareResult.NOT_EQUAL,
  "<": CompareResult.LESS,
  ">": CompareResult.GREATER,
};

const targets: Readonly<Record<CompareTargetUnion["case"], number>> = {
  version: CompareTarget.VERSION,
  createRevision: CompareTarget.CREATE,
  modRevision: CompareTarget.MOD,
  value: CompareTarget.VALUE,
  lease: CompareTarget.LEASE,
};

export function encodeCondition(condition: Condition, own: Scope): Compare {
  const { target, operator, compares, prefix } = condition;
  const scope = prefix === undefined ? own : new Scope(prefix);
  const result = results[operator];
  if (result === undefined) {
    throw new CallError(Code.InvalidArgument, `unknown operator ${JSON.stringify(operator)}`);
  }
  return { ...scope.range(target), result, target: targets[compares.case], targetUnion: compares };
}

const numeric =
  (of: "version" | "createRevision" | "modRevision") =>
  (target: Target, operator: Operator, value: number): Condition => {
    checkArgument(`the ${of}`, value, is.integer);
    return { target, operator, compares: { case: of, value } };
  };

const createRevision = numeric("createRevision");
const modRevision = numeric("modRevision");

/**
 * Builders for the conditions of a transaction. They throw a `TypeError` for a value of the wrong type.
 * @example await etcd.txn().if(when.value("owner", "=", "eve")).then(op.delete("owner")).commit();
 */
export const when = {
  /** True if the key does not exist, or the range is empty. */
  absent: (target: Target): Condition => createRevision(target, "=", 0),
  /** True if the key exists, or the range has a key. */
  present: (target: Target): Condition => createRevision(target, ">", 0),
  /**
   * True if the key has not been written or deleted since the pair was read. The pair may come from
   * any namespace.
   */
  unchanged: (pair: Pair): Condition => {
    checkArgument("the pair", pair, is.object);
    if (!("modRevision" in pair) && "pair" in pair)
      throw new TypeError(
        "when.unchanged takes a pair; for an entry of a keyspace, pass entry.pair",
      );
    return { ...modRevision(pair.keyBytes, "=", pair.modRevision), prefix: Pair.prefixOf(pair) };
  },
  /** Compares the value, byte by byte. False if the key does not exist. */
  value: (target: Target, operator: Operator, value: Bytes): Condition => ({
    target,
    operator,
    compares: { case: "value", value: toBytes(value) },
  }),
  /**
   * Compares the key's version, which counts its writes since it was created. It is 0 for a missing
   * key.
   */
  version: numeric("version"),
  /** Compares the revision that created the key. It is 0 for a missing key. */
  createRevision,
  /** Compares the revision that last wrote the key. It is 0 for a missing key. */
  modRevision,
  /** Compares the ID of the key's lease. It is 0n for a key without a lease. */
  lease: (target: Target, operator: Operator, lease: bigint): Condition => {
    checkArgument("the lease", lease, is.bigint);
    return { target, operator, compares: { case: "lease", value: lease } };
  },
} as const;
