// Makes chosen keys of the target equal to those of the source.
import { concatBytes, latin1FromBytes } from "../../base/index.ts";
import type { Etcd } from "../../client/index.ts";
import { OperationError } from "../../connection/index.ts";
import { type Change, commit, currentOf, whyTooLarge, writeOf } from "../history/index.ts";
import { escapeBytes } from "../../values/index.ts";
import { compareEnvironments, type Environments, type KeyComparison } from "./compare.ts";

/** The write that gives the target the source's value, or deletes a key that the source lacks. */
export const changeOf = (prefix: Uint8Array, { name, source, target }: KeyComparison): Change => ({
  key: concatBytes([prefix, name]),
  current: currentOf(target),
  wanted: source && { value: source.bytes, lease: 0n },
});

/**
 * Plans from the state at `revision`. Keys that are the same on both sides need no change.
 *
 * @throws OperationError if a name is in neither prefix, or its key has a lease.
 */
export async function planPromotion(
  etcd: Etcd,
  environments: Environments,
  names: readonly Uint8Array[],
  options: Parameters<typeof compareEnvironments>[2],
): Promise<Change[]> {
  const missing = new Map(names.map((name) => [latin1FromBytes(name), name]));
  const changes: Change[] = [];
  for await (const compared of compareEnvironments(etcd, environments, options)) {
    if (!missing.delete(latin1FromBytes(compared.name))) continue;
    if (compared.result === "leased")
      throw new OperationError(
        `${escapeBytes(compared.name)} cannot be promoted, ` +
          "because it has a lease and therefore belongs to a running process",
      );
    if (compared.result === "different") changes.push(changeOf(environments.target, compared));
    if (missing.size === 0) break;
  }
  const [unknown] = missing.values();
  if (unknown === undefined) return changes;
  const [source, target] = [environments.source, environments.target].map((prefix) =>
    escapeBytes(concatBytes([prefix, unknown])),
  );
  throw new OperationError(
    `neither ${source} nor ${target} exists as a key. Name each key individually, without the prefix of its environment`,
  );
}

/**
 * Writes all changes or none, and returns the revision.
 *
 * @throws OperationError if they are too large, or somebody wrote one of the keys after the plan read it.
 */
export async function applyPromotion(etcd: Etcd, changes: readonly Change[]): Promise<number> {
  const tooLarge = whyTooLarge(changes);
  if (tooLarge !== undefined) throw new OperationError(`nothing was promoted: ${tooLarge}`);
  return commit(etcd, { writes: changes.map(writeOf) });
}
