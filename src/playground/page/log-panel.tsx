// The members' Raft logs, one above the other.
import { useLayoutEffect, useRef } from "preact/hooks";
import { nameOf } from "../engine/actions.ts";
import type { MemberView } from "../engine/recording.ts";
import { Card, classes, Legend, type Props, Scroll, termClass } from "./parts.tsx";

const columnsMin = 14;
const columnsMax = 60;
const states = {
  unsynced: "in memory",
  synced: "on disk",
  committed: "committed",
  trimmed: "trimmed",
};

export function LogPanel({ player }: Props) {
  const members = player.members.value;
  const lastIndex = Math.max(...members.map((view) => view.lastIndex));
  const first = Math.max(1, lastIndex - columnsMax + 1);
  const indexes = Array.from(
    { length: Math.max(columnsMin, lastIndex - first + 1) },
    (_, at) => first + at,
  );
  const table = useRef<HTMLTableElement>(null);
  useLayoutEffect(() => showColumn(table.current!, lastIndex - first + 1), [lastIndex]);
  return (
    <Card player={player} name="log" title="Raft log" aside="each term has a colour">
      <Scroll label="Log entries">
        <table ref={table}>
          <thead>
            <tr>
              <th>index</th>
              {indexes.map((index) => (
                <th class={classes(index > lastIndex && "future")}>{index}</th>
              ))}
              <th class="commit">commit</th>
              <th class="revision">revision</th>
            </tr>
          </thead>
          <tbody>
            {members.map((view, member) => (
              <tr class={view.role}>
                <th scope="row">{nameOf(member)}</th>
                {indexes.map((index) => (
                  <td>
                    <Cell view={view} index={index} />
                  </td>
                ))}
                <td class="commit">{view.commitIndex}</td>
                <td class="revision">{view.revision}</td>
              </tr>
            ))}
          </tbody>
        </table>
      </Scroll>
      <Legend items={{ "setup committed": "setup", ...states }} />
    </Card>
  );
}

/** Scrolls until the column is next to the two columns that are pinned on the right. */
function showColumn(table: HTMLTableElement, column: number): void {
  const edges = (cell: Element): DOMRect => cell.getBoundingClientRect();
  const hidden =
    edges(table.rows[0]!.cells[column]!).right - edges(table.querySelector(".commit")!).left;
  table.parentElement!.scrollBy(hidden, 0);
}

function Cell({ view, index }: { view: MemberView; index: number }) {
  if (index < view.firstIndex)
    return (
      <div
        class="entry trimmed"
        title="This entry was trimmed from the log. Only its effect on the store remains."
      />
    );
  const entry = view.log[index - view.firstIndex];
  if (entry === undefined) return <div class="entry absent" />;
  const state =
    index > view.syncedIndex ? "unsynced" : index > view.commitIndex ? "synced" : "committed";
  const title = `Entry ${index}, term ${entry.term}, ${states[state]}: ${entry.text}`;
  return (
    <div
      class={classes("entry", state, termClass(entry.term), !entry.label && "setup")}
      role="img"
      title={title}
    >
      {entry.label && (
        <>
          <span>{entry.label}</span>
          <small>term {entry.term}</small>
        </>
      )}
    </div>
  );
}
