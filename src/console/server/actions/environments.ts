// Promoting keys from one prefix to another.
import * as v from "valibot";
import { concatBytes } from "../../../base/index.ts";
import { applyPromotion, planPromotion } from "../../../configuration/environments/index.ts";
import {
  type Change,
  keyList,
  keysWrittenSince,
  whyTooLarge,
  withPairs,
} from "../../../configuration/history/index.ts";
import { unescaped } from "../../../values/index.ts";
import { arg, checked, type Parsed } from "../arguments.ts";
import type { Context } from "../context.ts";
import { permissionsOf } from "../permissions.ts";
import { prefixesShape, readPrefixes } from "../reads/environments.ts";
import { describeChanges, recipeOf, typeWarningsOf } from "./key-changes.ts";
import type { Plan } from "./plan.ts";

const promotionShape = v.object({
  ...prefixesShape.entries,
  /** The keys without their prefix. */
  names: arg.list(arg.text),
});
export type Promotion = Parsed<typeof promotionShape>;

/** Such a key may have been fixed in the target, and its promotion would take the fix back. */
async function newerTargetsOf(
  { etcd, signal }: Context,
  changes: readonly Change[],
  { sourceOf, revision }: { sourceOf: (key: Uint8Array) => Uint8Array; revision: number },
): Promise<string | undefined> {
  const sources = changes
    .filter(({ current, wanted }) => current !== undefined && wanted !== undefined)
    .map((change) => ({ key: sourceOf(change.key), change }));
  const newer: Change[] = [];
  const options = { revision, signal, keysOnly: true };
  for await (const [{ change }, source] of withPairs(etcd, sources, options))
    if (change.current!.modRevision > source!.modRevision) newer.push(change);
  if (newer.length === 0) return undefined;
  return `The target is newer than the source for ${keyList(newer)}. Check that this does not take back a change that should stay.`;
}

async function promoteKeys(context: Context, args: Promotion): Promise<Plan> {
  const { etcd } = context;
  const { prefixes, options } = await readPrefixes(context, args);
  const names = args.names.map(unescaped);
  const changes = await planPromotion(etcd, prefixes, names, options);
  const bothSides = [prefixes.target, prefixes.source].flatMap((prefix) =>
    names.map((name) => ({ key: concatBytes([prefix, name]) })),
  );
  const sourceOf = (key: Uint8Array): Uint8Array =>
    concatBytes([prefixes.source, key.subarray(prefixes.target.length)]);
  const permissions = await permissionsOf(context);
  const tooLarge = whyTooLarge(changes);
  return {
    at: options.revision,
    ...describeChanges(changes, permissions, sourceOf),
    recordable: { changes, permissions },
    changedKeys: () => keysWrittenSince(etcd, bothSides, options.revision),
    isRefused: tooLarge !== undefined,
    warnings: tooLarge === undefined ? [] : [`${tooLarge}.`],
    newerTargets: await newerTargetsOf(context, changes, { sourceOf, revision: options.revision }),
    typeWarnings: typeWarningsOf(changes),
    prompt: "All keys are changed in one transaction, so a single undo reverts them all.",
    recipe: tooLarge === undefined ? recipeOf(changes) : undefined,
    async *run() {
      if (changes.length > 0) yield { revision: await applyPromotion(etcd, changes) };
    },
  };
}

export const environmentActions = { promoteKeys: checked(promotionShape, promoteKeys) };
