// Every change goes through this dialog: it shows what will happen, then does it.
import { signal } from "@preact/signals";
import type { ButtonHTMLAttributes } from "preact";
import { useState } from "preact/hooks";
import { errorText } from "../../../base/index.ts";
import type { ActionArguments, ActionName } from "../../server/index.ts";
import { type Answer, download, stream } from "../api.ts";
import { refresh, useCall, useSettled } from "../loading.ts";
import { isReadOnly } from "../session.ts";
import { counted, Dialog, Pending } from "./basics.tsx";
import { CopyCommand } from "./commands.tsx";
import { Edits } from "./edits.tsx";
import { type Field, Fields, type Values } from "./fields.tsx";
import { announce } from "./toast.tsx";

interface Proposal {
  readonly action: ActionName;
  readonly args: object;
  /** Its first word is the verb on the confirming button, unless `verb` is given. */
  readonly title: string;
  readonly verb?: string;
  readonly fields?: readonly Field[];
  readonly isDangerous?: boolean;
  readonly onDone?: (values: Values) => void;
}

const proposal = signal<Proposal | undefined>();
const close = (): void => void (proposal.value = undefined);

/** A button that opens the dialog. A read-only console has none. */
export function Action<Name extends ActionName>(
  props: Proposal & { action: Name; args: ActionArguments<Name> } & Pick<
      ButtonHTMLAttributes,
      "children" | "class" | "aria-label" | "aria-keyshortcuts"
    > & { isStop?: boolean },
) {
  if (isReadOnly.value) return null;
  return (
    <button
      class={props.class ?? (props.isDangerous === true ? "danger" : undefined)}
      aria-label={props["aria-label"]}
      aria-keyshortcuts={props["aria-keyshortcuts"]}
      data-stop={props.isStop}
      onClick={() => (proposal.value = props)}
    >
      {props.children ?? props.title}
    </button>
  );
}

export const ActionDialog = () =>
  proposal.value === undefined ? null : <OpenDialog {...proposal.value} />;

function useRun({ action, title, onDone }: Proposal) {
  const [stage, setStage] = useState<"ready" | "running" | "done">("ready");
  const [results, setResults] = useState<readonly string[]>([]);
  const [failure, setFailure] = useState<string>();
  const run = async (args: Values): Promise<void> => {
    let reported: readonly string[] = [];
    setStage("running");
    setFailure(undefined);
    try {
      for await (const { link, stepResult } of stream("run", { action, args })) {
        if (link !== undefined) download(link);
        if (stepResult !== undefined) setResults((reported = [...reported, stepResult]));
      }
      setStage("done");
      if (reported.length === 0) close();
      announce(`Done: ${title}`);
      onDone?.(args);
    } catch (error) {
      setFailure(errorText(error));
      setStage("ready");
    }
    refresh();
  };
  return { stage, results, failure, run };
}

function OpenDialog(props: Proposal) {
  const { action, title, verb = title.split(" ")[0], fields = [], isDangerous = false } = props;
  const [values, setValues] = useState(props.args as Values);
  const change = (changed: object): void => setValues((before) => ({ ...before, ...changed }));
  const preview = useCall("preview", {
    action,
    args: useSettled({ ...values, password: undefined }),
  });
  const { stage, results, failure, run } = useRun(props);
  const plan = preview.data;
  // A form states its own change. Any other action must have been seen.
  const isSeen = fields.length > 0 || (plan !== undefined && !preview.isLoading);
  const canRun = stage === "ready" && isSeen && plan?.count !== 0 && plan?.conflict === undefined;
  const cancel = (): void => {
    const hasDraft = values["text"] !== (props.args as Values)["text"];
    if (stage !== "running" && (!hasDraft || confirm("Discard what you typed?"))) close();
  };
  return (
    <Dialog title={title} onCancel={cancel} onSubmit={() => run({ ...values, at: plan?.at })}>
      <Fields fields={fields} values={values} onChange={change} />
      {stage === "ready" && preview.error !== failure && preview.error !== undefined && (
        <Pending {...preview} />
      )}
      {plan === undefined && preview.isLoading && <Pending />}
      {plan && (stage === "ready" || results.length === 0) && (
        <PlanView plan={plan} onOverride={change} />
      )}
      {results.length > 0 && (
        <ol class="steps done" aria-live="polite">
          {results.map((result) => (
            <li>{result}</li>
          ))}
        </ol>
      )}
      {failure && plan?.conflict === undefined && (
        <p class="notice bad" role="alert">
          {failure}
        </p>
      )}
      <div class="buttons">
        <button type="button" disabled={stage === "running"} onClick={cancel}>
          {stage === "done" ? "Close" : "Cancel"}
        </button>
        {stage !== "done" && (
          <button class={isDangerous ? "primary danger" : "primary"} disabled={!canRun}>
            {stage === "running" ? "Working…" : verb}
          </button>
        )}
      </div>
    </Dialog>
  );
}

function PlanView({
  plan,
  onOverride,
}: {
  plan: Answer<"preview">;
  onOverride: (args: object) => void;
}) {
  const { conflict, warnings = [], count, edits, steps, commands } = plan;
  return (
    <>
      {conflict && (
        <p class="notice warn row" role="alert">
          <span class="grow">{conflict.message}</span>
          <button type="button" onClick={() => onOverride(conflict.override)}>
            Keep my version
          </button>
        </p>
      )}
      {warnings.map((warning) => (
        <p class="notice warn">{warning}</p>
      ))}
      {count !== undefined && (
        <p>
          {count === 0
            ? "There is nothing to change."
            : `This will change ${counted(count, "key")}:`}
        </p>
      )}
      {edits && <Edits edits={edits} count={count ?? 0} isPlanned />}
      {steps && (
        <ol class="steps">
          {steps.map((step) => (
            <li>{step}</li>
          ))}
        </ol>
      )}
      <CopyCommand commands={commands} />
    </>
  );
}
