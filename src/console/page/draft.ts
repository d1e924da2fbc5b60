// Asks before a value that was typed and not saved is thrown away.
import { signal } from "@preact/signals";

export const hasDraft = signal(false);

export const mayDiscardDraft = (): boolean =>
  !hasDraft.peek() || confirm("Discard your unsaved changes?");

addEventListener("beforeunload", (event) => {
  if (hasDraft.peek()) event.preventDefault();
});
