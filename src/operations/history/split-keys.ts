// Finds the left-out keys without which a revert would take back only a part of a transaction.
import { latin1FromBytes } from "../../base/index.ts";
import { type Etcd, isCompacted, type Target } from "../../client/index.ts";
import type { LeftOut, Plan } from "./plan.ts";
import { storedEvents } from "./stored-history.ts";

/** True unless the user has excluded the key, or it is as the plan wants it already. */
export const isLeftOutByRule = ({ reason }: LeftOut): boolean =>
  reason !== "excluded" && reason !== "exists";

/**
 * Returns the keys that a rule left out, and that the transactions after revision `to` connect with a
 * key that changes. The connection may be indirect: a job moves from a to b, and then from b to c.
 * Compacted transactions may have connected any keys, except those that were created later.
 */
export async function splitKeysOf(
  etcd: Etcd,
  target: Target,
  { changes, leftOut }: Pick<Plan, "changes" | "leftOut">,
  { to, at, signal }: { readonly to: number; readonly at: number; signal: AbortSignal | undefined },
): Promise<LeftOut[]> {
  const candidates = leftOut.filter(isLeftOutByRule);
  if (candidates.length === 0 || changes.length === 0) return [];
  const reasons = new Map(leftOut.map(({ key, reason }) => [latin1FromBytes(key), reason]));
  const neighbours = new Map<string, Set<string>>();
  const createdLater = new Set<string>();
  let isCompacted = false;
  const onCompacted = (): void => void (isCompacted = true);
  let previous = { name: "", modRevision: 0 };
  const options = { since: to + 1, previous: false, signal, onCompacted };
  for await (const event of storedEvents(etcd, target, options)) {
    const [name, { modRevision }] = [latin1FromBytes(event.keyBytes), event];
    if (modRevision > at) break;
    if (reasons.get(name) === "excluded") continue;
    if (!neighbours.has(name)) {
      neighbours.set(name, new Set());
      if (event.type === "put" && event.version === 1 && reasons.has(name)) createdLater.add(name);
    }
    if (modRevision === previous.modRevision) {
      neighbours.get(name)!.add(previous.name);
      neighbours.get(previous.name)!.add(name);
    }
    previous = { name, modRevision };
  }
  const connected = new Set(changes.map(({ key }) => latin1FromBytes(key)));
  if (isCompacted)
    for (const name of [...reasons.keys(), ...neighbours.keys()])
      if (!createdLater.has(name)) connected.add(name);
  // The loop also visits the names that it adds.
  for (const name of connected) for (const next of neighbours.get(name) ?? []) connected.add(next);
  return candidates.filter(({ key }) => connected.has(latin1FromBytes(key)));
}
