// The change that an environment's machines hold back.
import { isCompacted } from "../../../client/index.ts";
import { definitionKeyOf, type EnvironmentName } from "../../../settings/index.ts";
import { readableParts } from "../../permissions/index.ts";
import { historyOf, unionOf } from "../../ranges/index.ts";
import { lastWriteOf, readAttempts } from "../../rollout/index.ts";
import type { Centre } from "../centre.ts";
import { readEnvironment } from "../environment.ts";

export interface FailedChange {
  readonly revision: number;
  /** Empty if the user may not read them, or if the history is compacted. */
  readonly keys: readonly Uint8Array[];
}

/** A later change ends a hold, so it is the environment's last one. Returns undefined if no attempt has ended badly. */
export async function readFailedChange(
  centre: Centre,
  environment: EnvironmentName,
): Promise<FailedChange | undefined> {
  const { etcd, signal } = centre;
  const { permissions } = await centre.identify();
  const { layers, statusesPrefix } = await readEnvironment(centre, environment);
  const attempts = await readAttempts(etcd, statusesPrefix);
  const ended = attempts.filter(({ isLive, canary }) => !isLive && canary === undefined);
  const [attempt] = ended.toSorted((a, b) => b.revision - a.revision);
  if (attempt === undefined) return undefined;
  const targets = [definitionKeyOf(environment.app), ...layers.map((prefix) => ({ prefix }))];
  const ranges = unionOf(targets.flatMap((target) => readableParts(target, permissions)));
  let last = { revision: lastWriteOf(attempt), keys: [] as Uint8Array[] };
  try {
    // A deletion leaves no revision in the attempt.
    for await (const event of historyOf(etcd, ranges, { revision: last.revision, signal })) {
      if (event.modRevision > attempt.revision) break;
      if (event.modRevision > last.revision) last = { revision: event.modRevision, keys: [] };
      last.keys.push(event.keyBytes);
    }
  } catch (error) {
    if (!isCompacted(error)) throw error;
  }
  return last;
}
