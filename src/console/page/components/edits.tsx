// Differences between values.
import type { ComponentChildren } from "preact";
import type { Edit } from "../../server/index.ts";
import type { DiffLine } from "../../../operations/values/index.ts";
import { counted, KeyLink } from "./basics.tsx";

const tones = { created: "good", changed: "accent", deleted: "bad" };
const plannedWords = { created: "create", changed: "change", deleted: "delete" };

function Line({ line }: { line: DiffLine | undefined }) {
  if (line === undefined) return <div class="line filler" />;
  const [lead, differing, tail] = line.parts;
  return (
    <div class={`line ${line.kind}`}>
      {lead}
      {differing && <mark>{differing}</mark>}
      {tail}
    </div>
  );
}

export const DiffLines = ({ lines }: { lines: readonly DiffLine[] }) =>
  lines.length === 1 && lines[0]!.parts.join("") === "" ? (
    <small>empty value</small>
  ) : (
    <div class="diff">
      {lines.map((line) => (
        <Line line={line} />
      ))}
      {lines.length === 0 && <div class="line gap">same value as before</div>}
    </div>
  );

export const EditTitle = ({
  edit: { kind, key, note },
  isPlanned = false,
}: {
  edit: Edit;
  isPlanned?: boolean;
}) => (
  <div class="edit-title">
    <span class={`badge ${tones[kind]}`}>{isPlanned ? plannedWords[kind] : kind}</span>
    {isPlanned ? <span class="key">{key}</span> : <KeyLink name={key} />}
    {note && <small class="note">{note}</small>}
  </div>
);

/** The first of `count` edits. */
export const Edits = ({
  edits,
  count,
  children,
}: {
  children?: ComponentChildren;
  edits: readonly Edit[];
  count: number;
}) => (
  <div class="edits">
    {children}
    {edits.map((edit) => (
      <>
        <EditTitle edit={edit} />
        <DiffLines lines={edit.lines} />
      </>
    ))}
    {count > edits.length && <p class="muted">and {counted(count - edits.length, "more key")}</p>}
  </div>
);

/** The added lines are on the right, unless `isMirrored`. */
export function SideBySide({
  lines,
  isMirrored = false,
}: {
  lines: readonly DiffLine[];
  isMirrored?: boolean;
}) {
  if (lines.length === 0) return <div class="diff line gap">same value on both sides</div>;
  const left: (DiffLine | undefined)[] = [];
  const right: (DiffLine | undefined)[] = [];
  const level = (): void => void (left.length = right.length = Math.max(left.length, right.length));
  for (const line of lines) {
    if (line.kind === "same" || line.kind === "gap") level();
    if (line.kind !== "added") left.push(line);
    if (line.kind !== "removed") right.push(line);
  }
  level();
  return (
    <div class="diff halves">
      {Array.from(left, (line, at) => (
        <>
          <Line line={isMirrored ? right[at] : line} />
          <Line line={isMirrored ? line : right[at]} />
        </>
      ))}
    </div>
  );
}
