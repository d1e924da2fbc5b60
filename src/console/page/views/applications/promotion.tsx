// Promotes stored keys from one environment's last prefix to that of the next.
import { useCallback } from "preact/hooks";
import type { ShownApplication as Application, ShownTable } from "../../../server/index.ts";
import { Choice, counted, Pending } from "../../components/basics.tsx";
import { useCall } from "../../loading.ts";
import { changeSettings, setting } from "../../route.ts";
import { Comparison } from "../environments.tsx";
import { MarkButton } from "./mark-button.tsx";

type Row = ShownTable["rows"][number];

const explainedMax = 100;

/** Says why promoting keys cannot give the target the source's value. `to` is the target's column. */
function whyNotPromotable(
  { environments }: ShownTable,
  { cells }: Row,
  to: number,
): string | undefined {
  const source = cells[to - 1]!;
  const target = cells[to]!;
  if (!target.differsFromPrevious) return undefined;
  if (source.state === "set")
    return (
      source.inheritedFrom &&
      `${environments[to - 1]!.name} inherits it from ${source.inheritedFrom}`
    );
  return target.state === "set" && target.inheritedFrom !== undefined
    ? `${environments[to]!.name} inherits it from ${target.inheritedFrom}`
    : undefined;
}

function Inherited({ table, to }: { table: ShownTable; to: number }) {
  const rows = table.rows.flatMap((row) => {
    const why = whyNotPromotable(table, row, to);
    return why === undefined ? [] : [{ name: row.name, why }];
  });
  if (rows.length === 0) return null;
  return (
    <section class="card edits" aria-label="Inherited differences">
      <h2>{counted(rows.length, "inherited value")} cannot be selected</h2>
      <p class="muted">
        A promotion copies only the keys of{" "}
        <span class="key">{table.environments[to - 1]!.prefixes.at(-1)}</span>. Edit these under
        Settings instead.
      </p>
      {rows.slice(0, explainedMax).map(({ name, why }) => (
        <p class="altered">
          <span class="key">{name}</span>
          <span>{why}</span>
        </p>
      ))}
      {rows.length > explainedMax && <p class="muted">And {rows.length - explainedMax} more.</p>}
    </section>
  );
}

export function Promotion({ application }: { application: Application }) {
  const { name, definitionKey, table } = application;
  const { environments } = table;
  const to = Math.max(
    1,
    environments.findIndex((each) => each.name === setting("to")),
  );
  const steps = environments.slice(1).map((each, at) => `${environments[at]!.name} → ${each.name}`);
  const source = environments[to - 1]!.prefixes.at(-1)!;
  const target = environments[to]!.prefixes.at(-1)!;
  const loaded = useCall(
    "environments",
    { source, target, start: 0 },
    { isEnabled: source !== target },
  );
  const page =
    loaded.data?.source === source && loaded.data.target === target ? loaded.data : undefined;
  const ItemAction = useCallback(
    ({ item }: { item: { key: string; differsOnPurpose: boolean } }) => (
      <MarkButton
        application={{ name, definitionKey }}
        setting={item.key}
        differsOnPurpose={item.differsOnPurpose}
      />
    ),
    [name],
  );
  return (
    <>
      <Choice
        label="Promote"
        options={steps}
        chosen={steps[to - 1]!}
        onChoice={(step) => changeSettings({ to: environments[steps.indexOf(step) + 1]!.name })}
      />
      {source === target ? (
        <p class="notice accent">
          Both environments end with the prefix <span class="key">{source}</span>, so they share its
          keys, and there is nothing to promote.
        </p>
      ) : (
        <Pending data={page} error={loaded.error} />
      )}
      {page && (
        <div class="stack" aria-busy={loaded.isLoading}>
          <Comparison key={JSON.stringify([source, target])} page={page} ItemAction={ItemAction} />
        </div>
      )}
      <Inherited table={table} to={to} />
    </>
  );
}
