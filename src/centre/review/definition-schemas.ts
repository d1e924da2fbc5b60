// Checks what a new definition gives each environment against its schema, like a change of values.
import type { Etcd } from "../../client/index.ts";
import {
  type Application,
  checkChanges,
  type DefinitionEffect,
  type EffectiveSettings,
  type KnownApplications,
  missingSettings,
  type ReadAtOptions,
  readSnapshotOfChanges,
  SchemaReader,
  withinTime,
} from "../applications/index.ts";
import { schemaFindings } from "./checks.ts";
import type { Finding } from "./finding.ts";

interface Versions {
  readonly known: KnownApplications;
  /** The application with its new definition. */
  readonly after: Application;
}

async function missingIn(
  schemas: SchemaReader,
  application: Application,
  settings: EffectiveSettings,
) {
  const stored = await schemas.read(application, settings.environment);
  if (stored.state !== "fine") return [];
  return missingSettings(stored.schema, application.definition, settings) ?? [];
}

export async function definitionSchemaFindings(
  etcd: Etcd,
  { known, ...versions }: Versions,
  effects: readonly DefinitionEffect[],
  options: ReadAtOptions,
): Promise<Finding[]> {
  const schemas = new SchemaReader(etcd, options);
  const application = versions.after.name;
  const others = known.applications.filter(({ name }) => name !== application);
  const knownAfter = { ...known, applications: [...others, versions.after] };
  const findings: Finding[] = [];
  for (const { name: environment, before, after, altered } of effects) {
    if (before === undefined || after === undefined || altered.length === 0) continue;
    // These keys are stored already, but they are new to this environment.
    const arriving = altered.flatMap(({ after: cell }) =>
      cell.state === "set" && cell.modRevision > 0 ? [{ key: cell.key, wanted: cell }] : [],
    );
    const snapshot = await readSnapshotOfChanges(etcd, knownAfter, arriving, options);
    const check = await withinTime((run) => checkChanges(snapshot, arriving, run));
    const keys = check.keys.filter(
      (each) => each.application === application && each.environments.includes(environment),
    );
    const missing = (await missingIn(schemas, versions.after, after))
      .filter(({ name }) => before.settings.has(name))
      .map((each) => ({ ...each, application, environment, isRemoved: true }));
    findings.push(...schemaFindings({ schemas: [], keys, missing }));
  }
  return findings;
}
