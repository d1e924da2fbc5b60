// The values that were typed into a table and are not saved yet. They are kept when another page or
// view is opened.
import { computed, signal } from "@preact/signals";
import type { RowEdit, SettingHelp } from "../server/index.ts";

export interface OpenRow extends RowEdit {
  readonly help?: SettingHelp | undefined;
  /** The editor began empty, because the value is a secret. */
  readonly isHidden?: boolean;
}

/** The rows that are open for editing. */
export const openRows = signal<readonly OpenRow[]>([]);

export const isEdited = ({ text, encoding, opened, isHidden }: OpenRow): boolean =>
  isHidden === true ? text !== "" : text !== opened?.text || encoding !== opened.encoding;

export const editedRows = computed(() => openRows.value.filter(isEdited));

export function closeRow(key: string): void {
  openRows.value = openRows.value.filter((row) => row.key !== key);
}

export function setRow(edit: OpenRow): void {
  const others = openRows.value.filter((row) => row.key !== edit.key);
  openRows.value = [...others, edit].sort((a, b) => (a.key < b.key ? -1 : 1));
}

export function closeAllRows(): void {
  openRows.value = [];
}
