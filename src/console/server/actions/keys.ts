// Writing and deleting keys. Nothing is overwritten that the user has not seen.
import { id64FromHex } from "../../../base/index.ts";
import { op, when } from "../../../client/index.ts";
import { bytesOfDraft, type Draft, isJson, unescaped } from "../../../operations/values/index.ts";
import { type Context, rangeOf, type Selection } from "../context.ts";
import { editOf } from "../reads/edit.ts";
import { deleteRecipe, writesRecipe } from "../recipes.ts";
import { type Plan, previewedKeysMax } from "./plan.ts";

export interface Put extends Draft {
  readonly key: string;
  readonly lease: string;
  /** Revision of the version that was edited; 0 for a new key. */
  readonly modRevision: number;
}

function conflictOf(expected: number, modRevision: number): Plan["conflict"] {
  if (expected === modRevision) return undefined;
  const message =
    expected === 0
      ? "This key exists already."
      : `Somebody ${modRevision === 0 ? "deleted" : "changed"} this key after you opened it.`;
  return {
    message: `${message} Below is what your version would replace.`,
    override: { modRevision },
  };
}

async function put({ etcd }: Context, args: Put): Promise<Plan> {
  const { modRevision } = args;
  const [key, value] = [unescaped(args.key), bytesOfDraft(args)];
  if (!/^[\da-f]{0,16}$/i.test(args.lease.trim()))
    throw new Error("A lease ID has up to 16 hexadecimal digits.");
  const lease = id64FromHex(args.lease.trim().toLowerCase() || "0");
  const run = async (): Promise<void> => {
    const { written } = await etcd.put(key, value, { lease, ifUnchanged: modRevision });
    if (!written) throw new Error("The key was not saved, because somebody else had written it.");
  };
  if (key.length === 0) return { run };
  const now = await etcd.get(key);
  return {
    warnings:
      now !== undefined && isJson(now.bytes) && !isJson(value)
        ? ["The current value is JSON, but yours is not valid JSON."]
        : [],
    conflict: conflictOf(modRevision, now?.modRevision ?? 0),
    edits: [editOf(key, [now?.bytes, value])],
    recipe: writesRecipe([{ key, value, modRevision, lease }]),
    run,
  };
}

async function remove(
  context: Context,
  args: { selection: Selection; at?: number },
): Promise<Plan> {
  const { etcd } = context;
  const range = rangeOf(context, args.selection);
  const { pairs, count, revision } = await etcd.list(range, { limit: previewedKeysMax }).first();
  const { at = revision } = args;
  return {
    at,
    count,
    edits: pairs.map(({ keyBytes, bytes }) => editOf(keyBytes, [bytes, undefined])),
    recipe: deleteRecipe(range),
    async run() {
      const { succeeded } = await etcd
        .txn()
        .if(when.modRevision(range, "<", at + 1))
        .then(op.delete(range))
        .commit();
      if (!succeeded)
        throw new Error(
          "Nothing was deleted: somebody wrote here after the preview. Check the new preview.",
        );
    },
  };
}

export const keyActions = { put, remove };
