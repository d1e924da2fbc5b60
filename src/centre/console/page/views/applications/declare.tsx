// The form that declares an application, or edits its environments.
import type { Definition, Environment as StoredEnvironment } from "../../../server/index.ts";
import { Action } from "../../components/action-dialog.tsx";
import type { Field, InputProps } from "../../components/fields.tsx";
import { useCall, useSettled } from "../../loading.ts";
import { mayWriteSomeDefinition } from "../../rights.ts";
import { linkTo } from "../../route.ts";

/** A stored environment's name is its identity, so the form can only remove it. */
type Environment = StoredEnvironment & { readonly isStored?: boolean };

const suggestedMax = 4;
const longNames: Readonly<Record<string, readonly string[] | undefined>> = {
  dev: ["development"],
  prod: ["production"],
};

const partsOf = (prefix: string): string[] => prefix.toLowerCase().split("/");

/** `prod` also names `prod-eu` and `production`, but not `products`. */
function isNamed(folder: string, name: string): boolean {
  const word = name.toLowerCase();
  const spellings = [word, ...(longNames[word] ?? [])];
  return partsOf(folder).some(
    (part) => word !== "" && (part === word || spellings.includes(part.split(/[-_.]/)[0]!)),
  );
}

/** Ranks the folders that are named after the application and this environment, and after no other. */
function suggestionsFor(
  environment: Environment,
  {
    application,
    environments,
    folders,
  }: { application: string; environments: readonly Environment[]; folders: readonly string[] },
): string[] {
  const endsWith = (folder: string, name: string): boolean =>
    isNamed(partsOf(folder).at(-2)!, name);
  const others = environments.filter((other) => other !== environment);
  const rankOf = (folder: string): number =>
    2 * Number(isNamed(folder, application)) + Number(isNamed(folder, environment.name));
  const containsAnother = (folder: string): boolean =>
    others.some(({ name, prefixes }) =>
      [...prefixes, ...folders.filter((each) => endsWith(each, name))].some(
        (each) => each !== folder && each.startsWith(folder),
      ),
    );
  const candidates = folders
    .filter((folder) => !containsAnother(folder))
    .filter((folder) => endsWith(folder, application) || endsWith(folder, environment.name))
    .filter(
      (folder) =>
        isNamed(folder, environment.name) || !others.some(({ name }) => isNamed(folder, name)),
    );
  const best = candidates.some((folder) => isNamed(folder, application)) ? 2 : 1;
  return candidates
    .filter((folder) => rankOf(folder) >= best && !environment.prefixes.includes(folder))
    .toSorted((a, b) => rankOf(b) - rankOf(a))
    .slice(0, suggestedMax);
}

const withoutEmptyEnd = (texts: readonly string[]): string[] =>
  texts.slice(0, texts.findLastIndex((text) => text !== "") + 1);

interface RowProps {
  readonly environment: Environment;
  readonly position: number;
  readonly suggestions: readonly string[];
  readonly onChange: (environment: Environment) => void;
  readonly onRemove: () => void;
  /** Undefined for the first row. */
  readonly onMoveUp: (() => void) | undefined;
}

const RowButtons = ({
  title,
  onRemove,
  onMoveUp,
}: Pick<RowProps, "onRemove" | "onMoveUp"> & { title: string }) => (
  <div class="row">
    <button
      type="button"
      class="quiet"
      aria-label={`Move ${title} up`}
      disabled={onMoveUp === undefined}
      onClick={onMoveUp}
    >
      ↑
    </button>
    <button type="button" class="quiet" aria-label={`Remove ${title}`} onClick={onRemove}>
      Remove
    </button>
  </div>
);

function EnvironmentRow({
  environment,
  position,
  suggestions,
  onChange,
  onRemove,
  onMoveUp,
}: RowProps) {
  const { name, prefixes } = environment;
  const title = `environment ${position}`;
  const setPrefixes = (changed: readonly string[]): void =>
    onChange({ ...environment, prefixes: withoutEmptyEnd(changed) });
  // A folder that is named after the environment overrides one that all environments share.
  const add = (folder: string): void =>
    setPrefixes(isNamed(folder, name) ? [...prefixes, folder] : [folder, ...prefixes]);
  return (
    <div class="declared">
      <input
        aria-label={`Name of ${title}`}
        placeholder="Name"
        spellcheck={false}
        value={name}
        readOnly={environment.isStored === true}
        onInput={({ currentTarget }) => onChange({ name: currentTarget.value, prefixes })}
      />
      <div class="row prefixes">
        {[...prefixes, ""].map((prefix, at) => (
          <input
            key={at}
            aria-label={`Prefix ${at + 1} of ${title}`}
            placeholder={at === 0 ? "Usual prefixes" : "Overridden by"}
            list="existing-prefixes"
            spellcheck={false}
            autocapitalize="off"
            autocomplete="off"
            value={prefix}
            onInput={({ currentTarget }) =>
              setPrefixes(prefixes.toSpliced(at, 1, currentTarget.value))
            }
          />
        ))}
        {suggestions.length > 0 && (
          <div class="row suggestions">
            {suggestions.map((folder) => (
              <button
                type="button"
                class="quiet key"
                aria-label={`Add ${folder} to ${title}`}
                onClick={() => add(folder)}
              >
                + {folder}
              </button>
            ))}
          </div>
        )}
      </div>
      <RowButtons title={title} onRemove={onRemove} onMoveUp={onMoveUp} />
    </div>
  );
}

function EnvironmentsInput({ values, onChange }: InputProps) {
  const environments = values["environments"] as readonly Environment[];
  const application = values["name"] as string;
  const typed = useSettled([
    ...new Set(
      environments.flatMap(({ prefixes }) =>
        prefixes.map((prefix) => prefix.replace(/[^/]*$/, "")),
      ),
    ),
  ]);
  const folders = useCall("prefixSuggestions", { typed }).data ?? [];
  const moveUp = (at: number): void =>
    onChange({
      environments: environments.toSpliced(at - 1, 2, environments[at]!, environments[at - 1]!),
    });
  return (
    <fieldset class="wide edits">
      <legend>Environments, in the order of promotion</legend>
      <small>
        Leave the prefixes empty to get a shared layer, and settings and secrets for each
        environment. Or list your own: a later one overrides an earlier one.
      </small>
      {environments.map((environment, at) => (
        <EnvironmentRow
          key={at}
          environment={environment}
          position={at + 1}
          suggestions={suggestionsFor(environment, { application, environments, folders })}
          onChange={(changed) => onChange({ environments: environments.with(at, changed) })}
          onRemove={() => onChange({ environments: environments.toSpliced(at, 1) })}
          onMoveUp={at === 0 ? undefined : () => moveUp(at)}
        />
      ))}
      <button
        type="button"
        class="quiet whole"
        onClick={() => onChange({ environments: [...environments, { name: "", prefixes: [] }] })}
      >
        Add an environment
      </button>
      <datalist id="existing-prefixes">
        {folders.map((folder) => (
          <option value={folder} />
        ))}
      </datalist>
    </fieldset>
  );
}

/** A key may contain any separator, so each has an input of its own. */
function FilesInput({ values, onChange }: InputProps) {
  const files = values["files"] as readonly string[];
  return (
    <fieldset class="wide edits">
      <legend>Keys that hold a whole file</legend>
      <div class="row">
        {[...files, ""].map((file, at) => (
          <input
            key={at}
            aria-label={`Whole file ${at + 1}`}
            placeholder="such as settings.json"
            spellcheck={false}
            autocapitalize="off"
            autocomplete="off"
            value={file}
            onInput={({ currentTarget }) =>
              onChange({ files: withoutEmptyEnd(files.toSpliced(at, 1, currentTarget.value)) })
            }
          />
        ))}
      </div>
    </fieldset>
  );
}

const fields: readonly Field[] = [
  {
    name: "format",
    label: "Format that the machines get",
    input: ["json", "yaml", "properties", "env", "plain-env", "raw"],
  },
  { name: "environments", label: "Environments", Input: EnvironmentsInput },
  { name: "files", label: "Whole files", Input: FilesInput },
];

export function DeclareButton({ class: style }: { class?: string }) {
  if (!mayWriteSomeDefinition()) return null;
  const environments = ["staging", "prod"].map((name) => ({ name, prefixes: [] }));
  return (
    <Action
      action="declareApplication"
      args={{ name: "", environments, format: "json", files: [], modRevision: 0 }}
      title="Declare an application"
      fields={[{ name: "name", label: "Name", placeholder: "such as shop" }, ...fields]}
      needsPreview
      class={style}
      onDone={({ name }) => (location.hash = linkTo("applications", { name: name as string }))}
    />
  );
}

export function EditDefinitionButton(props: {
  name: string;
  definitionKey: string;
  definition: Definition;
  modRevision: number;
}) {
  const { name, definitionKey, definition, modRevision } = props;
  return (
    <Action
      action="declareApplication"
      args={{
        name,
        environments: definition.environments.map((each) => ({ ...each, isStored: true })),
        format: definition.format,
        files: definition.files,
        modRevision,
      }}
      writes={[definitionKey]}
      title={`Edit the definition of ${name}`}
      verb="Save"
      fields={fields}
      needsPreview
    >
      Edit definition
    </Action>
  );
}

export const DeleteButton = ({ name, definitionKey }: { name: string; definitionKey: string }) => (
  <Action
    action="deleteApplication"
    args={{ name }}
    writes={[definitionKey]}
    title={`Delete the application ${name}`}
    aria-label={`Delete the application ${name}`}
    isDangerous
    onDone={() => (location.hash = linkTo("applications", {}))}
  >
    Delete
  </Action>
);
