import type { Etcd, Target, WatchEvent } from "../../client/index.ts";
import { OperationError } from "../connection/index.ts";
import { escapeBytes } from "../values/index.ts";
import { otherKeysOf } from "./other-keys.ts";
import { isLeftOutByRule } from "./split-keys.ts";
import { isSameState, noOtherKeys, PlanBuilder, stateOf, wantedAs } from "./plan-builder.ts";
import type { Plan, PlanOptions } from "./plan.ts";
import { currentRevision, rangeOf, withPairs } from "./ranges.ts";
import { beforeTermination } from "./stored-history.ts";

interface UndoOptions extends PlanOptions {
  /** Undo only these keys of the revision. The plan names the others. Default: all keys. */
  readonly target?: Target | undefined;
}

/**
 * Plans to make the keys that one revision changed what they were just before it. A deleted
 * Kubernetes object comes back as with `planUndelete`.
 *
 * @throws OperationError if the revision does not exist yet, or the state before it is compacted.
 * @throws EtcdError if the revision itself is compacted.
 */
export async function planUndo(
  etcd: Etcd,
  revision: number,
  options: UndoOptions = {},
): Promise<Plan> {
  const { target = { prefix: "" }, signal } = options;
  const at = options.at ?? (await currentRevision(etcd, target));
  if (revision > at)
    throw new OperationError(`there is no revision ${revision} yet; the newest is ${at}`);
  const touched: { key: Uint8Array; event: WatchEvent }[] = [];
  for await (const event of etcd.history(target, { revision, signal })) {
    if (event.modRevision > revision) break;
    touched.push({ key: event.keyBytes, event });
  }
  const builder = new PlanBuilder(etcd, target, options);
  for await (const [{ key, event }, current] of withPairs(etcd, touched, {
    revision: at,
    signal,
  })) {
    const written = event.type === "put" ? event : undefined;
    if (event.previous === undefined && written?.version !== 1)
      throw new OperationError(
        `what ${escapeBytes(key)} held before revision ${revision} is compacted`,
      );
    const isChangedSince = !isSameState(stateOf(written), stateOf(current));
    const isDeletion = written === undefined;
    const before = isDeletion
      ? await beforeTermination(etcd, event.previous!, signal)
      : event.previous;
    if (isDeletion && before === undefined) builder.leaveOut(key, "terminating");
    else await builder.add(wantedAs(key, before), current, isChangedSince);
  }
  const splitKeys = builder.leftOut.filter(isLeftOutByRule);
  if (options.target === undefined) return builder.finish(at, noOtherKeys, splitKeys);
  const search = { range: rangeOf(target), changes: builder.changes, signal };
  const otherKeys = await otherKeysOf(etcd, { ...search, first: revision, last: revision });
  return builder.finish(at, otherKeys, splitKeys);
}
