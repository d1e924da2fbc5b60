// Whether the machines of each environment have its current settings.
import type { MachineSummary } from "../../../server/index.ts";
import { counted } from "../../components/basics.tsx";
import { EnvironmentName } from "../../components/effects.tsx";
import { linkTo } from "../../route.ts";

type State = MachineSummary["rows"][number]["state"];

const states: Record<State, readonly [tone: string, label: string, text: string]> = {
  gone: ["bad", "gone", "Its renderer has died or cannot reach the cluster."],
  failing: ["bad", "failing", "It cannot deliver the current settings."],
  waiting: ["warn", "waiting", "It has not reported the latest change yet."],
  unknown: ["neutral", "unknown", "It reads keys that could not be compared with its report."],
  canary: ["accent", "canary", "It has a request that is not approved yet."],
  current: ["good", "up to date", ""],
};

function toneOf({ rows, mayBeMore }: MachineSummary): string {
  const [worst = "neutral"] = rows.map(({ state }) => states[state][0]);
  return worst === "good" && mayBeMore ? "accent" : worst;
}

export function MachineCount({ summary }: { summary: MachineSummary | undefined }) {
  if (summary === undefined) return null;
  const { count, currentCount } = summary;
  if (count === 0) return <span class="dot neutral">No machine reports</span>;
  return (
    <span class={`dot ${toneOf(summary)}`}>
      {currentCount.toLocaleString("en")} of {counted(count, "machine")} up to date
    </span>
  );
}

export function MachineList({ summaries }: { summaries: readonly MachineSummary[] | null }) {
  if (summaries === null)
    return (
      <p class="card empty">
        Your roles do not let you read the machines' reports in _quorate/delivery/.
      </p>
    );
  return (
    <>
      {summaries.map((summary, at) => (
        <section class="card stack delivery" aria-label={`Machines of ${summary.environment}`}>
          <div class="row">
            <EnvironmentName name={summary.environment} isLast={at === summaries.length - 1} />
            <b class="grow">
              <MachineCount summary={summary} />
            </b>
            {summary.count > 0 && summary.revision > 0 && (
              <a href={linkTo("delivery", { prefix: "", revision: summary.revision })}>
                Delivery of revision {summary.revision}
              </a>
            )}
          </div>
          {summary.count > 0 && (
            <ul class="machines">
              {summary.rows.map(({ name, host, state }) => (
                <li>
                  <b class="key">{name}</b>
                  <span class={`badge ${states[state][0]}`}>{states[state][1]}</span>
                  <div>
                    {states[state][2]}{" "}
                    <span class="muted">
                      On <span class="key">{host}</span>
                    </span>
                  </div>
                </li>
              ))}
            </ul>
          )}
          {summary.count > summary.rows.length && (
            <p class="muted">
              And {(summary.count - summary.rows.length).toLocaleString("en")} more.
            </p>
          )}
          {summary.count === 0 && (
            <p class="muted">
              A machine reports if it runs <code>quorate render --watch --report NAME</code>.
            </p>
          )}
          {summary.mayBeMore && (
            <p class="muted">
              There may be more machines, because some reports are hidden from you or have no
              lasting record.
            </p>
          )}
        </section>
      ))}
    </>
  );
}
