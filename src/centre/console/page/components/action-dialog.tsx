// Every change goes through this dialog: it shows what will happen, then does it.
import { signal } from "@preact/signals";
import type { ButtonHTMLAttributes } from "preact";
import { useLayoutEffect, useState } from "preact/hooks";
import type { ActionArguments, ActionName, PlanPreview, Preview } from "../../server/index.ts";
import type { Answer, Arguments } from "../api.ts";
import { hasDraft, mayDiscardDraft } from "../draft.ts";
import { type Loaded, refresh, useCall, useSettled } from "../loading.ts";
import { isOffered, mayWrite } from "../rights.ts";
import { linkTo } from "../route.ts";
import { isUnconfirmed, useRun } from "../running.ts";
import { Dialog, Pending } from "./basics.tsx";
import { Reached } from "./effects.tsx";
import { type Field, Fields, type Values } from "./fields.tsx";
import { reveal, RunButtons, RunNotice } from "./run-status.tsx";
import { announce, announceError } from "./toast.tsx";
import { PreviewView, type Respell } from "./action-preview.tsx";
import {
  mustRequest,
  optionalReasonField,
  RequestChoice,
  withReasonField,
} from "./reason-field.tsx";

interface ActionRequest {
  readonly action: ActionName;
  readonly args: object;
  /** Its first word is the verb on the confirming button, unless `verb` is given. */
  readonly title: string;
  readonly verb?: string;
  readonly fields?: readonly Field[];
  /** The fields do not say what will change, so the preview must be there before the action can run. */
  readonly needsPreview?: boolean;
  readonly isDangerous?: boolean;
  /** Set if the user types the values. They are then never saved before their types have been checked. */
  readonly respell?: Respell;
  /** Called when the user changes the arguments in the dialog. */
  readonly onChange?: (values: Values) => void;
  readonly onCancel?: () => void;
  readonly onDone?: (values: Values, last: Answer<"run">) => void;
}

const openAction = signal<ActionRequest | undefined>();
export const closeAction = (): void => void (openAction.value = undefined);

/** A button that opens the dialog. It is missing where the user may not do the action. */
export function Action<Name extends ActionName>(
  props: ActionRequest & { action: Name; args: ActionArguments<Name> } & Pick<
      ButtonHTMLAttributes,
      "children" | "class" | "aria-label" | "aria-keyshortcuts"
    > & {
      /** Whether the arrow keys, j and k move the focus to this button. */
      isKeyboardStop?: boolean;
      /** Keys that the action is known to write. */
      writes?: readonly string[];
      /** Replaces `args` when the button is pressed. */
      loadArgs?: (() => Promise<object>) | undefined;
    },
) {
  if (!isOffered(props.action, props.args, props.writes)) return null;
  const open = async (): Promise<void> => {
    openAction.value = props.loadArgs ? { ...props, args: await props.loadArgs() } : props;
  };
  return (
    <button
      class={props.class ?? (props.isDangerous === true ? "danger" : undefined)}
      aria-label={props["aria-label"]}
      aria-keyshortcuts={props["aria-keyshortcuts"]}
      data-stop={props.isKeyboardStop}
      onClick={() => open().catch(announceError)}
    >
      {props.children ?? props.title}
    </button>
  );
}

export const ActionDialog = () =>
  openAction.value === undefined ? null : <OpenDialog {...openAction.value} />;

const planOf = ({ data }: Loaded<Preview>): PlanPreview | undefined =>
  data?.kind === "plan" ? data : undefined;

/** A preview that is not current shows the effects of other arguments. */
const fingerprintsOf = (plan: PlanPreview | undefined, isCurrent: boolean) => ({
  fingerprint: plan?.fingerprint,
  effects: isCurrent ? plan?.effects?.fingerprint : undefined,
});

/** The last action of this page, if it made one revision. */
export const lastChange = signal<{ revision: number } | undefined>();
export const forgetLastChange = (): void => void (lastChange.value = undefined);

function finish(
  { title, onDone }: ActionRequest,
  { args }: Arguments<"run">,
  last: Answer<"run">,
): void {
  const { revision, request, stepResult } = last;
  lastChange.value = revision === undefined ? undefined : { revision };
  if (stepResult === undefined) closeAction();
  if (last.wasOpen === true) announce("This change was already requested.");
  else announce(`${request === undefined ? "Done" : "Requested"}: ${title}`);
  onDone?.(args, last);
  if (request !== undefined) location.hash = linkTo("requests", { id: request });
}

/** The dialog may be scrolled to the end of a long preview. */
const Failure = ({ text }: { text: string }) => (
  <p class="notice bad" role="alert" ref={reveal}>
    {text}
  </p>
);

function whyForbidden(plan: PlanPreview | undefined): string | undefined {
  if (plan?.refusal?.kind === "forbidden") return plan.refusal.text;
  if (plan === undefined || plan.recording.isRequest) return undefined;
  const key = plan.edits.find((edit) => !mayWrite({ key: edit.key }))?.key;
  return key && `Your roles do not let you write ${key}.`;
}

function compareAgain(): void {
  closeAction();
  refresh();
}

function Problems(props: {
  preview: Loaded<Preview>;
  failure: string | undefined;
  isFromComparison: boolean;
  onRetry: () => void;
}) {
  const { preview, failure, isFromComparison, onRetry } = props;
  const plan = planOf(preview);
  const changed = plan?.refusal?.kind === "outdated" ? plan.refusal.text : undefined;
  // A dialog that was opened from a comparison never plans from a newer revision.
  const outdated = isFromComparison ? (changed ?? preview.error) : undefined;
  const isBecomingRequest = mustRequest(plan?.recording.offers) && !plan!.recording.isRequest;
  const reason = outdated ?? preview.error ?? (isBecomingRequest ? undefined : whyForbidden(plan));
  return (
    <>
      {failure && failure !== reason && plan?.editor?.conflict === undefined && (
        <Failure text={failure} />
      )}
      {reason && (
        <p class="notice bad row" role="alert">
          <span class="grow">{reason}</span>
          {preview.error !== undefined && (
            <button type="button" onClick={onRetry}>
              {preview.isLoading ? "Loading…" : "Try again"}
            </button>
          )}
          {outdated && (
            <button type="button" onClick={compareAgain}>
              Compare again
            </button>
          )}
        </p>
      )}
    </>
  );
}

function useDraft(isEdited: boolean): void {
  useLayoutEffect(() => {
    hasDraft.value = isEdited;
    return () => void (hasDraft.value = false);
  }, [isEdited]);
}

/**
 * Someone who confirms right after typing has not seen the preview of that text. So the action waits for the
 * preview, and runs then unless the preview has a warning or a finding.
 */
function useTypeCheck(preview: Loaded<Preview>, isCurrent: boolean, run: () => void) {
  const [isWaiting, setWaiting] = useState(false);
  useLayoutEffect(() => {
    if (!isWaiting || !isCurrent) return;
    setWaiting(false);
    const plan = planOf(preview);
    if (preview.data === undefined) return;
    if (plan && (isBlocked(plan) || isRisky(plan)))
      reveal(document.querySelector("dialog .needs-review"));
    else run();
  }, [isWaiting, isCurrent]);
  return { isWaiting, setWaiting };
}

const losesType = (plan: PlanPreview | undefined): boolean =>
  plan?.typeWarnings.some(({ isMinor }) => !isMinor) === true;

const hasFindings = (plan: PlanPreview): boolean =>
  plan.effects?.findings.some(({ kind }) => kind !== "unchecked") === true;

const isRisky = (plan: PlanPreview): boolean =>
  losesType(plan) || hasFindings(plan) || plan.warnings.length > 0;

const isBlocked = (plan: PlanPreview | undefined): boolean =>
  plan?.isRefused === true || (plan?.editor?.conflict ?? whyForbidden(plan)) !== undefined;

const StepResults = ({ results }: { results: readonly string[] }) => (
  <ol class="steps done" aria-live="polite">
    {results.map((result) => (
      <li>{result}</li>
    ))}
  </ol>
);

/** The arguments as the user edits them, with their preview. */
function usePreview({ action, args }: ActionRequest) {
  const [values, setValues] = useState(args as Values);
  const settled = useSettled(values);
  // A reason does not affect the changes, so typing it neither reloads the preview nor disables the button.
  const previewed = { ...settled, password: undefined, reason: undefined };
  const preview = useCall("preview", { action, args: previewed });
  const isCurrent =
    !preview.isLoading &&
    Object.keys(values).every((name) => name === "reason" || values[name] === settled[name]);
  return { values, setValues, settled, preview, isCurrent };
}

function labelOf(
  { title, verb = title.split(" ")[0]!, respell }: ActionRequest,
  values: Values,
  plan: PlanPreview | undefined,
): string {
  const label = values["isRequest"] === true ? "Request" : verb;
  // On a small screen, the button may be in view while the warning is not.
  const isOverride = plan?.effects?.overrideToken !== undefined;
  return (respell && losesType(plan)) || isOverride ? `${label} anyway` : label;
}

/** The arguments, their preview and the run, and what the user can do with them. */
function useDialog(props: ActionRequest) {
  const { action, fields = [] } = props;
  const { values, setValues, settled, preview, isCurrent } = usePreview(props);
  const plan = planOf(preview);
  const { state, setState, results, run, follow } = useRun((request, last) =>
    finish(props, request, last),
  );
  const { stage } = state;
  const shown = preview.data?.kind === "waiting" ? undefined : preview.data;
  const start = (): void =>
    run({ action, args: { ...values, at: shown?.at }, ...fingerprintsOf(plan, isCurrent) });
  const { isWaiting, setWaiting } = useTypeCheck(preview, isCurrent, start);
  const forgetFailure = (): void => {
    if (state.stage === "ready") setState({ stage: "ready", report: state.report });
  };
  const retry = (): void => {
    forgetFailure();
    refresh();
  };
  const change = (changed: object): void => {
    setValues((before) => ({ ...before, ...changed }));
    props.onChange?.({ ...values, ...changed });
    setWaiting(false);
    forgetFailure();
  };
  const { needsPreview = fields.length === 0 } = props;
  const isSeen = !needsPreview || (shown !== undefined && isCurrent);
  const isEmpty = preview.data?.kind === "waiting" || plan?.count === 0;
  const canRun = stage === "ready" && isSeen && !isEmpty && !isBlocked(plan);
  const submit = (): void => {
    if (state.stage === "lost") void follow(state.request);
    if (stage !== "ready") return;
    if (isCurrent || props.respell === undefined) start();
    else setWaiting(true);
  };
  useDraft(values["text"] !== (props.args as Values)["text"]);
  const cancel = (): void => {
    if (stage === "running" || !mayDiscardDraft()) return;
    if (isUnconfirmed(state)) forgetLastChange();
    closeAction();
    props.onCancel?.();
  };
  // After the browser's Back, the dialog would act on something other than the page behind it.
  useLayoutEffect(() => {
    if (stage !== "ready") return undefined;
    addEventListener("hashchange", cancel);
    return () => removeEventListener("hashchange", cancel);
  });
  const review = (): void => setState({ stage: "ready" });
  return {
    values,
    settled,
    preview,
    isCurrent,
    state,
    results,
    isWaiting,
    canRun,
    change,
    submit,
    cancel,
    review,
    retry,
  };
}

function OpenDialog(props: ActionRequest) {
  const { action, title, isDangerous = false } = props;
  const { fields = action === "undo" ? [optionalReasonField] : [] } = props;
  const dialog = useDialog(props);
  const { values, settled, preview, isCurrent, state, results, change, cancel } = dialog;
  const plan = planOf(preview);
  const { stage } = state;
  const isRequest = values["isRequest"] === true;
  return (
    <Dialog title={title} onCancel={cancel} onSubmit={dialog.submit}>
      <Reached effects={plan?.effects} />
      <Fields
        fields={withReasonField(fields, plan?.recording.offers, values)}
        values={values}
        onChange={change}
      />
      <RunNotice state={state} isRequest={isRequest} />
      {state.stage === "ready" && (
        <Problems
          preview={preview}
          failure={state.failure}
          isFromComparison={values["at"] !== undefined}
          onRetry={dialog.retry}
        />
      )}
      {preview.data === undefined && preview.isLoading && <Pending />}
      {preview.data && !isUnconfirmed(state) && (stage === "ready" || results.length === 0) && (
        <PreviewView
          preview={preview.data}
          request={{ action, args: settled }}
          isCurrent={isCurrent}
          values={values}
          onChange={change}
          respell={props.respell}
        />
      )}
      {results.length > 0 && <StepResults results={results} />}
      <div class="buttons">
        <RequestChoice offers={plan?.recording.offers} values={values} onChange={change} />
        <RunButtons
          state={state}
          count={plan?.count}
          onCancel={cancel}
          // What was typed is not lost. Unlike a request, a second write is guarded by the key's revision.
          onReview={props.respell && !isRequest ? dialog.review : undefined}
        >
          <button class={isDangerous ? "primary danger" : "primary"} disabled={!dialog.canRun}>
            {stage === "running" || dialog.isWaiting ? "Working…" : labelOf(props, values, plan)}
          </button>
        </RunButtons>
      </div>
    </Dialog>
  );
}
