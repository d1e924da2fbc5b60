// The canaries on the page of an open request: the groups on which it can be started, and how it is doing.
import { useState } from "preact/hooks";
import type { CanaryView } from "../../server/index.ts";
import { type Answer, stream } from "../api.ts";
import { refresh, refreshes, useFollowing } from "../loading.ts";
import { Action } from "./action-dialog.tsx";
import { counted, KeyLink } from "./basics.tsx";
import { CanaryBadge, CanaryStart } from "./canary-list.tsx";
import { CanaryRows, canaryStates } from "./canary-rows.tsx";
import { LingeringCard } from "./lingering.tsx";

type Run = CanaryView["runs"][number];
type Offer = CanaryView["offers"]["rows"][number];

/** The review that the page shows. */
interface Reviewed {
  readonly id: string;
  readonly digest: string;
  readonly showsSecrets: boolean;
}

function useCanaries(id: string): Answer<"canary"> | undefined {
  const [answer, setAnswer] = useState<Answer<"canary">>();
  const follow = async (abort: AbortSignal) => {
    let wasRunning = false;
    for await (const next of stream("canary", { id }, abort)) {
      setAnswer(next);
      // Whoever watches a canary must learn why it has disappeared.
      if ("isClosed" in next && wasRunning) refresh();
      if (!("runs" in next)) return "finished";
      wasRunning = next.runs.length > 0;
    }
    return "interrupted";
  };
  const onFailure = (reason: string): void =>
    setAnswer({ whyUnknown: `It is not known whether a canary runs. ${reason}` });
  // The server reads the user's grants once, so Refresh must start again.
  useFollowing(follow, onFailure, [refreshes.value]);
  return answer;
}

/** Why a canary that every machine has is not green. */
function limitOf({ rows }: Run): string {
  if (rows.some(({ state }) => state === "restarted"))
    return "a process has exited since the start";
  if (rows.some(({ state }) => state !== "delivered")) return "not all of its keys arrive";
  return "not everything could be checked";
}

function headlineOf(run: Run): string {
  const { whySuspended, machines, having, isGreen } = run;
  if (whySuspended !== undefined) return `The canary is suspended, because ${whySuspended}.`;
  if (machines === 0) return "No machine of this group reports on these keys.";
  const verb = machines === 1 ? "has" : "have";
  const count = `${having.toLocaleString("en")} of ${counted(machines, "machine")} ${verb} the canary`;
  return isGreen || having < machines ? `${count}.` : `${count}, but ${limitOf(run)}.`;
}

function toneOf({ isGreen, rows }: Run): string {
  if (isGreen) return "good";
  return rows.some(({ state }) => canaryStates[state][0] === "bad") ? "bad" : "warn";
}

const MachineGrants = ({ grants }: { grants: string }) => (
  <p class="muted">To take part, a machine needs {grants}.</p>
);

function Caveats({ run }: { run: Run }) {
  const hasState = (state: string): boolean => run.rows.some((row) => row.state === state);
  return (
    <>
      {hasState("denied") && <MachineGrants grants={run.machineGrants} />}
      {["gone", "stopped", "restarted"].some(hasState) && (
        <p class="muted">
          An exit since the start counts against the canary, which may have caused it. To judge the
          canary afresh, stop it and start it again.
        </p>
      )}
      {hasState("gone") && (
        <p class="muted">
          A process that is gone also counts against the next start, unless it returns or is
          dismissed. To dismiss it, you need readwrite on its reports in _quorate/delivery/.
        </p>
      )}
      {run.mayMissExits && (
        <p class="muted">
          The history since the start is compacted or too long, so a machine that has stopped or
          restarted may be missing.
        </p>
      )}
      {run.machines > 0 && run.unreadKeys.length > 0 && (
        <p class="row links muted">
          No machine of this group reads:
          {run.unreadKeys.map((key) => (
            <KeyLink name={key} />
          ))}
        </p>
      )}
      {run.forbidden && <p class="muted">{run.forbidden}</p>}
    </>
  );
}

const RunCard = ({ run }: { run: Run }) => (
  <section class="card stack delivery" aria-label={`Canary on ${run.group}`}>
    <div class="row">
      <CanaryBadge canary={run} />
      <b class="key">{run.group}</b>
      <span class="grow">
        <CanaryStart canary={run} />
      </span>
      {!run.forbidden && (
        <Action
          action="stopCanary"
          args={{ group: run.group, replaces: run.startedAt }}
          title={`Stop the canary on ${run.group}`}
          aria-label={`Stop the canary on ${run.group}`}
        >
          Stop
        </Action>
      )}
    </div>
    <p aria-live="polite">
      <b class={`dot ${toneOf(run)}`}>{headlineOf(run)}</b>
    </p>
    <CanaryRows rows={run.rows} count={run.count} />
    <Caveats run={run} />
  </section>
);

function OfferRow({ offer, reviewed }: { offer: Offer; reviewed: Reviewed }) {
  const { group, machines, denied, replaces, forbidden } = offer;
  return (
    <>
      <div class="row">
        <b class="key">{group}</b>
        <span class="grow">{counted(machines, "machine")}</span>
        {offer.isOccupied && <span class="badge warn">has another canary</span>}
        {denied > 0 && <span class="badge warn">{denied} without permission</span>}
        {!forbidden && (
          <Action
            action="startCanary"
            args={{ ...reviewed, group, replaces }}
            title={`Start a canary on ${group}`}
            aria-label={`Start canary on ${group}`}
            needsPreview
            onCancel={refresh}
          >
            Start canary
          </Action>
        )}
      </div>
      {denied > 0 && <MachineGrants grants={offer.machineGrants} />}
      {forbidden && <p class="muted">{forbidden}</p>}
    </>
  );
}

const Offers = ({ offers, reviewed }: { offers: CanaryView["offers"]; reviewed: Reviewed }) => (
  <section class="card stack delivery" aria-label="Canary groups">
    <p>You can give this request to a few machines first.</p>
    {offers.rows.map((offer) => (
      <OfferRow key={offer.group} offer={offer} reviewed={reviewed} />
    ))}
    {offers.count > offers.rows.length && (
      <p class="muted">And {counted(offers.count - offers.rows.length, "more group")}.</p>
    )}
  </section>
);

function othersText(count: number): string {
  if (count === 0) return "No other machine reports on these keys.";
  return `${counted(count, "other machine")} ${count === 1 ? "is" : "are"} unchanged.`;
}

/** `mayStart` says that the user could approve the request. */
export function Canaries({ mayStart, ...reviewed }: Reviewed & { readonly mayStart: boolean }) {
  const answer = useCanaries(reviewed.id);
  if (answer === undefined || "isClosed" in answer) return null;
  if ("whyUnknown" in answer) return <p class="muted">{answer.whyUnknown}</p>;
  const { runs, offers, unchanged, lingering, hidesMachines } = answer;
  const hasGroups = runs.length + offers.count > 0;
  return (
    <>
      {runs.map((run) => (
        <RunCard key={run.group} run={run} />
      ))}
      <LingeringCard machines={lingering}>
        {answer.toSee && <p class="muted">To see their canary, you need {answer.toSee}.</p>}
      </LingeringCard>
      {runs.length > 0 && <p>{othersText(unchanged)}</p>}
      {mayStart && offers.count > 0 && <Offers offers={offers} reviewed={reviewed} />}
      {mayStart && !hasGroups && (
        <p class="muted">
          No canary group reads these keys. A machine joins one with <code>--canary GROUP</code>.
        </p>
      )}
      {hidesMachines && (
        <p class="muted">Your roles or a limit hide some reports, so there may be more machines.</p>
      )}
    </>
  );
}
