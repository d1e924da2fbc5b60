// The keys of a folder as a table, in which several values can be edited and saved together.
import type { ComponentChildren } from "preact";
import { useEffect, useState } from "preact/hooks";
import type { Answer } from "../api.ts";
import { RecordedAuthor, useAuthors } from "../components/authors.tsx";
import { counted, Icon, Pending } from "../components/basics.tsx";
import { openRow, RowEditor } from "../components/row-editor.tsx";
import { breakable, ShortValue } from "../components/short-value.tsx";
import { ChangeTime } from "../components/time.tsx";
import { announceError } from "../components/toast.tsx";
import { WaitingMark } from "../components/waiting.tsx";
import { useCall } from "../loading.ts";
import { mayWriteOrRequest } from "../rights.ts";
import { linkWith } from "../route.ts";
import { editedRows, isEdited, openRows } from "../row-edits.ts";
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

function TableRow(props: { row: Row; author: ComponentChildren; onToggle: () => void }) {
  const { row, author, onToggle } = props;
  const { key, name, revision, time, hasLease } = row;
  const edit = openRows.value.find((each) => each.key === key);
  const [takesFocus, setTakesFocus] = useState(false);
  const open = (): void => {
    setTakesFocus(true);
    openRow(key, { isHidden: row.isSecret }).catch(announceError);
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
          <RowEditor
            edit={edit}
            isStale={revision > edit.modRevision}
            takesFocus={takesFocus}
            showsHelp
          />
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

function ValueCell(props: { row: Row; onToggle: () => void; onEdit: () => void }) {
  const { key, value, isSecret } = props.row;
  return (
    <div class="cell">
      <div class="content">
        <ShortValue value={value} markedType={props.row.markedType} />
      </div>
      {isSecret && (
        <ShowButton name={key} isShown={value !== undefined} onToggle={props.onToggle} />
      )}
      {mayWriteOrRequest(key) && (
        <button
          class="quiet"
          data-edits={key}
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
