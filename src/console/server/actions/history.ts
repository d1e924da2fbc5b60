// Taking changes back. Each of these is a new, guarded write, so it can be undone too.
import { errorText } from "../../../base/index.ts";
import { applyGuarded, batchesOf, type GuardedChange } from "../../../operations/history/index.ts";
import { shown } from "../../../operations/values/index.ts";
import { type Context, currentRevision, rangeOf, type Selection } from "../context.ts";
import { type Difference, differences, differencesOf, eventsBetween } from "../differences.ts";
import { editOf } from "../reads/edit.ts";
import { writesRecipe } from "../recipes.ts";
import { type Plan, previewedKeysMax } from "./plan.ts";

const restoredKeysMax = 100_000;
const restoredBytesMax = 256 * 1024 * 1024;

export interface Asked {
  readonly selection: Selection;
  readonly at?: number;
}

async function changesBack(found: AsyncIterable<Difference>): Promise<GuardedChange[]> {
  const changes: GuardedChange[] = [];
  let bytes = 0;
  for await (const [old, now] of found) {
    changes.push({
      key: (old ?? now)!.keyBytes,
      now,
      value: old?.bytes,
      hadLease: Boolean(old?.lease),
    });
    bytes += (old?.bytes.length ?? 0) + (now?.bytes.length ?? 0);
    if (changes.length > restoredKeysMax || bytes > restoredBytesMax)
      throw new Error(
        "This is too much for the console. Choose a longer prefix, or use quorate revert.",
      );
  }
  return changes;
}

function planOf(
  { etcd }: Context,
  at: number,
  changes: readonly GuardedChange[],
  warnings: string[] = [],
): Plan {
  if (changes.some(({ now, hadLease }) => hadLease && now === undefined))
    warnings.push("Keys that had a lease come back without it, and will not expire.");
  const batchCount = [...batchesOf(changes)].length;
  if (batchCount > 1)
    warnings.push(
      `This takes ${batchCount} transactions. Clients may see the states between them.`,
    );
  const writes = changes.map(({ key, value, now }) => ({
    key,
    value,
    modRevision: now?.modRevision ?? 0,
    lease: now?.lease ?? 0n,
  }));
  return {
    at,
    warnings,
    count: changes.length,
    edits: changes
      .slice(0, previewedKeysMax)
      .map(({ key, now, value }) =>
        editOf(key, [now?.bytes, value], changes.length === 1 ? "full" : "brief"),
      ),
    recipe: batchCount === 1 ? writesRecipe(writes) : undefined,
    async run() {
      let done = 0;
      try {
        for await (const count of applyGuarded(etcd, changes)) done += count;
      } catch (error) {
        throw done === 0
          ? error
          : new Error(`Only ${done} of ${changes.length} keys were changed: ${errorText(error)}`);
      }
    },
  };
}

/** What brings the keys that a revision touched back to their state before it. */
async function reversalOf(context: Context, asked: Asked & { revision: number }) {
  const { revision } = asked;
  const range = rangeOf(context, asked.selection);
  const at = asked.at ?? (await currentRevision(context, range));
  const events = eventsBetween(context, range, revision, revision);
  return { at, changes: await changesBack(differencesOf(context, events, revision - 1, at)) };
}

async function undo(context: Context, asked: Asked & { revision: number }): Promise<Plan> {
  const { at, changes } = await reversalOf(context, asked);
  const [first, ...others] = changes.filter(
    ({ now }) => now !== undefined && now.modRevision > asked.revision,
  );
  if (first === undefined) return planOf(context, at, changes);
  const keys =
    others.length === 0
      ? `${shown(first.key)} was`
      : `${shown(first.key)} and ${others.length} more were`;
  return planOf(context, at, changes, [
    `${keys} changed again later. Undo also discards those later changes.`,
  ]);
}

async function undelete(context: Context, asked: Asked & { revision: number }): Promise<Plan> {
  const { at, changes } = await reversalOf(context, asked);
  return planOf(
    context,
    at,
    changes.filter(({ now }) => now === undefined),
  );
}

async function revert(context: Context, asked: Asked & { to: number }): Promise<Plan> {
  const range = rangeOf(context, asked.selection);
  const at = asked.at ?? (await currentRevision(context, range));
  const changes = await changesBack(differences(context, range, asked.to, at));
  const warning = `This takes back every change here from revision ${asked.to + 1} until now.`;
  return planOf(context, at, changes, "prefix" in asked.selection ? [warning] : []);
}

export const historyActions = { revert, undelete, undo };
