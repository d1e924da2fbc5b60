// Checks a set of changes against the schema of each application that reads one of its keys.
import { latin1FromBytes } from "../../../base/index.ts";
import type { Etcd } from "../../../client/index.ts";
import {
  type ChangedEnvironment,
  changedEnvironments,
  type KeyChange,
  readTransition,
  type Transition,
} from "../changed-environments.ts";
import type { KnownApplications } from "../list.ts";
import { PrefixReader } from "../prefixes.ts";
import type { ReadAtOptions } from "../read-options.ts";
import { type MissingSetting, missingSettings } from "../schema/missing.ts";
import type { Schema } from "../schema/parse.ts";
import { readSchema, type StoredSchema } from "../schema/read.ts";
import { checkSetting } from "./setting.ts";
import { subjectsOf, writtenSettings } from "./subjects.ts";
import { checkTimeLimit, runWithinTime } from "./time-limit.ts";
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

type NewlyMissing = MissingSetting & { readonly application: string; readonly environment: string };

export interface Check {
  /** The applications that read a changed key. One without a schema has no entries in `keys`. */
  readonly schemas: readonly { readonly application: string; readonly schema: StoredSchema }[];
  /** The failed keys come first, and the passed ones last. */
  readonly keys: readonly CheckedKey[];
  /** The required settings that are missing after the change, and were not before. They are only warnings. */
  readonly missing: readonly NewlyMissing[];
  readonly hasFailed: boolean;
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

  async run(): Promise<CheckedKey[]> {
    const tasks = [...this.#tasks.values()];
    let failureCount = 0;
    const runs = tasks.map(({ run }) => (): Verdict => {
      const verdict = run(failureCount);
      if (verdict.outcome === "failed") failureCount++;
      return verdict;
    });
    const verdicts = await runWithinTime(runs, checkTimeLimit);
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
  const earlier = new Set(missingSettings(schema, definition, before)?.map((each) => each.name));
  return (missingSettings(schema, definition, after) ?? [])
    .filter((each) => !earlier.has(each.name))
    .map((each) => ({ ...each, application: name, environment: environment.name }));
}

/**
 * Uses the schemas as they are now, so call it again at a confirmation or an approval. It reads no settings
 * unless a schema applies.
 */
export async function checkChanges(
  etcd: Etcd,
  known: KnownApplications,
  changes: readonly KeyChange[],
  options: ReadAtOptions,
): Promise<Check> {
  const reader = new PrefixReader(etcd, options);
  const schemas = new Map<string, StoredSchema>();
  const tasks = new Tasks();
  const missing: NewlyMissing[] = [];
  for (const changed of changedEnvironments(known.applications, changes)) {
    const { name, definition } = changed.application;
    const stored = schemas.get(name) ?? (await readSchema(etcd, name, options));
    schemas.set(name, stored);
    if (stored.state === "absent") continue;
    if (stored.state !== "fine") {
      const verdict = notChecked(whyUnusable(stored));
      for (const { key } of writtenSettings(changed))
        tasks.add(changed, { key, run: () => verdict });
      continue;
    }
    const transition = await readTransition(reader, changed);
    for (const subject of subjectsOf(changed, transition, known)) {
      const run = (failureCount: number): Verdict => {
        const skipsSuggestion = failureCount >= suggestionsMax;
        return checkSetting(stored.schema, definition, { ...subject, skipsSuggestion });
      };
      tasks.add(changed, { key: subject.key, meaning: [subject.path, subject.excuse], run });
    }
    missing.push(...newlyMissing(stored.schema, changed, transition));
  }
  const keys = await tasks.run();
  return {
    schemas: [...schemas].map(([application, schema]) => ({ application, schema })),
    keys,
    missing,
    hasFailed: keys.some(({ outcome }) => outcome === "failed"),
  };
}

const whyUnusable = (stored: StoredSchema): string =>
  stored.state === "broken"
    ? `the schema is broken: ${stored.problem}`
    : "you may not read the schema";
