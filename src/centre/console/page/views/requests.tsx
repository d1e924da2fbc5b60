// The open change requests and the decisions, or one of them.
import type { ComponentChildren } from "preact";
import { useLayoutEffect, useState } from "preact/hooks";
import type { RequestSummary } from "../../server/index.ts";
import type { Answer, Arguments } from "../api.ts";
import { Action } from "../components/action-dialog.tsx";
import { Heading, More, Pending } from "../components/basics.tsx";
import { Canaries } from "../components/canary.tsx";
import { CanaryList } from "../components/canary-list.tsx";
import { DeliveryLink } from "../components/delivery.tsx";
import { EditTitle, SideBySide } from "../components/edits.tsx";
import { EffectiveChanges, Findings, hasSecretEffects, Reached } from "../components/effects.tsx";
import { Lingering } from "../components/lingering.tsx";
import { optionalReasonField, reasonField } from "../components/reason-field.tsx";
import { Reasons } from "../components/reasons.tsx";
import { Released } from "../components/released.tsx";
import { announce, announceError } from "../components/toast.tsx";
import { refresh, useCall } from "../loading.ts";
import { linkTo, setting } from "../route.ts";

type Open = NonNullable<NonNullable<Answer<"changeRequest">>["open"]>;

export function Requests() {
  const id = setting("id");
  return (
    <>
      <Heading
        title="Requests"
        hint="Request a change when you edit or promote keys. It is written when somebody approves it."
      >
        {id !== "" && <a href="#requests">All requests</a>}
        <button onClick={refresh}>Refresh</button>
      </Heading>
      {id !== "" && <OneRequest key={id} id={id} />}
      {id === "" && <Lingering />}
      {id === "" && <CanaryList />}
      {id === "" &&
        (["open", "decided"] as const).map((list) => (
          <section class="stack" aria-label={lists[list].title}>
            <h2>{lists[list].title}</h2>
            <ListPage list={list} />
          </section>
        ))}
    </>
  );
}

const lists = {
  open: { title: "Open requests", empty: "There are no open requests that you may see." },
  decided: { title: "Decisions", empty: "There are no decisions that you may see." },
};

function ListPage({ list, cursor }: Arguments<"requests">) {
  const loaded = useCall(
    "requests",
    { list, cursor },
    { everyMs: 10_000, pollsWhile: () => cursor === undefined },
  );
  if (loaded.data === undefined) return <Pending {...loaded} />;
  const { items, next, advice } = loaded.data;
  if (advice !== undefined) return <p class="notice accent">{advice}</p>;
  return (
    <>
      {items.length === 0 && <p class="card empty">{lists[list].empty}</p>}
      {items.map((summary) => (
        <SummaryCard key={summary.id} summary={summary}>
          <a href={linkTo("requests", { id: summary.id })} data-stop>
            {list === "open" ? "Review" : "Details"}
          </a>
        </SummaryCard>
      ))}
      {next && (
        <More label="Show older ones">
          <ListPage list={list} cursor={next} />
        </More>
      )}
    </>
  );
}

const tones = {
  open: "accent",
  outdated: "warn",
  applied: "good",
  undone: "warn",
  rejected: "bad",
  invalid: "bad",
};

function SummaryCard({
  summary,
  children,
}: {
  summary: RequestSummary;
  children?: ComponentChildren;
}) {
  const { id, keys, lines, problem } = summary;
  const state = summary.isUndone === true ? "undone" : summary.state;
  const copyLink = (): Promise<void> =>
    navigator.clipboard
      .writeText(new URL(linkTo("requests", { id }), location.href).href)
      .then(() => announce("The link was copied."), announceError);
  return (
    <article class="card edits" aria-label={id}>
      <div class="row">
        <span class={`badge ${tones[state]}`}>{state}</span>
        <b class="key grow">{keys || id}</b>
        <button class="quiet" onClick={copyLink}>
          Copy link
        </button>
        {children}
      </div>
      <Reasons lines={lines} showsTimes />
      {state === "outdated" && (
        <small>A key changed after it was requested, so it must be requested again.</small>
      )}
      {summary.failedCanaries && (
        <p class="dot bad">Its canary has failed on {summary.failedCanaries.join(", ")}.</p>
      )}
      {problem && <p class="notice warn">{problem}</p>}
    </article>
  );
}

/**
 * Remembers the digest that was shown first, until the user asks for a new review. It is kept in the
 * browser's history entry, so that it also outlasts a reload, a new sign-in and the back button.
 */
function useReviewed(id: string, open: Open | undefined) {
  const digest = open?.digest;
  const saved = history.state as { id: string; reviewed: string | undefined } | null;
  const [reviewed, setReviewed] = useState(saved?.id === id ? saved.reviewed : undefined);
  // The user has seen their own renewal in its preview.
  const [renewedAt, setRenewedAt] = useState<number>();
  const isOwn = open !== undefined && open.revision === renewedAt;
  useLayoutEffect(() => {
    if (isOwn) setRenewedAt(undefined);
    if (reviewed === undefined || isOwn) setReviewed(digest);
    else history.replaceState({ id, reviewed }, "");
  }, [reviewed, digest, isOwn]);
  return {
    setRenewedAt,
    hasChanged: !isOwn && digest !== undefined && reviewed !== undefined && digest !== reviewed,
    reviewAgain: (): void => setReviewed(digest),
  };
}

const ChangedNotice = ({ onReview }: { onReview: () => void }) => (
  <p class="notice bad row" role="alert">
    <span class="grow">
      This request or one of its keys changed after you opened it. Check every value again.
    </span>
    <button onClick={onReview}>Review again</button>
  </p>
);

/** `missing` names the grants without which a decision cannot be told from a withdrawal. */
const Closed = ({ id, missing }: { id: string; missing: string | undefined }) => (
  <>
    <p class="card empty">
      {missing === undefined
        ? "This request was withdrawn, or its record no longer exists."
        : `This request is no longer open. To see decisions, you need ${missing}.`}
    </p>
    <Lingering id={id} />
  </>
);

function OneRequest({ id }: { id: string }) {
  const [showsSecrets, setShowsSecrets] = useState(false);
  const [hasUndone, setUndone] = useState(false);
  const loaded = useCall("changeRequest", { id, showsSecrets });
  const { hasChanged, reviewAgain, setRenewedAt } = useReviewed(id, loaded.data?.open);
  if (hasChanged) return <ChangedNotice onReview={reviewAgain} />;
  if (loaded.data === undefined) return <Pending {...loaded} />;
  if (loaded.data?.summary === undefined) return <Closed id={id} missing={loaded.data?.missing} />;
  const { summary, open, revision, uncheckedRevision, mayUndo } = loaded.data;
  const isUndone = hasUndone || summary.isUndone === true;
  return (
    <div class="stack" aria-busy={loaded.isLoading}>
      <Reached effects={open?.effects} />
      <SummaryCard summary={summary} />
      <Findings effects={open?.effects} />
      {revision !== undefined && !isUndone && (
        <Released
          verb="Applied"
          revision={revision}
          onUndone={mayUndo ? () => setUndone(true) : undefined}
        />
      )}
      {uncheckedRevision !== undefined && (
        <p class="notice accent row">
          <span class="grow">
            This decision was stored in revision {uncheckedRevision}. It cannot be checked or undone
            here, because that history is compacted or you may not read it.
          </span>
          <DeliveryLink selection={{ prefix: "" }} revision={uncheckedRevision} />
        </p>
      )}
      {summary.state === "rejected" && <Lingering id={id} />}
      {isUndone && <p class="notice accent">This change was undone. Its decision is kept.</p>}
      {open?.forbidden.approve && summary.problem === undefined && (
        <p class={open.isRefused ? "notice bad" : "muted"}>
          {!open.isRefused &&
            "This request is waiting for approval. Send its link to somebody who may approve it. "}
          {open.forbidden.approve}
        </p>
      )}
      {open && (
        <div class="row">
          <Buttons id={id} open={open} showsSecrets={showsSecrets} onRenewed={setRenewedAt} />
          {(open.edits.some(({ isSecret }) => isSecret) || hasSecretEffects(open.effects)) && (
            <button class="quiet" onClick={() => setShowsSecrets(!showsSecrets)}>
              {showsSecrets ? "Hide secrets" : "Show secrets"}
            </button>
          )}
        </div>
      )}
      {open && (
        <Canaries
          id={id}
          digest={open.digest}
          showsSecrets={showsSecrets}
          mayStart={!open.forbidden.approve}
        />
      )}
      {open && open.edits.length > 0 && <Differences edits={open.edits} />}
      <EffectiveChanges effects={open?.effects} />
    </div>
  );
}

interface ButtonsProps {
  readonly id: string;
  readonly open: Open;
  readonly showsSecrets: boolean;
  readonly onRenewed: (revision: number | undefined) => void;
}

function Buttons({ id, open, showsSecrets, onRenewed }: ButtonsProps) {
  const { digest, forbidden, reason, isOutdated } = open;
  const args = { id, digest, showsSecrets, reason: "" };
  return (
    <>
      {!forbidden.approve && (
        <Action
          action="approveRequest"
          args={args}
          title="Approve the request"
          fields={[optionalReasonField]}
          needsPreview
          class="primary"
          onCancel={refresh}
        >
          Approve
        </Action>
      )}
      {isOutdated && !forbidden.withdraw && (
        <Action
          action="renewRequest"
          args={{ ...args, reason }}
          title="Request again"
          onDone={(_, { revision }) => onRenewed(revision)}
          fields={[reasonField]}
          needsPreview
          onCancel={refresh}
        />
      )}
      {!forbidden.reject && (
        <Action
          action="rejectRequest"
          args={args}
          title="Reject the request"
          fields={[reasonField]}
          needsPreview
          isDangerous
          onCancel={refresh}
        >
          Reject
        </Action>
      )}
      {!forbidden.withdraw && (
        <Action
          action="withdrawRequest"
          args={args}
          title="Withdraw the request"
          onCancel={refresh}
        >
          Withdraw
        </Action>
      )}
    </>
  );
}

const sides = ["Stored now", "Requested"] as const;

const Differences = ({ edits }: Pick<Open, "edits">) => (
  <>
    <div class="halves sides wide-only">
      {sides.map((side) => (
        <h2>{side}</h2>
      ))}
    </div>
    {edits.map((edit) => (
      <article key={edit.key} class="card edits" aria-label={edit.key}>
        <EditTitle edit={edit} isPlanned />
        <SideBySide lines={edit.lines} labels={sides} />
        {edit.isCut && <small>This difference is shortened. The approval shows all of it.</small>}
      </article>
    ))}
  </>
);
