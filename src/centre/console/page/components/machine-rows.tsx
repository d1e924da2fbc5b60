// A count of machines, and the machines with their outcomes.
import type { ComponentChildren } from "preact";
import type { MachineList, ShownVerdict } from "../../server/index.ts";
import { KeyLink } from "./basics.tsx";

type Row = MachineList["rows"][number];

/** The ended machines are named wherever the count is shown. */
export const Count = ({ verdict }: { verdict: ShownVerdict }) => (
  <>
    <b class={`dot ${verdict.tone}`}>{verdict.headline}</b>
    {verdict.endedText && <span class="ended"> {verdict.endedText}</span>}
  </>
);

interface RowOptions {
  readonly isDetailed?: boolean;
  readonly actionOf?: ((row: Row) => ComponentChildren) | undefined;
}

const MachineRow = ({ row, isDetailed = false, actionOf }: RowOptions & { row: Row }) => (
  <li>
    <b class="key">{row.name}</b>
    <span class={`badge ${row.tone}`}>{row.outcome}</span>
    <div>
      {row.reason}
      {row.keys.length > 0 && (
        <p class="row links">
          {row.keys.map((key) => (
            <KeyLink name={key} />
          ))}
        </p>
      )}
      {isDetailed && row.file && (
        <p class="muted">
          <span class="key">{row.file}</span> on <span class="key">{row.host}</span>
          {row.prefixes.length > 0 && ", from "}
          <span class="key">{row.prefixes.join(" ")}</span>
        </p>
      )}
      {actionOf?.(row)}
    </div>
  </li>
);

export function MachineRows({
  rows,
  count,
  isDetailed = false,
  actionOf,
}: MachineList & RowOptions) {
  if (count === 0) return null;
  const sharesName = (row: Row): boolean =>
    rows.some((other) => other !== row && other.name === row.name);
  return (
    <>
      <ul class="machines">
        {rows.map((row) => (
          <MachineRow row={row} isDetailed={isDetailed || sharesName(row)} actionOf={actionOf} />
        ))}
      </ul>
      {count > rows.length && (
        <p class="muted">And {(count - rows.length).toLocaleString("en")} more.</p>
      )}
    </>
  );
}

export const CountNotes = ({ verdict }: { verdict: ShownVerdict }) => (
  <>
    {verdict.running + verdict.exceptions.count === 0 && (
      <p class="muted">
        A machine reports if it runs <code>quorate render --app APP --env ENV --watch</code>.
      </p>
    )}
    {verdict.mayBeMore && (
      <p class="muted">Your roles or a limit hide some statuses, so there may be more machines.</p>
    )}
  </>
);
