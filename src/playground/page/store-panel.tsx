// Every record of the selected member's MVCC store, newest first.
import { useComputed } from "@preact/signals";
import { nameOf } from "../engine/actions.ts";
import { Card, classes, type Props, Scroll } from "./parts.tsx";

export function StorePanel({ player }: Props) {
  const member = player.selected.value;
  const { revision, compactedRevision } = player.members.value[member]!;
  const compacted = compactedRevision > 0 ? ` · compacted at ${compactedRevision}` : "";
  return (
    <Card
      player={player}
      name="store"
      title={`Store of ${nameOf(member)}`}
      aside={`revision ${revision}${compacted}`}
    >
      <Versions player={player} />
    </Card>
  );
}

function Versions({ player }: Props) {
  const versions = useComputed(() => player.members.value[player.selected.value]!.versions).value;
  if (versions.length === 0) return <p class="empty">No keys. Each applied put adds a record.</p>;
  const newest = new Map(versions.map(({ key, revision }) => [key, revision]));
  return (
    <Scroll label="Versions">
      <table>
        <thead>
          <tr>
            {["revision", "key", "value", "version"].map((name) => (
              <th>{name}</th>
            ))}
          </tr>
        </thead>
        <tbody>
          {versions.toReversed().map(({ revision, key, value, version }) => (
            <tr
              key={revision}
              class={classes(newest.get(key) === revision && version > 0 && "current")}
            >
              <td>{revision}</td>
              <td>{key}</td>
              <td>{value ?? <em>deleted</em>}</td>
              <td>
                {version || "–"}{" "}
                {newest.get(key) === revision && version > 0 && <small>current</small>}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </Scroll>
  );
}
