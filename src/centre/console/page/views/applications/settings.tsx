// The table of an application's settings by environment, with its filters.
import { useEffect, useMemo, useState } from "preact/hooks";
import type {
  MachineSummary,
  ShownApplication as Application,
  ShownTable,
} from "../../../server/index.ts";
import { Action } from "../../components/action-dialog.tsx";
import { Choice, counted, KeyLink, Pending } from "../../components/basics.tsx";
import { EnvironmentName } from "../../components/effects.tsx";
import { requestsFor, waiting } from "../../components/waiting.tsx";
import { useCall, useSettled } from "../../loading.ts";
import { bound, changeSettings, linkTo, setting } from "../../route.ts";
import { editedRows, openRows } from "../../row-edits.ts";
import { valueField } from "../key-panel.tsx";
import { MachineCount } from "./machines.tsx";
import { NewSettingButton } from "./new-setting.tsx";
import { type Failures, isUnexpected, keysOf, type Row, SettingRow } from "./setting-row.tsx";
import { ImportButton } from "../transfer.tsx";
import { mayWriteSome } from "../../rights.ts";

/** Drawing thousands of rows at once would freeze the tab. */
const rowsAtOnce = 100;
const fittingColumnsMax = 4;

/** `db.host`, `DB_HOST` and `db/host` find each other. */
const plainName = (name: string): string => name.toLowerCase().replaceAll(/[./:_-]/g, "/");

/** The page has only the beginning of a long value and nothing of a secret, so the server searches those. */
function useSearch({ name, table }: Application, version: unknown) {
  const text = setting("text");
  const settled = useSettled(text);
  const isPartial = (cell: Row["cells"][number]) =>
    cell.state === "set" && (cell.value?.isCut ?? true);
  const isEnabled = settled !== "" && table.rows.some(({ cells }) => cells.some(isPartial));
  const loaded = useCall("applicationSearch", { name, text: settled }, { isEnabled, version });
  const isSearching = text !== settled || loaded.isLoading;
  const found = new Set(text === settled && !loaded.hasNewArguments ? loaded.data : []);
  const hasText = (cell: Row["cells"][number]): boolean =>
    cell.state === "set" && cell.value?.text.toLowerCase().includes(text.toLowerCase()) === true;
  const matches = (row: Row): boolean =>
    plainName(row.name).includes(plainName(text)) || row.cells.some(hasText) || found.has(row.id);
  return {
    text,
    matches,
    isSearching,
    error: loaded.error && `Long and hidden values were not searched. ${loaded.error}`,
  };
}

/** It changes whenever the schema or a stored value does. */
const versionOf = ({ schema, environments, rows }: ShownTable) => [
  schema,
  environments.map(({ ownSchema }) => ownSchema),
  rows.flatMap(({ cells }) => cells.map((cell) => cell.state === "set" && cell.revision)).join(),
];

const hasOwnSchemas = ({ environments }: ShownTable): boolean =>
  environments.some(({ ownSchema }) => ownSchema !== undefined);

/** Checks the stored values after the table has been shown. */
function useFailures({ name, table }: Application, version: unknown) {
  const loaded = useCall(
    "applicationCheck",
    { name },
    { isEnabled: table.schema.state === "fine" || hasOwnSchemas(table), version },
  );
  const failures: Failures = useMemo(
    () => new Map(loaded.data?.failed.map((failure) => [failure.key, failure])),
    [loaded.data],
  );
  return { ...loaded, failures };
}

function useFilters({ rows }: ShownTable, failures: Failures) {
  return useMemo(() => {
    const hasProblem = ({ cells }: Row): boolean =>
      cells.some((cell) => (cell.state === "set" ? failures.has(cell.key) : cell.isMissing));
    const isRequested = ({ cells }: Row): boolean =>
      cells.flatMap(keysOf).some((key) => requestsFor(key).length > 0);
    return {
      All: rows,
      Differences: rows.filter(isUnexpected),
      Problems: rows.filter(hasProblem),
      Requested: rows.filter(isRequested),
    };
  }, [rows, failures, waiting.value]);
}

const SearchField = () => (
  <input
    class="grow"
    type="search"
    aria-label="Search settings"
    placeholder="Search settings"
    aria-keyshortcuts="/"
    {...bound("text")}
  />
);

export function Settings({
  application,
  machines,
}: {
  application: Application;
  machines: readonly MachineSummary[];
}) {
  const { table } = application;
  const version = useMemo(() => versionOf(table), [table]);
  const check = useFailures(application, version);
  const filters = useFilters(table, check.failures);
  const names = Object.keys(filters) as (keyof typeof filters)[];
  const show = names.find((name) => name === setting("show")) ?? "All";
  const offered = names.filter(
    (name) => name === show || name === "All" || filters[name].length > 0,
  );
  const labelOf = (name: typeof show): string =>
    `${name} ${filters[name].length.toLocaleString("en")}`;
  const { text, ...search } = useSearch(application, version);
  const rows = text === "" ? filters[show] : filters[show].filter(search.matches);
  // A row that was only opened must not show its secret again when the user comes back.
  useEffect(() => () => void (openRows.value = editedRows.value), []);
  return (
    <>
      <Notices application={application} />
      <div class="row">
        <SearchField />
        <Choice
          label="Show"
          options={offered.map(labelOf)}
          chosen={labelOf(show)}
          onChoice={(label) =>
            changeSettings({ show: offered.find((name) => labelOf(name) === label)! })
          }
        />
        <ImportSettings table={table} />
        <NewSettingButton table={table} />
      </div>
      {search.error !== undefined && <Pending error={search.error} />}
      <Table
        isSearching={search.isSearching}
        key={show + text}
        application={application}
        rows={rows}
        machines={machines}
        failures={check.failures}
      />
      <small>
        {table.environments.map(
          ({ name, ownSchema }) =>
            ownSchema && (
              <>
                <bdi>{name}</bdi> has{" "}
                <a href={linkTo("keys", { key: ownSchema.key })}>its own schema</a>.{" "}
              </>
            ),
        )}
        <SchemaRemark
          application={application}
          uncheckedCount={check.data?.uncheckedCount}
          error={check.error}
        />
      </small>
    </>
  );
}

function Notices({ application: { table, schemaKey } }: { application: Application }) {
  const { environments, schema, rows, rowCount } = table;
  const tooLarge = new Set(
    environments.flatMap(({ unread }) =>
      unread.filter(({ why }) => why === "too-large").map(({ prefix }) => prefix),
    ),
  );
  return (
    <>
      {environments
        .filter(({ refusal }) => refusal !== undefined)
        .map(({ name, refusal }) => (
          <p class="notice bad">
            <code>render</code> refuses to write the file of <b>{name}</b>: {refusal}.
          </p>
        ))}
      {environments
        .filter(({ emptyPrefixes }) => emptyPrefixes.length > 0 && rows.length > 0)
        .map(({ name, emptyPrefixes }) => (
          <p class="notice bad">
            <code>render</code> refuses to write the file of <b>{name}</b>, because there are no
            keys in <span class="key">{emptyPrefixes.join(", ")}</span>.
          </p>
        ))}
      {schema.problem !== undefined && (
        <p class="notice warn">
          Nothing is checked, because <KeyLink name={schemaKey} /> cannot be used: {schema.problem}.
        </p>
      )}
      {environments.map(
        ({ name, ownSchema }) =>
          ownSchema?.problem !== undefined && (
            <p class="notice warn">
              Nothing is checked in <b>{name}</b>, because <KeyLink name={ownSchema.key} /> cannot
              be used: {ownSchema.problem}.
            </p>
          ),
      )}
      {tooLarge.size > 0 && (
        <p class="notice warn">
          The table reads at most {counted(table.keysMax, "key")} or 32 MiB, so it leaves out{" "}
          <span class="key">{[...tooLarge].join(", ")}</span>. Browse them under{" "}
          <a href="#keys">Keys</a>.
        </p>
      )}
      {rowCount > rows.length && (
        <p class="notice warn">
          Only the first {rows.length.toLocaleString("en")} of {counted(rowCount, "setting")} are
          listed. Find the others under <a href="#keys">Keys</a>.
        </p>
      )}
    </>
  );
}

function SchemaRemark(props: {
  application: Application;
  uncheckedCount: number | undefined;
  error: string | undefined;
}) {
  const { application, uncheckedCount = 0, error } = props;
  const { schemaKey, table } = application;
  if (table.schema.state === "broken") return null;
  if (table.environments.every(({ ownSchema }) => ownSchema !== undefined)) return null;
  if (table.schema.state === "not-readable")
    return <>Nothing is checked, because you may not read this application's schema.</>;
  if (table.schema.state === "fine")
    return (
      <>
        Changes are checked against <a href={linkTo("keys", { key: schemaKey })}>the schema</a>.
        {uncheckedCount > 0 && ` ${counted(uncheckedCount, "stored value")} could not be checked.`}
        {error !== undefined && ` The stored values could not be checked. ${error}`}
      </>
    );
  return (
    <>
      {hasOwnSchemas(table)
        ? "The other environments have none, and are not checked."
        : "Nothing is checked, because this application has no schema."}{" "}
      <Action
        action="put"
        args={{ key: schemaKey, text: "", encoding: "text", lease: "", modRevision: 0 }}
        writes={[schemaKey]}
        title="Add a JSON Schema"
        fields={[valueField]}
        needsPreview
        class="quiet"
      />
    </>
  );
}

interface TableProps {
  readonly application: Application;
  readonly rows: readonly Row[];
  readonly machines: readonly MachineSummary[];
  readonly failures: Failures;
  readonly isSearching: boolean;
}

function whyEmpty({ rows, environments }: ShownTable): string {
  if (rows.length > 0) return "No setting matches.";
  return environments.some(({ unread }) => unread.length > 0)
    ? "There are no settings here that you may read."
    : "These prefixes have no settings yet.";
}

function Table({ application, rows, machines, failures, isSearching }: TableProps) {
  const { name, table } = application;
  const [shownCount, setShownCount] = useState(rowsAtOnce);
  // The machines are polled, and the rows must not be drawn again each time.
  const body = useMemo(
    () =>
      rows
        .slice(0, shownCount)
        .map((row) => (
          <SettingRow key={row.id} application={application} row={row} failures={failures} />
        )),
    [table, rows, shownCount, failures],
  );
  const isWide = table.environments.length > fittingColumnsMax;
  return (
    <div
      class={isWide ? "card matrix wide" : "card matrix"}
      style={{ "--environments": table.environments.length }}
    >
      <table class="settings" aria-label={`Settings of ${name}`}>
        <thead>
          <tr>
            <th scope="col">Setting</th>
            {table.environments.map((environment, at) => (
              <th scope="col">
                <EnvironmentName
                  name={environment.name}
                  isLast={at === table.environments.length - 1 && !table.isShared}
                />
                <span class="prefixes">
                  {environment.prefixes.map((prefix) => (
                    <a class="key" href={linkTo("keys", { prefix })}>
                      {prefix}
                      {environment.emptyPrefixes.includes(prefix) && " (empty)"}
                    </a>
                  ))}
                  {environment.secrets !== undefined && !environment.hasUnreadSecrets && (
                    <a class="key" href={linkTo("keys", { prefix: environment.secrets })}>
                      {environment.secrets}
                    </a>
                  )}
                </span>
                <MachineCount
                  summary={machines.find((each) => each.environment === environment.name)}
                />
              </th>
            ))}
          </tr>
        </thead>
        <tbody>{body}</tbody>
      </table>
      {rows.length === 0 && <p class="empty">{isSearching ? "Searching…" : whyEmpty(table)}</p>}
      {rows.length > shownCount && (
        <button class="more" data-stop onClick={() => setShownCount(shownCount + 2 * rowsAtOnce)}>
          Show more: {counted(rows.length - shownCount, "setting")} left
        </button>
      )}
    </div>
  );
}

function ImportSettings({ table: { environments, definition } }: Pick<Application, "table">) {
  const own = environments.map(({ prefixes }) => prefixes.at(-1)!);
  const all = new Set([...own, ...environments.flatMap(({ prefixes }) => prefixes)]);
  const prefixes = [...all].filter((prefix) => mayWriteSome({ prefix }));
  if (prefixes.length === 0) return null;
  return (
    <ImportButton prefix={prefixes[0]!} prefixes={prefixes} separator={definition.separator} />
  );
}
