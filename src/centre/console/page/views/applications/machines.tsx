// Whether the machines of each environment have its current settings.
import type { MachineSummary } from "../../../server/index.ts";
import { Action } from "../../components/action-dialog.tsx";
import { EnvironmentName } from "../../components/effects.tsx";
import { Count, CountNotes, MachineRows } from "../../components/machine-rows.tsx";
import { linkTo } from "../../route.ts";

const environmentOf = ({ application, environment }: MachineSummary) => ({
  app: application,
  env: environment,
});

export const MachineCount = ({ summary }: { summary: MachineSummary | undefined }) =>
  summary === undefined ? null : (
    <span class="machine-count">
      <Count verdict={summary} />
    </span>
  );

function FailedChange({ summary }: { summary: MachineSummary }) {
  const { application: name, environment, isHeldBack, failedChange } = summary;
  if (!isHeldBack) return null;
  if (failedChange === undefined)
    return (
      <p>
        The current settings are held back, and new machines still get them. The cause may be any
        change since the last good settings, so look at{" "}
        <a href={linkTo("applications", { name, tab: "History", environment })}>
          the history of {environment}
        </a>
        .
      </p>
    );
  const { revision, keys, keysText } = failedChange;
  return (
    <div class="row">
      <p class="grow">
        Revision {revision} is held back, which changes {keysText}. New machines still get it.
      </p>
      <Action
        action="undo"
        args={{ selection: { prefix: "" }, within: environmentOf(summary), revision }}
        writes={keys}
        title={`Undo revision ${revision}`}
      />
    </div>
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
            <p class="grow">
              <Count verdict={summary} />
            </p>
            {summary.isHeldBack && (
              <Action
                action="retryChange"
                title="Try again"
                args={environmentOf(summary)}
                writes={[summary.folder]}
              />
            )}
          </div>
          <FailedChange summary={summary} />
          <MachineRows
            {...summary.exceptions}
            isDetailed
            actionOf={({ name, outcome }) =>
              outcome === "ended" && (
                <Action
                  action="forgetMachines"
                  title={`Forget ${name}`}
                  args={{ ...environmentOf(summary), names: [name] }}
                  writes={[summary.folder]}
                />
              )
            }
          />
          <MachineRows {...summary.delivered} isDetailed />
          <CountNotes verdict={summary} />
        </section>
      ))}
    </>
  );
}
