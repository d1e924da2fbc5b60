// What the editor asks about a value that is not stored yet.
import { bytesOfDraft, type Draft, draftOf } from "../../../operations/values/index.ts";
import type { Context } from "../context.ts";
import { checkSyntax, layOut, type Layout, type Syntax } from "../syntax.ts";

export const draftCalls = {
  /** The same bytes in another encoding, or without one in the encoding that suits them. */
  convertDraft: async (_context: Context, asked: { draft: Draft; encoding?: Draft["encoding"] }) =>
    draftOf(bytesOfDraft(asked.draft), asked.encoding),
  checkSyntax: async (
    _context: Context,
    { name, text, syntax }: { name: string; text: string; syntax: Syntax | undefined },
  ) => checkSyntax(name, text, syntax),
  layOut: async (_context: Context, { text, layout }: { text: string; layout: Layout }) =>
    layOut(text, layout),
};
