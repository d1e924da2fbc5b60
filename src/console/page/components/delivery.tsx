// Says how many machines have a change, and names the others with their reasons.
import type { ComponentChildren } from "preact";
import { useRef, useState } from "preact/hooks";
import type { DeliveryRow, DeliverySummary, Selection } from "../../server/index.ts";
import { type Answer, stream } from "../api.ts";
import { useFollowing } from "../loading.ts";
import { linkTo } from "../route.ts";
import { Action } from "./action-dialog.tsx";
import { counted, KeyLink } from "./basics.tsx";

interface Change {
  readonly selection: Selection;
  readonly revision: number;
}

/** Inside another view, only this many rows are listed, so that the rest of the page stays visible. */
const openRowsMax = 8;

export const DeliveryLink = ({ selection, revision }: Change) => (
  <a href={linkTo("delivery", { ...selection, revision })}>Delivery</a>
);

function useDelivery(change: Change): Answer<"delivery"> | undefined {
  const [answer, setAnswer] = useState<Answer<"delivery">>();
  const digest = useRef<string | undefined>(undefined);
  const follow = async (abort: AbortSignal) => {
    for await (const next of stream("delivery", { ...change, digest: digest.current }, abort)) {
      setAnswer(next);
      if ("whyUnknown" in next) return "finished";
      digest.current ??= next.digest;
    }
    return "interrupted";
  };
  useFollowing(follow, (whyUnknown) => setAnswer({ whyUnknown }));
  return answer;
}

const keptFile = "It keeps its old settings.";

const states: Record<DeliveryRow["state"], readonly [tone: string, label: string, text: string]> = {
  gone: ["bad", "gone", "Its process has died or cannot reach the cluster."],
  "reload-failed": ["bad", "reload failed", "Its reload command fails, and is being retried."],
  unreachable: ["bad", "stale", `It cannot read the keys in time. ${keptFile}`],
  "read-refused": ["bad", "stale", `The cluster refuses to let it read the keys. ${keptFile}`],
  "no-keys": ["bad", "stale", `One of its prefixes has no keys. ${keptFile}`],
  "invalid-settings": ["bad", "stale", `The keys do not fit its format or its schema. ${keptFile}`],
  "check-failed": ["bad", "stale", `Its check command rejects the new content. ${keptFile}`],
  "write-failed": ["bad", "stale", "It cannot write its file."],
  stale: ["bad", "stale", keptFile],
  waiting: ["warn", "waiting", "It has not reported this change yet."],
  canary: ["warn", "canary", "It has a canary that replaces all or part of this change."],
  skipped: ["warn", "skipped", "Its --allow keeps all or part of this change out of its file."],
  overridden: ["warn", "overridden", "A later prefix overrides all or part of this change."],
  "no-effect": [
    "accent",
    "no effect",
    "It has read this change, and its settings stayed the same.",
  ],
  delivered: ["good", "delivered", ""],
  stopped: ["neutral", "stopped", "Its process was stopped, so it is not counted."],
};

function reasonOf({ state, hasChange, isFailing, staleCode }: DeliveryRow): string {
  const [, , text] = states[state];
  if (state === "gone" || state === "stopped") {
    const failure = staleCode === undefined ? "" : ` Last report: ${states[staleCode][2]}`;
    return `${text} It ${hasChange ? "had" : "had not"} reported this change.${failure}`;
  }
  return hasChange && isFailing ? `${text} It cannot deliver the current settings.` : text;
}

export function Dismiss({ name, dismissal }: Pick<DeliveryRow, "name" | "dismissal">) {
  if (dismissal === undefined) return null;
  const title = `Dismiss ${name}`;
  return (
    <Action
      action="dismiss"
      args={dismissal}
      writes={[dismissal.key]}
      title={title}
      aria-label={title}
      needsPreview
    >
      Dismiss
    </Action>
  );
}

function Row({ row, isDetailed }: { row: DeliveryRow; isDetailed: boolean }) {
  const [tone, label] = states[row.state];
  const keys = row.state === "skipped" ? row.skippedKeys : row.overriddenBy;
  return (
    <li>
      <b class="key">{row.name}</b>
      <span class={`badge ${tone}`}>{label}</span>
      <div>
        {reasonOf(row)}
        {(row.state === "skipped" || row.state === "overridden") && (
          <p class="row links">
            {keys.map((key) => (
              <KeyLink name={key} />
            ))}
          </p>
        )}
        {(isDetailed || row.sharesName || row.state === "no-effect") && (
          <p class="muted">
            <span class="key">{row.file}</span> on <span class="key">{row.host}</span>
            {row.prefixes.length > 0 && ", from "}
            <span class="key">{row.prefixes.join(" ")}</span>
          </p>
        )}
        <Dismiss name={row.name} dismissal={row.dismissal} />
      </div>
    </li>
  );
}

function Rows(props: { rows: readonly DeliveryRow[]; count: number; isDetailed: boolean }) {
  const { rows, count, isDetailed } = props;
  if (count === 0) return null;
  return (
    <>
      <ul class="machines">
        {rows.map((row) => (
          <Row row={row} isDetailed={isDetailed} />
        ))}
      </ul>
      {count > rows.length && (
        <p class="muted">And {(count - rows.length).toLocaleString("en")} more.</p>
      )}
    </>
  );
}

const isReplaced = ({ replaced, keys }: DeliverySummary): boolean => replaced.count === keys.count;

function headlineOf(summary: DeliverySummary): string {
  const { counts, hidesReports, exceptions, replaced } = summary;
  const { machines, having, skipping, overridden, unchanged } = counts;
  if (isReplaced(summary)) return "This change has been undone or replaced.";
  if (machines === 0) {
    const running = exceptions.count > 0 ? "running renderer" : "machine";
    const visible = hidesReports ? " that you may see" : "";
    return `Delivery is unknown. No ${running}${visible} reports on these keys.`;
  }
  const subject = `${having.toLocaleString("en")} of ${counted(machines, "machine")}`;
  const what = replaced.count === 0 ? "this change" : "the rest of this change";
  const sentence = `${subject}${hidesReports ? " that you may see" : ""} ${machines === 1 ? "has" : "have"} ${what}`;
  const limits = [
    skipping > 0 && `is skipped on ${counted(skipping, "machine")}`,
    overridden > 0 && `is overridden on ${counted(overridden, "machine")}`,
    unchanged > 0 && `had no effect on ${counted(unchanged, "machine")}`,
  ].filter(Boolean);
  return limits.length === 0 ? `${sentence}.` : `${sentence}, but it ${limits.join(" and ")}.`;
}

function toneOf({ counts, exceptions, isGreen }: DeliverySummary): string {
  if (counts.machines === 0) return "neutral";
  if (exceptions.rows.some(({ state }) => states[state][0] === "bad")) return "bad";
  if (counts.having < counts.machines) return "warn";
  return isGreen ? "good" : "accent";
}

function MissingRecords({ summary }: { summary: DeliverySummary }) {
  const { counts, overflows, mayMissDeaths } = summary;
  const moreCount = overflows.count - overflows.first.length;
  return (
    <>
      {overflows.first.map(({ name, dismissal }) => (
        <p class="row spread">
          <span>
            More than {overflows.limit} renderers have used the name <b class="key">{name}</b>, so
            one that has died may be missing from the count.
          </span>
          <Dismiss name={`the overflow of ${name}`} dismissal={dismissal} />
        </p>
      ))}
      {moreCount > 0 && <p>The same applies to {counted(moreCount, "more name")}.</p>}
      {mayMissDeaths && (
        <p class="muted">
          There is no lasting record of {counted(counts.unrecordedRenderers, "renderer")}, as with{" "}
          <code>--no-record</code>. If another like that has died, it may be missing from the count.
        </p>
      )}
    </>
  );
}

function Caveats({ summary }: { summary: DeliverySummary }) {
  const { counts, exceptions, invalid, hidesReports, isTruncated, historyStart, digest } = summary;
  const hasRenderers = counts.machines + exceptions.count > 0;
  return (
    <>
      {!hasRenderers && !isReplaced(summary) && (
        <p class="muted">
          A machine reports if it runs <code>quorate render --watch --report NAME</code>.
        </p>
      )}
      {hidesReports && (
        <p class="muted">
          Your roles let you read only some reports, so there may be more machines.
        </p>
      )}
      {summary.hidesOverrides && (
        <p class="muted">
          Some machines have a later prefix that could not be checked. It may override this change.
        </p>
      )}
      {summary.hidesCanaries && (
        <p class="muted">
          Some machines have a canary whose request could not be read. It may replace this change.
        </p>
      )}
      {summary.hidesSkipped && (
        <p class="muted">
          Some machines allow too many variables to report them. They may skip keys of this change.
        </p>
      )}
      {isTruncated && (
        <p class="muted">
          There are too many reports, so some machines are missing from the count.
        </p>
      )}
      {invalid.count > 0 && (
        <p class="muted">
          Not counted: {counted(invalid.count, "invalid report")}, such as{" "}
          <span class="key">{invalid.keys[0]}</span>
        </p>
      )}
      {digest === undefined && (
        <p class="muted">
          This revision is compacted. Only the keys that have not changed since are considered.
        </p>
      )}
      {hasRenderers && historyStart !== undefined && (
        <p class="muted">
          A renderer that was stopped before revision {historyStart} is not shown.
        </p>
      )}
    </>
  );
}

function Summary({ summary, isDetailed }: { summary: DeliverySummary; isDetailed: boolean }) {
  const { exceptions, delivered, keys } = summary;
  const open = isDetailed ? exceptions.rows : exceptions.rows.slice(0, openRowsMax);
  return (
    <>
      {isDetailed && (
        <p class="row links">
          {keys.first.map((key) => (
            <KeyLink name={key} />
          ))}
          {keys.count > keys.first.length &&
            `and ${counted(keys.count - keys.first.length, "more key")}`}
        </p>
      )}
      <Rows rows={open} count={exceptions.count} isDetailed={isDetailed} />
      {isDetailed && <Rows {...delivered} isDetailed />}
      <MissingRecords summary={summary} />
      <Caveats summary={summary} />
    </>
  );
}

function Replacement({ summary, selection }: { summary: DeliverySummary; selection: Selection }) {
  const { count, revision } = summary.replaced;
  if (revision === undefined) return null;
  return (
    <p>
      {!isReplaced(summary) &&
        `Later changes have replaced ${count.toLocaleString("en")} of its keys. `}
      <a href={linkTo("delivery", { ...selection, revision })}>
        See which machines have revision {revision}
      </a>
    </p>
  );
}

function Headline({ answer }: { answer: Answer<"delivery"> | undefined }) {
  if (answer === undefined) return <b class="dot neutral">Reading the machines' reports…</b>;
  if ("whyUnknown" in answer)
    return <b class="dot neutral">Delivery is unknown. {answer.whyUnknown}</b>;
  const { stoppedRenderers } = answer.counts;
  return (
    <>
      <b class={`dot ${toneOf(answer)}`}>{headlineOf(answer)}</b>{" "}
      {stoppedRenderers > 0 && (
        <span class="badge warn">{counted(stoppedRenderers, "stopped renderer")}</span>
      )}
    </>
  );
}

interface DeliveryProps extends Change {
  readonly isDetailed?: boolean;
  /** Shown above the delivery, unless a restore has taken the change back. */
  readonly children?: ComponentChildren;
}

/** Follows one change. The caller must give it a new `key` for another change. */
export function Delivery({ isDetailed = false, children, ...change }: DeliveryProps) {
  const answer = useDelivery(change);
  const summary = answer !== undefined && "counts" in answer ? answer : undefined;
  const hasRows = summary !== undefined && summary.exceptions.count + summary.delivered.count > 0;
  const isLost = answer !== undefined && "whyUnknown" in answer && answer.isLost === true;
  return (
    <>
      {!isLost && children}
      <section class="card stack delivery" aria-label="Delivery">
        <div class="row spread">
          <p aria-live="polite">
            <Headline answer={answer} />
          </p>
          {hasRows && !isDetailed && (
            <a href={linkTo("delivery", { ...change.selection, revision: change.revision })}>
              All machines
            </a>
          )}
        </div>
        {summary && <Replacement summary={summary} selection={change.selection} />}
        {summary && <Summary summary={summary} isDetailed={isDetailed} />}
      </section>
    </>
  );
}
