// The preview of an action.
import type { Answer } from "../api.ts";
import { CopyCommand, counted } from "./basics.tsx";
import { Edits } from "./edits.tsx";
import type { Values } from "./fields.tsx";

interface PlanProps {
  readonly plan: Answer<"preview">;
  readonly values: Values;
  readonly onChange: (changed: object) => void;
}

export function PlanView({ plan, values, onChange }: PlanProps) {
  const { conflict, prompt, warnings = [], options = [], count, edits, steps, commands } = plan;
  return (
    <>
      {prompt && <p class="muted">{prompt}</p>}
      {conflict && (
        <p class="notice warn row" role="alert">
          <span class="grow">{conflict.message}</span>
          <button type="button" onClick={() => onChange(conflict.override)}>
            Keep my version
          </button>
        </p>
      )}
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
      {warnings.map((warning) => (
        <p class="notice warn">{warning}</p>
      ))}
      {count !== undefined && edits && (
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
