// The machines of a canary, each with its state and the reason for it.
import type { CanaryRow } from "../../server/index.ts";
import { KeyLink } from "./basics.tsx";
import { Dismiss } from "./delivery.tsx";

const keepsOld = "It keeps its last good settings.";

export const canaryStates: Record<
  CanaryRow["state"],
  readonly [tone: string, label: string, text: string]
> = {
  gone: ["bad", "gone", "Its process has died or cannot reach the cluster."],
  stopped: ["bad", "stopped", "Its process was stopped during the canary."],
  restarted: ["bad", "restarted", "It has the canary, but one of its processes has exited."],
  "reload-failed": ["bad", "reload failed", "Its reload command fails, and is being retried."],
  unreachable: ["bad", "stale", "It cannot read the keys in time."],
  "read-refused": ["bad", "stale", "The cluster refuses to let it read the keys."],
  "no-keys": ["bad", "refused", `One of its prefixes would have no keys. ${keepsOld}`],
  "invalid-settings": [
    "bad",
    "refused",
    `The keys do not fit its format or its schema. ${keepsOld}`,
  ],
  "check-failed": ["bad", "refused", `Its check command rejects the new content. ${keepsOld}`],
  "write-failed": ["bad", "stale", "It cannot write its file."],
  stale: ["bad", "refused", "It reports a reason that this console does not know."],
  denied: [
    "bad",
    "no permission",
    "Its roles do not let it take part, so it has the stored values.",
  ],
  invalid: ["bad", "refused", "It does not understand the canary, so it has the stored values."],
  lingering: ["warn", "still has it", "Its program has the requested values, or may have them."],
  waiting: ["warn", "waiting", "It has not reported the canary yet."],
  skipped: ["warn", "skipped", "Its --allow keeps all or part of the request out of its file."],
  overridden: ["warn", "overridden", "A later prefix overrides all or part of the request."],
  delivered: ["good", "has it", ""],
  reverted: ["neutral", "stored values", "It does not have the request."],
};

function Row({ row, sharesName }: { row: CanaryRow; sharesName: boolean }) {
  const { state, failure, name } = row;
  const [tone, label, text] = canaryStates[state];
  return (
    <li>
      <b class="key">{name}</b>
      <span class={`badge ${tone}`}>{label}</span>
      <div>
        {text}
        {failure !== undefined && failure !== state && ` Last report: ${canaryStates[failure][2]}`}
        {row.keys.length > 0 && (
          <p class="row links">
            {row.keys.map((key) => (
              <KeyLink name={key} />
            ))}
          </p>
        )}
        {sharesName && (
          <p class="muted">
            <span class="key">{row.file}</span> on <span class="key">{row.host}</span>
          </p>
        )}
        <Dismiss name={name} dismissal={row.dismissal} />
      </div>
    </li>
  );
}

export function CanaryRows({ rows, count }: { rows: readonly CanaryRow[]; count: number }) {
  if (count === 0) return null;
  return (
    <>
      <ul class="machines">
        {rows.map((row) => (
          <Row
            row={row}
            sharesName={rows.some((other) => other !== row && other.name === row.name)}
          />
        ))}
      </ul>
      {count > rows.length && (
        <p class="muted">And {(count - rows.length).toLocaleString("en")} more.</p>
      )}
    </>
  );
}
