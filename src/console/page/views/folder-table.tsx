// The keys of a folder as a table, in which several values can be edited and saved together.
import type { ComponentChildren } from "preact";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { humanSize } from "../../../base/index.ts";
import type { RowEdit } from "../../server/index.ts";
import { type Answer, call } from "../api.ts";
import { Action } from "../components/action-dialog.tsx";
import type { Respell } from "../components/action-preview.tsx";
import { RecordedAuthor, useAuthors } from "../components/authors.tsx";
import { counted, Icon, Pending } from "../components/basics.tsx";
import { VisibleEnds } from "../components/spaces.tsx";
import { ChangeTime } from "../components/time.tsx";
import { announceError } from "../components/toast.tsx";
import { WaitingMark } from "../components/waiting.tsx";
import { mayDiscardDraft } from "../draft.ts";
import { encodingHints } from "../editor/value-editor.tsx";
import { useCall } from "../loading.ts";
import { mayWrite, mayWriteOrRequest } from "../rights.ts";
import { linkWith } from "../route.ts";
import { closeAllRows, closeRow, editedRows, isEdited, openRows, setRow } from "../row-edits.ts";
import { ShowButton } from "../components/secrets.tsx";

type Page = Answer<"folder">;
type Row = Page["rows"][number];

/** Where a page begins, and how many keys come before it. */
interface Position {
  readonly cursor: string | undefined;
  readonly skipped: number;
}

export function FolderTable({ prefix }: { prefix: string }) {
  const [positions, setPositions] = useState<readonly Position[]>([]);
  const [revealed, setRevealed] = useState<readonly string[]>([]);
  const loaded = useCall(
    "folder",
    { prefix, cursor: positions.at(-1)?.cursor, revealed },
    { everyMs: 3000, pollsWhile: ({ isSmall }) => isSmall },
  );
  const page = loaded.data;
  const { whyNone, authorOf } = useAuthors(page?.rows ?? []);
  // A row that was only opened must not show its secret again when the user comes back.
  useEffect(() => () => void (openRows.value = editedRows.value), [positions]);
  if (page === undefined) return <Pending {...loaded} />;
  const toggle = (key: string): void =>
    setRevealed(
      revealed.includes(key) ? revealed.filter((each) => each !== key) : [...revealed, key],
    );
  return (
    <div class="stack folder" aria-busy={loaded.isLoading}>
      {page.rows.length === 0 && <p class="empty">There are no keys here.</p>}
      {page.rows.length > 0 && (
        <table class="settings" aria-label={`Keys in ${prefix || "all folders"}`}>
          <thead>
            <tr>
              <th scope="col">Key</th>
              <th scope="col">Value</th>
              <th scope="col">Last change</th>
            </tr>
          </thead>
          <tbody>
            {page.rows.map((row) => (
              <TableRow
                key={row.key}
                row={row}
                onToggle={() => toggle(row.key)}
                author={<RecordedAuthor author={authorOf(row)} />}
              />
            ))}
          </tbody>
        </table>
      )}
      <Paging
        page={page}
        positions={positions}
        isLoading={loaded.isLoading}
        onMove={setPositions}
      />
      {whyNone && <small>{whyNone}</small>}
      {page.warnings.map((warning) => (
        <small>{warning}</small>
      ))}
    </div>
  );
}

function Paging(props: {
  page: Page;
  positions: readonly Position[];
  isLoading: boolean;
  onMove: (positions: readonly Position[]) => void;
}) {
  const { page, positions, isLoading, onMove } = props;
  const { rows, next, restCount, isSmall } = page;
  const skipped = positions.at(-1)?.skipped ?? 0;
  const total = counted(skipped + restCount, "key");
  if (next === undefined && positions.length === 0)
    return rows.length === 0 ? null : <small>{total}</small>;
  const [first, last] = [skipped + 1, skipped + rows.length].map((at) => at.toLocaleString("en"));
  const move = (to: readonly Position[], button: HTMLElement): void => {
    if (isLoading) return;
    onMove(to);
    button.closest("section")?.scrollIntoView();
  };
  const later = [...positions, { cursor: next, skipped: skipped + rows.length }];
  return (
    <div class="row">
      <small class="grow">
        {rows.length > 0 && !isLoading && `${first} to ${last} of ${total}. `}
        {!isSmall && "Press Refresh to see newer changes."}
      </small>
      <button
        disabled={positions.length === 0}
        onClick={({ currentTarget }) => move(positions.slice(0, -1), currentTarget)}
      >
        Previous
      </button>
      <button
        disabled={next === undefined}
        onClick={({ currentTarget }) => move(later, currentTarget)}
      >
        Next
      </button>
    </div>
  );
}

async function openRow(key: string): Promise<void> {
  const found = await call("rowDraft", { key });
  if (found === null) throw new Error(`${key} no longer exists.`);
  const { modRevision, ...opened } = found;
  // After a double click, the second response must not replace what has been typed.
  if (openRows.value.some((row) => row.key === key)) return;
  setRow({ key, modRevision, opened, encoding: opened.encoding, text: opened.text });
}

/** A long name wraps between its parts. */
const breakable = (name: string): ComponentChildren =>
  name.split(/(?<=[./])/).map((part) => [part, <wbr />]);

function TableRow(props: { row: Row; author: ComponentChildren; onToggle: () => void }) {
  const { row, author, onToggle } = props;
  const { key, name, revision, time, hasLease } = row;
  const edit = openRows.value.find((each) => each.key === key);
  const [takesFocus, setTakesFocus] = useState(false);
  const open = (): void => {
    setTakesFocus(true);
    openRow(key).catch(announceError);
  };
  return (
    <tr class={edit && isEdited(edit) ? "edited" : undefined}>
      <th scope="row">
        <a class="key" href={linkWith({ key, prefix: "" })} aria-label={`Open ${key}`}>
          {breakable(name || key)}
        </a>{" "}
        {hasLease && <span class="badge accent">lease</span>} <WaitingMark name={key} />
      </th>
      <td>
        {edit === undefined ? (
          <ValueCell row={row} onToggle={onToggle} onEdit={open} />
        ) : (
          <RowEditor edit={edit} isStale={revision > edit.modRevision} takesFocus={takesFocus} />
        )}
      </td>
      <td class="last-change">
        <small>
          Rev {revision}
          {time && " ·"}
        </small>
        {time && <ChangeTime {...time} isBrief />}
        {author}
      </td>
    </tr>
  );
}

function ShortValue({ value }: Pick<Row, "value">) {
  if (value === undefined)
    return (
      <span class="muted" role="img" aria-label="Hidden value">
        ••••••••
      </span>
    );
  if (value.size === 0) return <i class="muted">empty value</i>;
  return (
    <>
      <code>
        <VisibleEnds text={value.isCut ? value.text.trimEnd() : value.text} showsStart />
        {value.isCut && "…"}
      </code>
      {(value.isCut || value.isBinary) && (
        <small>
          {value.isBinary && "binary, "}
          {humanSize(value.size)}
        </small>
      )}
    </>
  );
}

function ValueCell(props: { row: Row; onToggle: () => void; onEdit: () => void }) {
  const { key, value, isSecret } = props.row;
  return (
    <div class="cell">
      <div class="content">
        <ShortValue value={value} />
      </div>
      {isSecret && (
        <ShowButton name={key} isShown={value !== undefined} onToggle={props.onToggle} />
      )}
      {mayWriteOrRequest(key) && (
        <button
          class="quiet"
          aria-label={`Change ${key}`}
          title="Change this value"
          onClick={props.onEdit}
        >
          <Icon name="edit" />
        </button>
      )}
    </div>
  );
}

const editorLinesMax = 12;

function RowEditor(props: { edit: RowEdit; isStale: boolean; takesFocus: boolean }) {
  const { edit, isStale, takesFocus } = props;
  const { key, text, encoding } = edit;
  const input = useRef<HTMLTextAreaElement>(null);
  useLayoutEffect(() => void (takesFocus && input.current!.focus()), []);
  // In a value of one line, Enter would add a line feed that nobody meant.
  const reviewOnEnter = (event: KeyboardEvent): void => {
    if (event.key !== "Enter" || event.shiftKey || event.isComposing) return;
    if (text.includes("\n") && !event.ctrlKey && !event.metaKey) return;
    event.preventDefault();
    document.querySelector<HTMLElement>(".unsaved .primary")?.click();
  };
  return (
    <>
      <div class="cell">
        <textarea
          ref={input}
          aria-label={`Value of ${key}`}
          rows={text.split("\n", editorLinesMax).length}
          spellcheck={false}
          autocapitalize="off"
          autocorrect="off"
          value={text}
          onInput={({ currentTarget }) => setRow({ ...edit, text: currentTarget.value })}
          onKeyDown={reviewOnEnter}
        />
        <button
          class="quiet"
          aria-label={`Discard the change to ${key}`}
          title="Discard this change"
          onClick={() => closeRow(key)}
        >
          <Icon name="undo" />
        </button>
      </div>
      {encoding !== "text" && <small>{encodingHints[encoding]}</small>}
      {isStale && (
        <p class="dot warn" role="status">
          Somebody changed this key after you opened it.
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

/** Stays at the bottom of the screen while any row is edited, also one of another page or folder. */
export function UnsavedRows() {
  const edits = editedRows.value;
  if (edits.length === 0) return null;
  return (
    <div class="unsaved row">
      <b class="grow">{counted(edits.length, "unsaved change")}</b>
      <button onClick={() => mayDiscardDraft({ includesRows: true }) && closeAllRows()}>
        Discard
      </button>
      <Action
        action="saveRows"
        args={{ edits }}
        title="Save the edited values"
        class="primary"
        respell={respellRow}
        onChange={(values) => (openRows.value = editsOf(values))}
        onDone={closeAllRows}
      >
        {edits.every(({ key }) => mayWrite({ key })) ? "Review and save" : "Review and request"}
      </Action>
    </div>
  );
}
