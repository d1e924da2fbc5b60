// What must hold for a transaction to go one way and not the other.
import { Code } from "../core/errors/index.ts";
import {
  type Compare,
  CompareResult,
  CompareTarget,
  type CompareTargetUnion,
} from "../core/proto/codecs/index.ts";
import { type Bytes, type Scope, type Target, toBytes } from "./keys.ts";
import type { Pair } from "./pair.ts";
import { CallError } from "./wire/index.ts";

export type Operator = "=" | "!=" | "<" | ">";

/** Made by `when`. A range holds when it does for each of its keys. */
export interface Condition {
  readonly target: Target;
  readonly operator: Operator;
  readonly compares: CompareTargetUnion;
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

export function encodeCondition({ target, operator, compares }: Condition, scope: Scope): Compare {
  const result = results[operator];
  if (result === undefined) {
    throw new CallError(Code.InvalidArgument, `unknown operator ${JSON.stringify(operator)}`);
  }
  return { ...scope.range(target), result, target: targets[compares.case], targetUnion: compares };
}

const numeric =
  (of: "version" | "createRevision" | "modRevision") =>
  (target: Target, operator: Operator, value: number): Condition => ({
    target,
    operator,
    compares: { case: of, value },
  });

const createRevision = numeric("createRevision");
const modRevision = numeric("modRevision");

/** Conditions for `txn().if(…)`. */
export const when = {
  absent: (target: Target): Condition => createRevision(target, "=", 0),
  present: (target: Target): Condition => createRevision(target, ">", 0),
  /** True if the key was neither written nor deleted since it was read. */
  unchanged: (pair: Pair): Condition => modRevision(pair.keyBytes, "=", pair.modRevision),
  value: (target: Target, operator: Operator, value: Bytes): Condition => ({
    target,
    operator,
    compares: { case: "value", value: toBytes(value) },
  }),
  version: numeric("version"),
  createRevision,
  modRevision,
  lease: (target: Target, operator: Operator, lease: bigint): Condition => ({
    target,
    operator,
    compares: { case: "lease", value: lease },
  }),
} as const;
