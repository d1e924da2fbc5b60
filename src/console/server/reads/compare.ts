// What differs between two revisions.
import {
  momentForms,
  oldestRevision,
  parseMoment,
  revisionAt,
} from "../../../operations/history/index.ts";
import { shown, unescaped } from "../../../operations/values/index.ts";
import { type Context, currentRevision, rangeOf, type Selection } from "../context.ts";
import { differences } from "../differences.ts";
import { commandsFor, listRecipe } from "../recipes.ts";
import { type Edit, editOf } from "./edit.ts";

const comparedKeysMax = 20;
const usualDistance = 10;

async function revisionOf({ etcd, clock }: Context, text: string): Promise<number | undefined> {
  if (/^\s*(now)?\s*$/i.test(text)) return undefined;
  const moment = parseMoment(text, clock.wallMs());
  if (moment === undefined) throw new Error(`Enter ${momentForms}.`);
  return "revision" in moment ? moment.revision : revisionAt(etcd, moment.timeMs);
}

export async function compare(
  context: Context,
  asked: { selection: Selection; from: string; to: string; cursor?: string | undefined },
) {
  const range = rangeOf(context, asked.selection);
  const oldest = await oldestRevision(context.etcd, range.from);
  const to = (await revisionOf(context, asked.to)) ?? (await currentRevision(context, range));
  const from = (await revisionOf(context, asked.from)) ?? Math.max(oldest, to - usualDistance);
  if (Math.min(from, to) < oldest)
    throw new Error(
      `Revision ${Math.min(from, to)} was compacted. The oldest revision left is ${oldest}.`,
    );
  const rest = {
    ...range,
    from: asked.cursor === undefined ? range.from : unescaped(asked.cursor),
  };
  const page = {
    from,
    to,
    items: [] as Edit[],
    next: undefined,
    commands: commandsFor(context, listRecipe(range, from)),
  };
  for await (const [before, after] of differences(context, rest, from, to)) {
    const { keyBytes } = (before ?? after)!;
    if (page.items.length === comparedKeysMax) return { ...page, next: shown(keyBytes) };
    page.items.push(editOf(keyBytes, [before?.bytes, after?.bytes], "full"));
  }
  return page;
}
