// Promoting keys from one prefix to another.
import {
  applyPromotion,
  planPromotion,
  whyTooLarge,
} from "../../../operations/environments/index.ts";
import { unescaped } from "../../../operations/values/index.ts";
import type { Context } from "../context.ts";
import { type Prefixes, readPrefixes } from "../reads/environments.ts";
import { editsOf, recipeOf } from "./key-changes.ts";
import type { Plan } from "./plan.ts";

export interface Promotion extends Prefixes {
  /** The keys without their prefix. */
  readonly names: readonly string[];
}

async function promoteKeys(context: Context, args: Promotion): Promise<Plan> {
  const { etcd } = context;
  const { prefixes, options } = await readPrefixes(context, args);
  const changes = await planPromotion(etcd, prefixes, args.names.map(unescaped), options);
  const tooLarge = whyTooLarge(changes);
  return {
    at: options.revision,
    count: changes.length,
    edits: editsOf(changes),
    isRefused: tooLarge !== undefined,
    warnings: tooLarge === undefined ? [] : [`${tooLarge}.`],
    prompt: "All keys change in one transaction, which one undo takes back.",
    recipe: tooLarge === undefined ? recipeOf(changes) : undefined,
    async *run() {
      if (changes.length > 0) yield { revision: await applyPromotion(etcd, changes) };
    },
  };
}

export const environmentActions = { promoteKeys };
