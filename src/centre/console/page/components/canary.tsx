// The canaries on the page of an open request: the machines on which it can be started, and how it is doing.
import { useRef, useState } from "preact/hooks";
import { errorText } from "../../../../base/index.ts";
import type { CanaryView } from "../../server/index.ts";
import { type Answer, call, stream } from "../api.ts";
import { refresh, refreshes, useFollowing, useTask } from "../loading.ts";
import { Action } from "./action-dialog.tsx";
import { counted, KeyLink } from "./basics.tsx";
import { CanaryBadge, CanaryStart } from "./canary-list.tsx";
import { LingeringCard } from "./lingering.tsx";
import { Count, MachineRows } from "./machine-rows.tsx";

type Run = CanaryView["runs"][number];
type Offer = CanaryView["offers"][number];

/** The review that the page shows. */
interface Reviewed {
  readonly id: string;
  readonly digest: string;
  readonly showsSecrets: boolean;
}

function useCanaries(id: string): Answer<"canary"> | undefined {
  const [answer, setAnswer] = useState<Answer<"canary">>();
  const judged = useRef<string | undefined>(undefined);
  const follow = async (abort: AbortSignal) => {
    let wasRunning = false;
    for await (const next of stream("canary", { id }, abort)) {
      setAnswer(next);
      // Whoever watches a canary must learn why it has disappeared.
      if ("isClosed" in next && wasRunning) refresh();
      if (!("runs" in next)) return "finished";
      wasRunning = next.runs.length > 0;
      // The findings of the page and of an open approval depend on the outcomes.
      const outcomes = next.runs
        .map(({ verdict, needsHold }) => [verdict.outcome, needsHold])
        .join();
      if (outcomes !== (judged.current ?? outcomes)) refresh();
      judged.current = outcomes;
    }
    return "interrupted";
  };
  const onFailure = (reason: string): void =>
    setAnswer({ whyUnknown: `It is not known whether a canary runs. ${reason}` });
  // The server reads the user's grants once, so Refresh must start again.
  useFollowing(follow, onFailure, [refreshes.value]);
  return answer;
}

const MachineGrants = ({ grants }: { grants: string }) => (
  <p class="muted">To take part, a machine needs {grants}.</p>
);

function Caveats({ run }: { run: Run }) {
  const { exceptions, endedText, running } = run.verdict;
  return (
    <>
      {exceptions.rows.some(({ state }) => state === "denied") && (
        <MachineGrants grants={run.machineGrants} />
      )}
      {endedText && (
        <p class="muted">
          An exit since the start counts against the canary, which may have caused it. To judge the
          canary afresh, stop it and start it again.
        </p>
      )}
      {running > 0 && run.unreadKeys.length > 0 && (
        <p class="row links muted">
          No machine of this canary reads:
          {run.unreadKeys.map((key) => (
            <KeyLink name={key} />
          ))}
        </p>
      )}
      {run.missingGrants && <p class="muted">To stop this canary, you need {run.missingGrants}.</p>}
    </>
  );
}

/** The default of `request canary`. A machine that has died shows 15 seconds later. */
const holdMs = 30_000;

function Hold({ run: { id, startedAt } }: { run: Run }) {
  const [isHolding, setIsHolding] = useState(false);
  const [failure, setFailure] = useState("");
  const hold = async (abort: AbortSignal): Promise<void> => {
    if (!isHolding) return;
    setFailure("");
    await call("canaryHold", { id, startedAt, holdMs }, abort).catch((error: unknown) =>
      setFailure(errorText(error)),
    );
    setIsHolding(false);
  };
  useTask(hold, [isHolding]);
  return (
    <div class="row">
      <p class="grow" aria-live="polite">
        {isHolding
          ? "The hold is running. Keep this page open."
          : `An earlier canary of these changes has failed. That counts until one has completed a hold. ${failure}`}
      </p>
      <button type="button" disabled={isHolding} onClick={() => setIsHolding(true)}>
        Hold for 45 seconds
      </button>
    </div>
  );
}

const RunCard = ({ run }: { run: Run }) => (
  <section class="card stack delivery" aria-label={`Canary on ${run.label}`}>
    <div class="row">
      <CanaryBadge canary={run} />
      <b class="key">{run.label}</b>
      <span class="grow">
        <CanaryStart canary={run} />
      </span>
      {!run.missingGrants && (
        <Action
          action="stopCanary"
          args={{ slot: run.slot, replaces: run.startedAt }}
          title={`Stop the canary on ${run.label}`}
          aria-label={`Stop the canary on ${run.label}`}
        >
          Stop
        </Action>
      )}
    </div>
    <p aria-live="polite">
      {run.whySuspended === undefined ? (
        <Count verdict={run.verdict} />
      ) : (
        <b class="dot warn">The canary is suspended, because {run.whySuspended}.</b>
      )}
    </p>
    <MachineRows {...run.verdict.exceptions} />
    <MachineRows {...run.verdict.delivered} />
    {run.needsHold && !run.missingGrants && <Hold key={run.startedAt} run={run} />}
    <Caveats run={run} />
  </section>
);

function OfferRow({ offer, reviewed }: { offer: Offer; reviewed: Reviewed }) {
  const { slot, label, machines, groups, replaces, missingGrants } = offer;
  const [checked, setChecked] = useState<readonly string[]>([]);
  const picked = checked.filter((name) => machines.includes(name));
  const toggle = (name: string): void =>
    setChecked(picked.includes(name) ? picked.filter((each) => each !== name) : [...picked, name]);
  const start = (subject: string, choice: { group: string } | { machines: readonly string[] }) => (
    <Action
      action="startCanary"
      args={{ ...reviewed, slot, replaces, choice }}
      title={`Start a canary on ${subject}`}
      needsPreview
      onCancel={refresh}
    >
      Start canary on {subject}
    </Action>
  );
  return (
    <>
      <div class="row">
        <b class="key grow">{label}</b>
        {offer.isDenied && <span class="badge warn">a machine lacks permission</span>}
      </div>
      {offer.occupant && <p class="muted">{offer.occupant}</p>}
      {offer.isDenied && <MachineGrants grants={offer.machineGrants} />}
      {missingGrants ? (
        <p class="muted">To start a canary here, you need {missingGrants}.</p>
      ) : (
        <>
          {machines.length > 0 && (
            <div class="row picks" role="group" aria-label={`Machines of ${label}`}>
              {machines.map((name) => (
                <label key={name} class="row">
                  <input
                    type="checkbox"
                    checked={picked.includes(name)}
                    onChange={() => toggle(name)}
                  />
                  <span class="key">{name}</span>
                </label>
              ))}
            </div>
          )}
          <div class="row picks">
            {picked.length > 0 && start(counted(picked.length, "machine"), { machines: picked })}
            {groups.map((group) => start(group, { group }))}
          </div>
        </>
      )}
    </>
  );
}

const Offers = ({ offers, reviewed }: { offers: readonly Offer[]; reviewed: Reviewed }) => (
  <section class="card stack delivery" aria-label="Start a canary">
    <p>You can give this request to a few machines first. Pick them, or a group.</p>
    {offers.map((offer) => (
      <OfferRow key={offer.slot} offer={offer} reviewed={reviewed} />
    ))}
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
  const { runs, offers, unchanged, lingering, unseen, mayBeMore } = answer;
  const hasOffers = runs.length + offers.length > 0;
  return (
    <>
      {runs.map((run) => (
        <RunCard key={run.slot} run={run} />
      ))}
      {unseen && (
        <p>
          A canary of this request is running on {unseen.names.join(", ")}.
          {unseen.missingGrants && ` To see how it is doing, you need ${unseen.missingGrants}.`}
        </p>
      )}
      <LingeringCard machines={lingering} />
      {runs.length > 0 && <p>{othersText(unchanged)}</p>}
      {mayStart && offers.length > 0 && <Offers offers={offers} reviewed={reviewed} />}
      {mayStart && !hasOffers && (
        <p class="muted">
          No running machine can take a canary of these keys. Start one with <code>--app</code> and{" "}
          <code>--env</code>.
        </p>
      )}
      {mayBeMore && (
        <p class="muted">Your roles or a limit hide some reports, so there may be more machines.</p>
      )}
    </>
  );
}
