// Checks a set of changes against the schema of each application that reads one of its keys.
import { latin1FromBytes } from "../../../base/index.ts";
import { type Environment, storedTypeOf } from "../../../settings/index.ts";
import {
  type ChangedEnvironment,
  changedEnvironments,
  type KeyChange,
  type Transition,
} from "../changed-environments.ts";
import { type MissingSetting, missingSettings } from "../schema/missing.ts";
import type { Schema } from "../schema/parse.ts";
import type { StoredSchema } from "../schema/read.ts";
import { relatedTransitionOf, type SettingsSnapshot, wholeTransitionOf } from "../snapshot.ts";
import { checkSetting } from "./setting.ts";
import { subjectsOf, writtenSettings } from "./subjects.ts";
import type { RunTasks } from "./time-limit.ts";
import { notChecked, type Verdict } from "./verdict.ts";

/** A file that is imported into the wrong prefix must not use up the time on suggestions. */
const suggestionsMax = 30;

export type CheckedKey = Verdict & {
  /** A key that is put, or the key whose value applies once an override is deleted. */
  readonly key: Uint8Array;
  readonly application: string;
  /** The environments in which the key has this verdict. */
  readonly environments: readonly string[];
};

type NewlyMissing = MissingSetting & {
  readonly application: string;
  readonly environment: string;
  /** It is stored now, so the change removes it. */
  readonly isRemoved: boolean;
};

export interface Check {
  /** Those of the environments that read a changed key. An absent one has no entries in `keys`. */
  readonly schemas: readonly {
    readonly application: string;
    readonly key: string;
    readonly schema: StoredSchema;
  }[];
  /** The failed keys come first, and the passed ones last. */
  readonly keys: readonly CheckedKey[];
  /** The required settings that are missing after the change, and were not before. */
  readonly missing: readonly NewlyMissing[];
}

interface Task {
  readonly key: Uint8Array;
  readonly application: string;
  readonly environments: string[];
  readonly run: (failureCount: number) => Verdict;
}

/** Collects the work, so that a key is checked once for all environments that give it the same meaning. */
class Tasks {
  readonly #tasks = new Map<string, Task>();

  add(
    { application, environment }: ChangedEnvironment,
    { key, meaning, run }: Pick<Task, "key" | "run"> & { readonly meaning?: unknown },
  ): void {
    const id = JSON.stringify([application.name, latin1FromBytes(key), meaning]);
    const task = this.#tasks.get(id) ?? {
      key,
      application: application.name,
      environments: [],
      run,
    };
    task.environments.push(environment.name);
    this.#tasks.set(id, task);
  }

  run(runTasks: RunTasks): CheckedKey[] {
    const tasks = [...this.#tasks.values()];
    let failureCount = 0;
    const runs = tasks.map(({ run }) => (): Verdict => {
      const verdict = run(failureCount);
      if (verdict.outcome === "failed") failureCount++;
      return verdict;
    });
    const verdicts = runTasks(runs);
    const rankOf = ({ outcome }: Verdict): number => outcomes.indexOf(outcome);
    return tasks
      .map(({ key, application, environments }, at) => ({
        ...(verdicts[at] ?? timedOut),
        key,
        application,
        environments,
      }))
      .sort((a, b) => rankOf(a) - rankOf(b));
  }
}

const outcomes = ["failed", "not-checked", "passed"];
const timedOut: Verdict = {
  outcome: "not-checked",
  reason: "the check ran out of time",
  isTimedOut: true,
};

function newlyMissing(
  schema: Schema,
  { application: { name, definition }, environment }: ChangedEnvironment,
  { before, after }: Transition,
): NewlyMissing[] {
  const missing = missingSettings(schema, definition, after) ?? [];
  if (missing.length === 0) return [];
  const earlier = new Set(missingSettings(schema, definition, before)?.map((each) => each.name));
  return missing
    .filter((each) => !earlier.has(each.name))
    .map((each) => ({
      ...each,
      application: name,
      environment: environment.name,
      isRemoved: before.settings.has(each.name),
    }));
}

/** Whether a required setting is missing depends on its siblings, and only a new or a deleted name changes it. */
const changesNames = ({ before, after }: Transition): boolean =>
  before.settings.size !== after.settings.size ||
  [...after.settings].some(([name, setting]) => {
    const earlier = before.settings.get(name);
    return earlier === undefined || storedTypeOf(earlier) !== storedTypeOf(setting);
  });

/** Checks every environment that reads a changed key, or `only` one. */
export function checkChanges(
  snapshot: SettingsSnapshot,
  changes: readonly KeyChange[],
  runTasks: RunTasks,
  only?: Environment,
): Check {
  const { known } = snapshot;
  const schemas = new Map<string, Check["schemas"][number]>();
  const tasks = new Tasks();
  const missing: NewlyMissing[] = [];
  for (const changed of changedEnvironments(known.applications, changes)) {
    if (only !== undefined && changed.environment !== only) continue;
    const { name, definition } = changed.application;
    const { key: schemaKey, stored } = snapshot.schemas.get(changed.environment)!.after;
    schemas.set(schemaKey, { application: name, key: schemaKey, schema: stored });
    if (stored.state === "absent") continue;
    if (stored.state !== "fine") {
      const verdict = notChecked(whyUnusable(stored));
      for (const { key } of writtenSettings(changed))
        tasks.add(changed, { key, meaning: schemaKey, run: () => verdict });
      continue;
    }
    const transition = relatedTransitionOf(snapshot, changed);
    for (const subject of subjectsOf(changed, transition, known)) {
      const run = (failureCount: number): Verdict => {
        const skipsSuggestion = failureCount >= suggestionsMax;
        return checkSetting(stored.schema, definition, { ...subject, skipsSuggestion });
      };
      tasks.add(changed, {
        key: subject.key,
        meaning: [schemaKey, subject.path, subject.excuse],
        run,
      });
    }
    if (changesNames(transition))
      missing.push(...newlyMissing(stored.schema, changed, wholeTransitionOf(snapshot, changed)));
  }
  const keys = tasks.run(runTasks);
  return {
    schemas: [...schemas.values()],
    keys,
    missing,
  };
}

const whyUnusable = (stored: StoredSchema): string =>
  stored.state === "broken"
    ? `the schema is broken: ${stored.problem}`
    : "you may not read the schema";
