// The preview of an action.
import { useState } from "preact/hooks";
import type { Edit, PlanPreview, Preview } from "../../server/index.ts";
import type { Arguments } from "../api.ts";
import { useCall } from "../loading.ts";
import { CopyCommand, counted, More, Pending } from "./basics.tsx";
import { DiffLines, EditTitle } from "./edits.tsx";
import { EffectiveChanges, Findings, hasSecretEffects } from "./effects.tsx";
import type { Values } from "./fields.tsx";
import { ChoiceMenu, HelpText } from "./setting-help.tsx";
import { TypeChoices, withType } from "./type-choices.tsx";

type Request = Arguments<"preview">;

interface PlanProps {
  readonly plan: PlanPreview;
  /** The request that produces the same plan again. */
  readonly request: Request;
  /** False while the plan is that of an earlier input. */
  readonly isCurrent: boolean;
  readonly values: Values;
  readonly onChange: (changed: object) => void;
  readonly respell: Respell | undefined;
}

/** Returns the changes to an action's arguments that give a key another value. */
export type Respell = (values: Values, wanted: { key: string; spelling: string }) => object;

interface Position {
  readonly request: Request;
  /** The place in the plan's list of keys. */
  readonly start: number;
  readonly onChange: PlanProps["onChange"];
}

function SecretsButton({ values, onChange }: Pick<PlanProps, "values" | "onChange">) {
  const isShown = values["showsSecrets"] === true;
  return (
    <button type="button" class="quiet whole" onClick={() => onChange({ showsSecrets: !isShown })}>
      {isShown ? "Hide secrets" : "Show secrets"}
    </button>
  );
}

/** One press shows all secrets of the dialog, because they are confirmed together. */
function PlannedLines({ edit, request, onChange }: Omit<Position, "start"> & { edit: Edit }) {
  return (
    <>
      <DiffLines lines={edit.lines} />
      {edit.isSecret && <SecretsButton values={request.args} onChange={onChange} />}
    </>
  );
}

function PlannedEdit({ edit, request, start, onChange }: Position & { edit: Edit }) {
  const [isOpen, setOpen] = useState(false);
  const isEnabled = isOpen && edit.isCut;
  const whole = useCall("previewMore", { ...request, start, isWhole: true }, { isEnabled });
  const opened = whole.data?.find(({ key }) => key === edit.key);
  return (
    <>
      <EditTitle edit={edit} isPlanned />
      <PlannedLines edit={opened ?? edit} request={request} onChange={onChange} />
      {isEnabled && <Pending {...whole} />}
      {edit.isCut && !isOpen && (
        <button type="button" class="quiet whole" onClick={() => setOpen(true)}>
          Show the full diff
        </button>
      )}
    </>
  );
}

function PlannedEdits(props: Position & { edits: readonly Edit[]; count: number }) {
  const { edits, request, start, count, onChange } = props;
  const next = start + edits.length;
  return (
    <>
      {edits.map((edit, at) => (
        <PlannedEdit
          key={edit.key}
          edit={edit}
          request={request}
          start={start + at}
          onChange={onChange}
        />
      ))}
      {next < count && (
        <More label={`Show more: ${counted(count - next, "key")} left`}>
          <LaterEdits request={request} start={next} onChange={onChange} count={count} />
        </More>
      )}
    </>
  );
}

function LaterEdits(props: Position & { count: number }) {
  const later = useCall("previewMore", { ...props.request, start: props.start, isWhole: false });
  return later.data ? <PlannedEdits {...props} edits={later.data} /> : <Pending {...later} />;
}

function ConflictView({ plan, request, isCurrent, onChange }: PlanProps) {
  const conflict = plan.editor?.conflict;
  if (conflict === undefined) return null;
  const { message, theirs, merge, override, discard } = conflict;
  return (
    <>
      <p class="notice warn row" role="alert">
        <span class="grow">{message}</span>
        {merge && (
          // Disabled while the plan is outdated, because merging an earlier draft would drop what
          // the user has typed since.
          <button type="button" disabled={!isCurrent} onClick={() => onChange(merge)}>
            Merge both changes
          </button>
        )}
        <button type="button" disabled={!isCurrent} onClick={() => onChange(override)}>
          Keep my version
        </button>
        {discard && (
          <button type="button" disabled={!isCurrent} onClick={() => onChange(discard)}>
            Keep theirs
          </button>
        )}
      </p>
      <section class="edits theirs" aria-label="Their change">
        <h3>Their change {theirs.note && <small class="note">{theirs.note}</small>}</h3>
        <PlannedLines edit={theirs} request={request} onChange={onChange} />
      </section>
      <h3>What “Keep my version” would do</h3>
    </>
  );
}

const spellingCharactersMax = 200;

function TypeWarnings({ plan, values, isCurrent, onChange, respell }: PlanProps) {
  const { typeWarnings, typeWarningCount } = plan;
  const unlistedCount = typeWarningCount - typeWarnings.length;
  return (
    <>
      {typeWarnings.map(({ key, text, spelling, type, isMinor }) => (
        <p
          key={key}
          class={isMinor ? "muted row" : "notice warn row type-warning needs-review"}
          role="status"
        >
          <span class="grow">
            {text}
            {spelling !== undefined && spelling.length <= spellingCharactersMax && (
              <>
                {" "}
                To keep the type, write <code>{spelling}</code>
              </>
            )}
          </span>
          {spelling !== undefined && respell && (
            // Disabled while the plan is outdated, because respelling an earlier draft would drop
            // what the user has typed since.
            <button
              type="button"
              disabled={!isCurrent}
              onClick={() =>
                onChange({ ...respell(values, { key, spelling }), ...withType(values, key, type) })
              }
            >
              Keep the type
            </button>
          )}
        </p>
      ))}
      {unlistedCount > 0 && (
        <p class="notice warn">The same applies to {counted(unlistedCount, "more key")}.</p>
      )}
    </>
  );
}

/** The help for the key in the editor. */
function Help({ plan, values, onChange, respell }: PlanProps) {
  const help = plan.editor?.help;
  if (help === undefined) return null;
  const choose = (spelling: string): void =>
    onChange(respell!(values, { key: values["key"] as string, spelling }));
  return (
    <div class="row">
      {help.choices && respell && (
        <ChoiceMenu
          label="Allowed values"
          choices={help.choices}
          text={values["text"] as string}
          onChoice={choose}
        />
      )}
      <HelpText help={help} />
    </div>
  );
}

function Override({ plan, values, onChange }: PlanProps) {
  const token = plan.effects?.overrideToken;
  if (plan.bulk?.restores === true)
    return <p>You can still go ahead, because this brings back earlier values.</p>;
  if (token === undefined) return null;
  const isOverridden = values["override"] === token;
  return (
    <div>
      <label class="option">
        <input
          type="checkbox"
          checked={isOverridden}
          onChange={() => onChange({ override: isOverridden ? undefined : token })}
        />
        Override the check
      </label>
      {plan.recording.recordsOverride
        ? "The override is recorded with the change."
        : "No decision will record this override."}
    </div>
  );
}

function Effects({ plan: { effects, edits }, values, onChange }: PlanProps) {
  return (
    <EffectiveChanges effects={effects}>
      {hasSecretEffects(effects) && !edits.some(({ isSecret }) => isSecret) && (
        <SecretsButton values={values} onChange={onChange} />
      )}
    </EffectiveChanges>
  );
}

function Options({ plan: { options }, values, onChange }: PlanProps) {
  return (
    <>
      {options.map(({ name, label, warning }) => (
        <div key={name} class={warning === undefined ? "notice accent" : "notice warn"}>
          {warning && <p>{warning}</p>}
          <label class="option">
            <input
              type="checkbox"
              checked={values[name] === true}
              onChange={({ currentTarget }) => onChange({ [name]: currentTarget.checked })}
            />
            {label}
          </label>
        </div>
      ))}
    </>
  );
}

const Warnings = (props: {
  warnings: readonly string[];
  minor?: readonly string[] | undefined;
}) => (
  <>
    {props.warnings.map((warning) => (
      <p class={props.minor?.includes(warning) === true ? "muted" : "notice warn needs-review"}>
        {warning}
      </p>
    ))}
  </>
);

const Steps = ({ steps }: { steps: readonly string[] }) =>
  steps.length === 0 ? null : (
    <ol class={steps.some((step) => /^[-+] /.test(step)) ? "steps signed" : "steps"}>
      {steps.map((step) => (
        <li>{step}</li>
      ))}
    </ol>
  );

function PlanView(props: PlanProps) {
  const { plan, request, values, onChange } = props;
  const { prompt, warnings, count, deletedCount, edits, steps, commands } = plan;
  const leftOut = plan.bulk?.leftOut;
  const effect = plan.recording.isRequest ? "An approval will" : "This will";
  const deletions = deletedCount > 0 ? `, including ${counted(deletedCount, "deletion")}` : "";
  return (
    <>
      <Help {...props} />
      <Findings effects={plan.effects}>
        <Override {...props} />
      </Findings>
      {deletedCount > 0 && (
        <p class="notice bad">
          {effect} delete {counted(deletedCount, "key")}.
        </p>
      )}
      {prompt && <p class="muted">{prompt}</p>}
      <ConflictView {...props} />
      <Options {...props} />
      <Warnings warnings={warnings} minor={plan.bulk?.minorWarnings} />
      <TypeWarnings {...props} />
      <TypeChoices {...props} choices={plan.editor?.typeChoices ?? []} />
      {leftOut && (
        <More label={`Show the ${counted(leftOut.length, "key")} left out`}>
          <pre class="value" tabIndex={0} role="group" aria-label="Keys left out">
            {leftOut.join("\n")}
          </pre>
        </More>
      )}
      {count !== undefined && (
        <p>
          {count === 0
            ? "There is nothing to change."
            : `${effect} change ${counted(count, "key")} in total${deletions}:`}
        </p>
      )}
      <div class="edits">
        <PlannedEdits
          edits={edits}
          request={request}
          start={0}
          onChange={onChange}
          count={count ?? 0}
        />
      </div>
      <Effects {...props} />
      <Steps steps={steps} />
      {!values["reason"] && <CopyCommand commands={commands} />}
    </>
  );
}

export function PreviewView({
  preview,
  request,
  ...props
}: Omit<PlanProps, "plan"> & { preview: Preview }) {
  if (preview.kind === "waiting")
    return <p class="muted">{props.isCurrent ? preview.prompt : "Checking…"}</p>;
  if (preview.kind === "task")
    return (
      <>
        <Warnings warnings={preview.warnings} />
        <Steps steps={preview.steps} />
        <CopyCommand commands={preview.commands} />
      </>
    );
  const { at, fingerprint } = preview;
  const same = { ...request, args: { ...request.args, at }, fingerprint };
  return <PlanView {...props} plan={preview} request={same} />;
}
