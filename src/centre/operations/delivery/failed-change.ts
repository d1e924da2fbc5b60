// The change that an environment's machines hold back.
import { isCompacted, isPermissionDenied } from "../../../client/index.ts";
import { definitionKeyOf } from "../../../settings/index.ts";
import type { Verdict } from "../../delivery/index.ts";
import { mayHideKeys } from "../../permissions/index.ts";
import { currentRevision, eventsBetween, rangeOf, unionOf } from "../../ranges/index.ts";
import { escapeText } from "../../values/index.ts";
import type { Centre } from "../centre.ts";
import { readEnvironment } from "../environment.ts";
import type { EnvironmentStatus } from "./status.ts";

export interface FailedChange {
  readonly revision: number;
  readonly keys: readonly Uint8Array[];
}

/**
 * Returns 0 unless every machine that holds the settings back knows its revision, and reads only these prefixes.
 * One of them must have failed itself, because the others may have got past a change that they do not use.
 */
function lastGoodRevisionOf({ rows }: Verdict, layers: readonly string[]): number {
  const holders = rows.filter(({ state }) => ["went-back", "held", "interrupted"].includes(state));
  const shown = new Set(layers.map(escapeText));
  const hasOwnPrefix = holders.some(({ prefixes }) => prefixes.some((each) => !shown.has(each)));
  if (!holders.some(({ state }) => state === "went-back") || hasOwnPrefix) return 0;
  return Math.min(...holders.map(({ revision }) => revision));
}

/**
 * Returns the only change since the machines' last good settings. Returns undefined if there are several, because
 * any of them may be the cause, or if the user's roles or a compaction could hide one.
 */
export async function readFailedChange(
  centre: Centre,
  status: EnvironmentStatus,
): Promise<FailedChange | undefined> {
  const { permissions } = await centre.identify();
  const { layers } = await readEnvironment(centre, status);
  const definitionKey = definitionKeyOf(status.app);
  const targets = [definitionKey, ...layers.map((prefix) => ({ prefix }))];
  const lastGood = lastGoodRevisionOf(status.verdict, layers);
  if (lastGood === 0 || targets.some((target) => mayHideKeys(target, permissions)))
    return undefined;
  const ranges = unionOf(targets.map(rangeOf));
  let revision: number | undefined;
  const keys: Uint8Array[] = [];
  try {
    const newest = await currentRevision(centre.etcd, definitionKey);
    for await (const event of eventsBetween(centre, ranges, lastGood + 1, newest)) {
      revision ??= event.modRevision;
      if (event.modRevision !== revision) return undefined;
      keys.push(event.keyBytes);
    }
  } catch (error) {
    // The roles behind a token are not known in advance.
    if (!isCompacted(error) && !isPermissionDenied(error)) throw error;
    return undefined;
  }
  return revision === undefined ? undefined : { revision, keys };
}
