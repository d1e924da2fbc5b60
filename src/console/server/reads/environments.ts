// What differs between two prefixes.
import * as v from "valibot";
import { concatBytes } from "../../../base/index.ts";
import type { Pair } from "../../../client/index.ts";
import { differsOnPurpose } from "../../../configuration/applications/index.ts";
import {
  compareEnvironments,
  type Environments,
  type KeyComparison,
} from "../../../configuration/environments/index.ts";
import { rangeOf } from "../../../configuration/history/index.ts";
import { commonTarget, missingGrants } from "../../../configuration/requests/index.ts";
import { escapeBytes, unescaped } from "../../../values/index.ts";
import { arg, checked, type Parsed } from "../arguments.ts";
import { knownApplications } from "../applications/known.ts";
import { type Context, currentRevision } from "../context.ts";
import { permissionsOf } from "../permissions.ts";
import { type Edit, editOf } from "./edit.ts";
import { explainDenied } from "../../../connection/index.ts";
import type { Sides } from "./reveal.ts";
import { type StoredVersion, storedVersionOf } from "./stored-version.ts";
import { withTimes } from "./times.ts";

const listedKeysMax = 128;

export interface ComparedKey extends Edit {
  /** Changes whenever the key is written on either side. */
  readonly versions: string;
  readonly sides: Sides;
  /** Both sides have the key, and the target's was written last. Promoting it may take back a fix. */
  readonly isTargetNewer: boolean;
  /** An application lists it in `differ`. */
  readonly differsOnPurpose: boolean;
}

export const prefixesShape = v.object({
  source: arg.text,
  target: arg.text,
  /** The revision of an earlier response. */
  at: arg.optionalNumber,
});
export type Prefixes = Parsed<typeof prefixesShape>;

/** The user must be able to read both prefixes completely, because a hidden key would look deleted. */
export async function readPrefixes(context: Context, asked: Prefixes) {
  const prefixes: Environments = {
    source: unescaped(asked.source),
    target: unescaped(asked.target),
  };
  const revision =
    asked.at ??
    (await currentRevision(context, rangeOf({ prefix: prefixes.source })).catch(
      explainDenied(`read all of ${escapeBytes(prefixes.source)}`),
    ));
  return { prefixes, options: { revision, signal: context.signal } };
}

const isTargetNewer = ({ source, target }: KeyComparison): boolean =>
  source !== undefined && target !== undefined && target.modRevision > source.modRevision;

const environmentsShape = v.object({ ...prefixesShape.entries, start: arg.number });

/** Each item is what a promotion would do to the target, under the key's name without a prefix. */
export const environments = checked(environmentsShape, async (context, asked) => {
  const { prefixes, options } = await readPrefixes(context, asked);
  const known = await knownApplications(context);
  const counts = { same: 0, different: 0, leased: 0 };
  const sideOf = (pair: Pair | undefined) =>
    pair && { key: escapeBytes(pair.keyBytes), revision: options.revision };
  const items: ComparedKey[] = [];
  const listed: StoredVersion[] = [];
  for await (const compared of compareEnvironments(context.etcd, prefixes, options)) {
    const { name, source, target, result } = compared;
    const position = counts[result]++;
    if (result !== "different" || position < asked.start || items.length === listedKeysMax)
      continue;
    const keys = {
      source: concatBytes([prefixes.source, name]),
      target: concatBytes([prefixes.target, name]),
    };
    listed.push(...[source, target].filter((pair) => pair !== undefined).map(storedVersionOf));
    items.push({
      ...editOf((target ?? source)!.keyBytes, [target?.bytes, source?.bytes], {
        size: "full",
        sources: source && [source.keyBytes],
        isWriteOnly: known.isWriteOnly,
      }),
      key: escapeBytes(name),
      sides: { before: sideOf(target), after: sideOf(source) },
      versions: `${source?.modRevision ?? 0} ${target?.modRevision ?? 0}`,
      isTargetNewer: isTargetNewer(compared),
      differsOnPurpose: [keys.source, keys.target].some((key) =>
        differsOnPurpose(known.applications, key),
      ),
    });
  }
  const requestTarget = commonTarget([{ key: prefixes.target }]);
  return {
    source: asked.source,
    target: asked.target,
    at: options.revision,
    counts,
    items,
    /** The last change of each side of the items. */
    lastChanges: await withTimes(context, listed),
    grantsToRequest: missingGrants("request", requestTarget, await permissionsOf(context)),
  };
});
