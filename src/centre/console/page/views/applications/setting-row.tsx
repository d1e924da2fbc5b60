// One setting in every environment, and the details of its stored keys.
import { useState } from "preact/hooks";
import type { ShownApplication as Application, ShownTable } from "../../../server/index.ts";
import type { Answer } from "../../api.ts";
import { Action } from "../../components/action-dialog.tsx";
import { Icon, Pending } from "../../components/basics.tsx";
import { DeliveryLink } from "../../components/delivery.tsx";
import { respellInEditor } from "../../components/fields.tsx";
import { useLastChanges } from "../../components/last-change.tsx";
import { openOnce, openRow, RowEditor } from "../../components/row-editor.tsx";
import { ShowButton } from "../../components/secrets.tsx";
import { HelpText } from "../../components/setting-help.tsx";
import { breakable, ShortValue } from "../../components/short-value.tsx";
import { announceError } from "../../components/toast.tsx";
import { WaitingMark } from "../../components/waiting.tsx";
import { useCall } from "../../loading.ts";
import { mayWriteOrRequest } from "../../rights.ts";
import { linkTo } from "../../route.ts";
import { isEdited, openRows } from "../../row-edits.ts";
import { loadEditArguments, valueField } from "../key-panel.tsx";
import { MarkButton } from "./mark-button.tsx";

export type Row = ShownTable["rows"][number];
type Cell = Row["cells"][number];
type StoredFailure = Answer<"applicationCheck">["failed"][number];
type SetCell = Extract<Cell, { state: "set" }>;

/** Why the stored value of a key does not fit the schema. */
export type Failures = ReadonlyMap<string, StoredFailure>;

const shownSecretCharactersMax = 200;

export const isUnexpected = (row: Row): boolean =>
  row.comparison === "different" && !row.differsOnPurpose;

/** The key that gives a cell its value, and the one that would override it. */
export const keysOf = (cell: Cell): string[] =>
  cell.state === "set" && cell.key !== cell.ownKey ? [cell.key, cell.ownKey] : [cell.ownKey];

interface RowProps {
  readonly application: Application;
  readonly row: Row;
  readonly failures: Failures;
}

export function SettingRow({ application, row, failures }: RowProps) {
  const [isOpen, setOpen] = useState(false);
  const { name, help, cells } = row;
  return (
    <>
      <tr class={isOpen ? "open" : undefined}>
        <th scope="row">
          <button class="entry" data-stop aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
            <Icon name="chevron" />
            <span class="key">{breakable(name)}</span>
          </button>
          {isUnexpected(row) && <span class="badge accent">differs</span>}
          {row.differsOnPurpose && row.comparison === "different" && (
            <span class="badge neutral">on purpose</span>
          )}
          {help?.description !== undefined && !isOpen && (
            <small class="help">{help.description}</small>
          )}
        </th>
        {cells.map((cell, at) => (
          <SettingCell
            row={row}
            cell={cell}
            environment={application.table.environments[at]!}
            failures={failures}
          />
        ))}
      </tr>
      {isOpen && <Details application={application} row={row} />}
    </>
  );
}

/** The page has a secret only while it is shown. */
function Secret({ cell, label }: { cell: SetCell; label: string }) {
  const [isShown, setShown] = useState(false);
  const loaded = useCall(
    "rowDraft",
    { key: cell.key },
    { isEnabled: isShown, version: cell.revision },
  );
  const text = isShown ? loaded.data?.text : undefined;
  const value =
    text === undefined
      ? undefined
      : {
          text: text.slice(0, shownSecretCharactersMax),
          size: text.length,
          isCut: text.length > shownSecretCharactersMax,
          isBinary: false,
        };
  return (
    <>
      <div class="content">
        <ShortValue value={value} />
        {loaded.error !== undefined && <small role="alert">{loaded.error}</small>}
      </div>
      <ShowButton name={label} isShown={isShown} onToggle={() => setShown(!isShown)} />
    </>
  );
}

function Value({ cell, label }: { cell: Cell; label: string }) {
  if (cell.state === "set" && cell.value === undefined) return <Secret cell={cell} label={label} />;
  const defaultText = cell.state === "set" ? undefined : cell.help?.defaultText;
  return (
    <div class="content">
      {cell.state === "set" && <ShortValue value={cell.value} markedType={cell.markedType} />}
      {cell.state === "not-readable" && !cell.isSecret && <i class="muted">not readable</i>}
      {cell.state === "not-readable" && cell.isSecret && (
        <i class="muted">secret, you cannot see whether it is set</i>
      )}
      {cell.state === "absent" && cell.isMissing && (
        <span class="badge warn">required, but not set</span>
      )}
      {cell.state === "absent" && !cell.isMissing && (
        <i class="muted">
          not set{defaultText !== undefined && `, default ${defaultText.slice(0, 40)}`}
        </i>
      )}
    </div>
  );
}

function Failure({ failure: { key, reason, fix } }: { failure: StoredFailure }) {
  return (
    <>
      <small class="failure">It {reason.replace(/[^?]$/, "$&.")}</small>
      {fix !== undefined && mayWriteOrRequest(key) && (
        <Action
          action="setType"
          args={{ key, type: fix.type }}
          title={`Store ${key} as ${fix.label}`}
          class="quiet"
        >
          Store as {fix.label}
        </Action>
      )}
    </>
  );
}

function openCell(cell: Cell): void {
  const { ownKey: key } = cell;
  const empty = { encoding: "text", text: "" } as const;
  if (cell.state === "set")
    openRow(key, { from: cell.key, isHidden: cell.value === undefined }).catch(announceError);
  else
    openOnce({ key, modRevision: 0, ...empty, opened: { ...empty, lease: "" }, help: cell.help });
}

function SettingCell({
  row,
  cell,
  environment,
  failures,
}: Omit<RowProps, "application"> & {
  cell: Cell;
  environment: ShownTable["environments"][number];
}) {
  const { ownKey } = cell;
  const [takesFocus, setTakesFocus] = useState(false);
  // Somebody may have set the secret since the cell was opened, and it then has another key.
  const settingKey = environment.prefixes.at(-1)! + row.name;
  const edit = openRows.value.find(({ key }) => key === ownKey || key === settingKey);
  const label = `${row.name} in ${environment.name}`;
  const inheritedFrom = cell.state === "set" ? cell.inheritedFrom : undefined;
  const failure = cell.state === "set" ? failures.get(cell.key) : undefined;
  const open = (): void => {
    setTakesFocus(true);
    openCell(cell);
  };
  const classes = [
    inheritedFrom !== undefined && "inherited",
    cell.differsFromPrevious && isUnexpected(row) && "differs",
    edit !== undefined && isEdited(edit) && "edited",
  ];
  return (
    <td data-label={environment.name} class={classes.filter(Boolean).join(" ")}>
      {edit === undefined ? (
        <div class="cell">
          <Value cell={cell} label={label} />
          {cell.state !== "not-readable" && mayWriteOrRequest(ownKey) && (
            <button
              class="quiet pencil"
              data-edits={ownKey}
              aria-label={`Change ${label}`}
              title={`Change ${ownKey}`}
              onClick={open}
            >
              <Icon name="edit" />
            </button>
          )}
        </div>
      ) : (
        <RowEditor
          edit={edit}
          isStale={cell.state === "set" && cell.key === ownKey && cell.revision > edit.modRevision}
          takesFocus={takesFocus}
        />
      )}
      {inheritedFrom !== undefined && (
        <small class="origin">
          {edit ? "overrides" : "from"} {inheritedFrom}
        </small>
      )}
      {failure !== undefined && edit === undefined && <Failure failure={failure} />}
      {keysOf(cell).map((key) => (
        <WaitingMark name={key} />
      ))}
    </td>
  );
}

/** The key of an inherited setting belongs to every environment that does not override it. */
function KeyButtons(props: { cell: SetCell; name: string; environment: string }) {
  const { cell, name, environment } = props;
  const { key, inheritedFrom } = cell;
  const place =
    inheritedFrom === undefined
      ? environment
      : `${inheritedFrom}, from which ${environment} inherits`;
  const empty = { encoding: "text", text: "", lease: "" } as const;
  const label = cell.value === undefined ? "Show and change for all" : "Change for all";
  return (
    <>
      {inheritedFrom !== undefined && (
        <Action
          action="put"
          args={{ key, ...empty, modRevision: cell.revision, opened: empty }}
          loadArgs={() => loadEditArguments(key)}
          writes={[key]}
          title={`Edit ${key}`}
          aria-label={`${label}: ${name} in ${place}`}
          verb="Save"
          fields={[valueField]}
          respell={respellInEditor}
          needsPreview
          class="quiet"
        >
          {label}
        </Action>
      )}
      <Action
        action="remove"
        args={{ selection: { key } }}
        writes={[key]}
        title={`Delete ${key}`}
        aria-label={`Delete ${name} in ${place}`}
        class="quiet danger"
        isDangerous
      >
        Delete
      </Action>
    </>
  );
}

function Details({ application, row }: Omit<RowProps, "failures">) {
  const stored = row.cells.filter((cell) => cell.state === "set");
  const keys = [...new Set(stored.map(({ key }) => key))];
  const loaded = useCall(
    "lastChanges",
    { keys },
    { version: stored.map(({ revision }) => revision) },
  );
  const showLastChange = useLastChanges(loaded.data ?? []);
  return (
    <tr class="details">
      <td>
        <div class="edits">
          {row.help && <HelpText help={row.help} />}
          <MarkButton
            application={application}
            setting={row.name}
            differsOnPurpose={row.differsOnPurpose}
          />
          {loaded.error !== undefined && <Pending {...loaded} />}
        </div>
      </td>
      {row.cells.map((cell, at) => {
        const environment = application.table.environments[at]!.name;
        if (cell.state !== "set") return <td />;
        const version = loaded.data?.find(({ key }) => key === cell.key);
        return (
          <td data-label={environment}>
            <div class="edits">
              <span class="key">{breakable(cell.key)}</span>
              {version && showLastChange(version)}
              <div class="row links">
                <a href={linkTo("keys", { key: cell.key })}>History</a>
                <DeliveryLink selection={{ key: cell.key }} revision={cell.revision} />
                <KeyButtons cell={cell} name={row.name} environment={environment} />
              </div>
            </div>
          </td>
        );
      })}
    </tr>
  );
}
