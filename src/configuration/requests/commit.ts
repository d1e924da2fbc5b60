// Sends the transaction of a request or a decision.
import { type Etcd, op, when } from "../../client/index.ts";
import { explainDenied, OperationError } from "../../connection/index.ts";
import { isTooLarge, isTooManyOperations, keyList } from "../history/index.ts";
import type { Transaction } from "./decide.ts";

/**
 * Writes everything or nothing, and returns the revision.
 *
 * @throws OperationError if a key has changed, or the server's limits or the user's roles forbid it.
 */
export async function commit(
  etcd: Etcd,
  { writes, guards = [], padding }: Transaction,
): Promise<number> {
  const guarded = [...writes, ...guards];
  const conditions = guarded.map(({ key, replaces }) => when.modRevision(key, "=", replaces));
  if (padding !== undefined) conditions.push(when.modRevision(padding, "=", 0));
  const response = await etcd
    .txn()
    .if(...conditions)
    .then(...writes.map(({ key, value }) => (value ? op.put(key, value) : op.delete(key))))
    .else(...guarded.map(({ key }) => op.list(key, { keysOnly: true })))
    .commit()
    .catch((cause: unknown) => {
      if (!isTooManyOperations(cause) && !isTooLarge(cause)) throw cause;
      throw new OperationError(
        `nothing was written, because the change and its record exceed the server's limits (${(cause as Error).message})`,
        { cause },
      );
    })
    .catch(explainDenied(`read and write all of these keys: ${keyList(writes.toReversed())}`));
  if (response.succeeded) return response.revision;
  const changed = guarded.filter(
    ({ replaces }, at) => (response.results[at]?.[0]?.modRevision ?? 0) !== replaces,
  );
  throw new OperationError(
    `nothing was written, because somebody changed ${keyList(changed)} in the meantime`,
  );
}
