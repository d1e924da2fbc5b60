// Editing values in the rows of a table, and saving them together.
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import type { RowEdit } from "../../server/index.ts";
import { call } from "../api.ts";
import { mayDiscardDraft } from "../draft.ts";
import { encodingHints } from "../editor/value-editor.tsx";
import { mayWrite } from "../rights.ts";
import { closeRow, editedRows, isEdited, type OpenRow, openRows, setRow } from "../row-edits.ts";
import { Action } from "./action-dialog.tsx";
import type { Respell } from "./action-preview.tsx";
import { counted, Icon } from "./basics.tsx";
import { ShowButton } from "./secrets.tsx";
import { ChoiceMenu, HelpText } from "./setting-help.tsx";
import { announceError } from "./toast.tsx";

/** After a double click, the second response must not replace what has been typed. */
export function openOnce(row: OpenRow): void {
  if (!openRows.value.some(({ key }) => key === row.key)) setRow(row);
}

interface RowSource {
  /** Set if the row's key does not exist yet, and begins with the value of this other key. */
  readonly from?: string | undefined;
  readonly isHidden: boolean;
}

async function loadRow(key: string, { from = key, isHidden }: RowSource): Promise<OpenRow> {
  const found = await call("rowDraft", { key: from, target: key, hidesValue: isHidden });
  if (found === null) throw new Error(`${from} no longer exists.`);
  const { modRevision, help, ...opened } = found;
  const { encoding, text } = opened;
  const copy = { modRevision: 0, origin: { key: from, modRevision } };
  const row = { key, ...(from === key ? { modRevision } : copy), encoding, text, help };
  return isHidden ? { ...row, isHidden } : { ...row, opened };
}

export const openRow = async (key: string, source: RowSource): Promise<void> =>
  openOnce(await loadRow(key, source));

/** Puts the secret into its editor, unless the user has typed or closed that meanwhile. */
async function showSecret(edit: OpenRow): Promise<void> {
  const shown = await loadRow(edit.key, { from: edit.origin?.key, isHidden: false });
  if (openRows.value.includes(edit)) setRow(shown);
}

const editorLinesMax = 12;

/** Returns the reference for the element that contains the editor's field. */
function useFocus(
  edit: OpenRow,
  { takesFocus, isTyping }: { takesFocus: boolean; isTyping: boolean },
) {
  const { text, isHidden = false } = edit;
  const cell = useRef<HTMLDivElement>(null);
  const field = () => cell.current!.querySelector<HTMLElement>("textarea, select")!;
  useLayoutEffect(() => {
    if (takesFocus || isTyping) field().focus();
  }, [isTyping]);
  const wasHidden = useRef(isHidden);
  // Typing replaces a secret that has just been shown. A file is more likely to be edited.
  useLayoutEffect(() => {
    if (!wasHidden.current || isHidden || isEdited(edit)) return;
    const input = field();
    input.focus();
    if (input instanceof HTMLTextAreaElement && !text.trimEnd().includes("\n")) input.select();
  }, [isHidden]);
  return cell;
}

/** In a value of one line, Enter would add a line feed that nobody meant. */
function reviewOnEnter(event: KeyboardEvent, text: string): void {
  if (event.key !== "Enter" || event.shiftKey || event.isComposing) return;
  if (text.includes("\n") && !event.ctrlKey && !event.metaKey) return;
  event.preventDefault();
  document.querySelector<HTMLElement>(".unsaved .primary")?.click();
}

export function RowEditor(props: {
  edit: OpenRow;
  isStale: boolean;
  takesFocus: boolean;
  showsHelp?: boolean;
}) {
  const { edit, isStale, takesFocus } = props;
  const { key, text, encoding, help, isHidden = false } = edit;
  const [isTyping, setTyping] = useState(false);
  const choices = isTyping || encoding !== "text" ? undefined : help?.choices;
  const cell = useFocus(edit, { takesFocus, isTyping });
  const show = (): void => void showSecret(edit).catch(announceError);
  return (
    <>
      <div class="cell" ref={cell}>
        {choices !== undefined && (
          <ChoiceMenu
            label={`Value of ${key}`}
            choices={choices}
            text={text}
            onChoice={(chosen) => setRow({ ...edit, text: chosen })}
            onOther={() => setTyping(true)}
          />
        )}
        {choices === undefined && (
          <textarea
            aria-label={`Value of ${key}`}
            rows={text.split("\n", editorLinesMax).length}
            spellcheck={false}
            autocapitalize="off"
            autocorrect="off"
            placeholder={isHidden ? "New value" : undefined}
            value={text}
            onInput={({ currentTarget }) => setRow({ ...edit, text: currentTarget.value })}
            onKeyDown={(event) => reviewOnEnter(event, text)}
          />
        )}
        {isHidden && text === "" && <ShowButton name={key} isShown={false} onToggle={show} />}
        <button
          class="quiet"
          aria-label={`Discard the change to ${key}`}
          title="Discard this change"
          onClick={() => closeRow(key)}
        >
          <Icon name="undo" />
        </button>
      </div>
      {help && <HelpText help={props.showsHelp ? help : { ...help, description: undefined }} />}
      {encoding !== "text" && <small>{encodingHints[encoding]}</small>}
      {edit.modRevision === 0 && !isEdited(edit) && (
        <button
          class="quiet"
          onClick={() => setRow({ ...edit, opened: undefined, isHidden: false })}
        >
          {text === "" ? "Set an empty value" : "Set this value here"}
        </button>
      )}
      {isStale && (
        <p class="dot warn" role="status">
          This key changed after you opened it.
        </p>
      )}
    </>
  );
}

const editsOf = (values: Readonly<Record<string, unknown>>) => values["edits"] as RowEdit[];

const respellRow: Respell = (values, { key, spelling }) => ({
  edits: editsOf(values).map((edit) =>
    edit.key === key ? { ...edit, encoding: "text", text: spelling } : edit,
  ),
});

/** The editor and the bar are gone after a save, so the focus would fall to the top of the page. */
function focusPencil(key: string): void {
  requestAnimationFrame(() =>
    document.querySelector<HTMLElement>(`[data-edits="${CSS.escape(key)}"]`)?.focus(),
  );
}

/** Stays at the bottom of the screen while a row below the prefixes is edited, also one that is not shown. */
export function UnsavedRows({ prefixes }: { prefixes: readonly string[] }) {
  const isCovered = ({ key }: RowEdit): boolean => prefixes.some((each) => key.startsWith(each));
  const replaceRows = (rows: readonly RowEdit[]): void => {
    openRows.value = [...openRows.value.filter((row) => !isCovered(row)), ...rows];
  };
  const edits = editedRows.value.filter(isCovered);
  if (edits.length === 0) return null;
  return (
    <div class="unsaved row">
      <b class="grow">{counted(edits.length, "unsaved change")}</b>
      <button onClick={() => mayDiscardDraft({ includesRows: true }) && replaceRows([])}>
        Discard
      </button>
      <Action
        action="saveRows"
        args={{ edits }}
        title="Save the edited values"
        class="primary"
        respell={respellRow}
        onChange={(values) => replaceRows(editsOf(values))}
        onDone={() => {
          replaceRows([]);
          focusPencil(edits.at(-1)!.key);
        }}
      >
        {edits.every(({ key }) => mayWrite({ key })) ? "Review and save" : "Review and request"}
      </Action>
    </div>
  );
}
