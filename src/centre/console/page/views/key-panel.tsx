// One key: its value and its history.
import { useState } from "preact/hooks";
import { humanSize } from "../../../../base/index.ts";
import type { Format } from "../../../values/index.ts";
import { type Answer, call, download } from "../api.ts";
import { useCall } from "../loading.ts";
import { Action } from "../components/action-dialog.tsx";
import { RecordedAuthor, useAuthors } from "../components/authors.tsx";
import { Choice, CopyCommand, Icon, More, Pending } from "../components/basics.tsx";
import { DeliveryLink } from "../components/delivery.tsx";
import { DiffLines } from "../components/edits.tsx";
import { Feed, PauseButton, useFeed } from "../components/feed.tsx";
import { type Field, respellInEditor } from "../components/fields.tsx";
import { VisibleEnds } from "../components/spaces.tsx";
import { ChangeTime } from "../components/time.tsx";
import { announceError } from "../components/toast.tsx";
import { WaitingMark } from "../components/waiting.tsx";
import { isRoot, readsEverything } from "../rights.ts";
import { linkTo } from "../route.ts";
import { ExportButtons, MoveButtons } from "./transfer.tsx";
import { Revealable } from "../components/secrets.tsx";
import { Reasons } from "../components/reasons.tsx";

export const valueField: Field = { name: "text", label: "Value", input: "editor" };
export const leaseField: Field = {
  name: "lease",
  label: "Lease ID",
  placeholder: "none",
  isOptional: true,
};

/** Laying out megabytes of text at once would freeze the tab. */
const shownCharactersMax = 50_000;

export function KeyPanel({ name }: { name: string }) {
  const selection = { key: name };
  const [format, setFormat] = useState<Format>();
  const feed = useFeed({ selection });
  const newest = feed.data?.items[0]?.revision;
  const [showsSecrets, setShowsSecrets] = useState(false);
  const isFollowed = !feed.isPaused && !feed.isStale;
  const loaded = useCall(
    "value",
    { key: name, format, showsSecrets },
    { version: newest, freshness: isFollowed ? "fixed" : "onRequest" },
  );
  const value = loaded.data;
  return (
    <div class="stack">
      <section class="card stack" aria-label="Current value">
        <div class="row">
          <h2 class="key grow">
            <VisibleEnds text={name} showsStart />
          </h2>
          <WaitingMark name={name} />
          {value && <ValueButtons name={name} value={value} />}
        </div>
        <Pending {...loaded} />
        {value === null && <p class="notice warn">This key does not currently exist.</p>}
        {value && (
          <ValueView name={name} value={value} onFormat={setFormat} onShow={setShowsSecrets} />
        )}
      </section>
      <div class="row">
        <h2>History</h2>
        <small class="grow">Restore sets the key to the value it had after that change.</small>
        <PauseButton feed={feed} />
      </div>
      <Feed
        feed={feed}
        empty="The history contains no changes to this key."
        oldest={(compactedAt) => <OldestVersion name={name} compactedAt={compactedAt} />}
        buttons={({ revision, edits }) =>
          revision === newest || edits[0]?.kind === "deleted" ? (
            <Action
              action="undo"
              args={{ selection, revision }}
              title={`Undo revision ${revision}`}
            >
              <Icon name="undo" />
              Undo
            </Action>
          ) : (
            <>
              <RestoreButton name={name} revision={revision} />
              <a href={linkTo("compare", { key: name, from: revision })}>Compare</a>
            </>
          )
        }
      />
    </div>
  );
}

const RestoreButton = ({ name, revision }: { name: string; revision: number }) => (
  <Action
    action="revert"
    args={{ selection: { key: name }, to: revision }}
    title={`Restore the value of revision ${revision}`}
  >
    Restore
  </Action>
);

function OldestVersion({ name, compactedAt }: { name: string; compactedAt: number }) {
  const loaded = useCall("oldestVersion", { key: name, compactedAt });
  const changes = loaded.data ? [{ ...loaded.data, key: name }] : [];
  const { whyNone, authorOf } = useAuthors(changes);
  if (!loaded.data) return <Pending {...loaded} />;
  const { revision, time } = loaded.data;
  return (
    <article class="card change" aria-label={`Revision ${revision}`}>
      <div class="when">
        <b>Rev {revision}</b>
        {time && <ChangeTime {...time} />}
        <RecordedAuthor author={authorOf(changes[0]!)} />
        {whyNone && <small title={whyNone}>no author</small>}
      </div>
      <div class="edits">
        <Reasons lines={loaded.data.reasons} />
        <p class="muted">Oldest available version</p>
        <Revealable edit={changes[0]!} sides={{ after: { key: name, revision: compactedAt } }}>
          {(lines) => <DiffLines lines={lines} />}
        </Revealable>
      </div>
      <div class="change-buttons">
        <RestoreButton name={name} revision={revision} />
        <DeliveryLink selection={{ key: name }} revision={revision} />
      </div>
    </article>
  );
}

interface ValueProps {
  readonly name: string;
  readonly value: NonNullable<Answer<"value">>;
}

function editArguments(key: string, value: Answer<"value">) {
  if (value === null) throw new Error(`${key} no longer exists.`);
  const { draft = { encoding: "text", text: "" } as const, lease, modRevision } = value;
  return { key, ...draft, lease, modRevision, opened: { ...draft, lease } };
}

/** The page does not have a hidden value until the user asks for it, so a button that calls this must say "Show". */
export const loadEditArguments = async (key: string) =>
  editArguments(key, await call("value", { key, showsSecrets: true }));

const ValueButtons = ({ name: key, value }: ValueProps) => (
  <div class="row">
    <Action
      action="put"
      args={editArguments(key, value)}
      loadArgs={value.draft ? undefined : () => loadEditArguments(key)}
      writes={[key]}
      title={`Edit ${key}`}
      verb="Save"
      fields={[valueField, leaseField]}
      respell={respellInEditor}
      // A stray key must not show a secret.
      aria-keyshortcuts={value.draft ? "e" : undefined}
    >
      {value.draft ? "Edit" : "Show and edit"}
    </Action>
    <MoveButtons selection={{ key }} />
    <Action
      action="remove"
      writes={[key]}
      args={{ selection: { key } }}
      title={`Delete ${key}`}
      isDangerous
    >
      Delete
    </Action>
  </div>
);

const ValueView = ({
  name,
  value,
  onFormat,
  onShow,
}: ValueProps & { onFormat: (format: Format) => void; onShow: (isShown: boolean) => void }) => (
  <>
    <div class="row links muted">
      <span>{humanSize(value.size)}</span>
      <span>Version {value.version}</span>
      <span>Created at rev {value.createRevision}</span>
      <span>Changed at rev {value.modRevision}</span>
      {value.lease && !readsEverything.value && <span>Lease {value.lease}</span>}
      {value.lease && readsEverything.value && (
        <a href={linkTo("leases", { text: value.lease })}>Lease {value.lease}</a>
      )}
      {isRoot() && <a href={linkTo("access", { key: name })}>Who may write?</a>}
    </div>
    <div class="row">
      {value.draft && (
        <Choice label="Format" options={value.formats} chosen={value.format} onChoice={onFormat} />
      )}
      {value.isSecret && (
        <button onClick={() => onShow(!value.draft)}>
          {value.draft ? "Hide" : "Show"} the value
        </button>
      )}
      <ExportButtons selection={{ key: name }} />
      <button
        class="quiet"
        onClick={() => call("valueAsFile", { key: name }).then(download, announceError)}
      >
        Download
      </button>
    </div>
    <pre
      key={value.format}
      class={value.format === "Hex" ? "value unwrapped" : "value"}
      tabIndex={0}
    >
      <LongText text={value.text} />
    </pre>
    {value.typeNote && <small>{value.typeNote}</small>}
    <CopyCommand commands={value.commands} />
  </>
);

export const LongText = ({
  text,
  length = shownCharactersMax,
}: {
  text: string;
  length?: number;
}) => (
  <>
    {text.slice(0, length)}
    {text.length > length && (
      <More label="Show more of the value">
        <LongText text={text.slice(length)} length={4 * length} />
      </More>
    )}
  </>
);
