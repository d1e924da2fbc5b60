// The menus in a preview that choose the types of edited values.
import type { Answer } from "../api.ts";
import type { InputProps } from "./fields.tsx";

type Choices = NonNullable<Answer<"preview">["typeChoices"]>;

export function TypeChoices({ choices, values, onChange }: InputProps & { choices: Choices }) {
  const chosen = new Map(values["types"] as [string, string][] | undefined);
  return (
    <>
      {choices.map(({ key, type, options }) => (
        <label key={key} class="row">
          <span class="muted">
            Programs get <span class="key">{key}</span> as
          </span>
          <select
            value={type}
            onChange={({ currentTarget }) =>
              onChange({ types: [...chosen.set(key, currentTarget.value)] })
            }
          >
            {options.map((option) => (
              <option value={option.type}>{option.label}</option>
            ))}
          </select>
        </label>
      ))}
    </>
  );
}
