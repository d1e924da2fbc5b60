// The inputs of an action's dialog.

export interface Field {
  /** The argument that it sets. */
  readonly name: string;
  readonly label: string;
  /** A kind of input, or the options to choose from. */
  readonly input?: "password" | "number" | "textarea" | readonly string[];
  readonly isOptional?: boolean;
}

export function FieldInput({
  field,
  value,
  onInput,
}: {
  field: Field;
  value: string;
  onInput: (value: string) => void;
}) {
  const { name, label, input, isOptional = false } = field;
  const common = {
    id: `field-${name}`,
    value,
    required: !isOptional,
    spellcheck: false,
    onInput: ({ currentTarget }: { currentTarget: { value: string } }) =>
      onInput(currentTarget.value),
  };
  return (
    <div class="field">
      <label for={common.id}>{label}</label>
      {input === undefined && <input {...common} autocomplete="off" />}
      {input === "password" && <input {...common} type="password" autocomplete="new-password" />}
      {input === "number" && <input {...common} type="number" min={0} />}
      {input === "textarea" && <textarea {...common} rows={9} />}
      {typeof input === "object" && (
        <select {...common}>
          {input.map((option) => (
            <option value={option}>{option}</option>
          ))}
        </select>
      )}
    </div>
  );
}
