// Pairs the keys of two prefixes by the rest of their names.
import { compareBytes, equalBytes } from "../../base/index.ts";
import type { Etcd, Pair } from "../../client/index.ts";
import { explainDenied, OperationError } from "../../connection/index.ts";
import { contains, rangeOf } from "../history/index.ts";
import { escapeBytes } from "../../values/index.ts";

export interface Environments {
  readonly source: Uint8Array;
  readonly target: Uint8Array;
}

export interface KeyComparison {
  /** The key without its prefix. */
  readonly name: Uint8Array;
  readonly source: Pair | undefined;
  readonly target: Pair | undefined;
  /** A key with a lease on either side belongs to a running process, and is not a setting. */
  readonly result: "same" | "different" | "leased";
}

/** @throws OperationError if a key could belong to both prefixes. */
function checkApart({ source, target }: Environments): void {
  const isWithin = (inner: Uint8Array, prefix: Uint8Array): boolean =>
    prefix.length === 0 || contains(rangeOf({ prefix }), inner);
  if (isWithin(source, target) || isWithin(target, source))
    throw new OperationError(
      "one prefix begins with the other, so their keys cannot be told apart",
    );
}

function comparisonOf(name: Uint8Array, source?: Pair, target?: Pair): KeyComparison {
  const isLeased = [source, target].some((pair) => pair !== undefined && pair.lease !== 0n);
  const isSame = source && target && equalBytes(source.bytes, target.bytes);
  return { name, source, target, result: isLeased ? "leased" : isSame ? "same" : "different" };
}

/** Yields every name in order, with both sides as they were at one revision. Neither is held in memory. */
export async function* compareEnvironments(
  etcd: Etcd,
  environments: Environments,
  options: { readonly revision: number; readonly signal?: AbortSignal | undefined },
): AsyncGenerator<KeyComparison> {
  checkApart(environments);
  async function* named(prefix: Uint8Array) {
    try {
      for await (const pair of etcd.list({ prefix }, options))
        yield { name: pair.keyBytes.subarray(prefix.length), pair };
    } catch (error) {
      explainDenied(`read all of ${escapeBytes(prefix)}`)(error);
    }
    return undefined;
  }
  const [sources, targets] = [named(environments.source), named(environments.target)];
  let source = (await sources.next()).value;
  let target = (await targets.next()).value;
  while (source !== undefined || target !== undefined) {
    const order = source && target ? compareBytes(source.name, target.name) : source ? -1 : 1;
    const [left, right] = [order <= 0 ? source : undefined, order >= 0 ? target : undefined];
    yield comparisonOf((left ?? right)!.name, left?.pair, right?.pair);
    if (left !== undefined) source = (await sources.next()).value;
    if (right !== undefined) target = (await targets.next()).value;
  }
}
