// Checks the changes of promote and import against the applications' schemas. Without --validate it only
// warns, and says nothing in a cluster without applications, so that no existing pipeline notices it.
import { escapeForTerminal, groupBy } from "../../../base/index.ts";
import { type Etcd, EtcdError } from "../../../client/index.ts";
import {
  applicationsPrefix,
  type Check,
  checkChanges,
  differsOnPurpose,
  type KeyChange,
  type KnownApplications,
  type ReadOptions,
  readApplications,
  readersOf,
  readSchema,
  schemaKeyOf,
  type StoredSchema,
} from "../../../configuration/applications/index.ts";
import { keyList, readPermissions } from "../../../configuration/history/index.ts";
import { type ClusterAccess, userNameOf } from "../../../connection/index.ts";
import { type Call, ExitError } from "../../../io/command-line/index.ts";
import { escapeBytes } from "../../../values/index.ts";

const warningsMax = 100;

interface Work {
  readonly verb: "promoted" | "imported";
  readonly changes: readonly KeyChange[];
  /** The keys or prefixes that the command is about, whether or not they change. */
  readonly targets: readonly Uint8Array[];
  /** The user has not named the keys of this promotion. */
  readonly isBulk?: boolean;
}

const applicationsIn = ({ schemas }: Check, state: StoredSchema["state"]): Set<string> =>
  new Set(schemas.filter(({ schema }) => schema.state === state).map((each) => each.application));

const brokenSchemaTexts = ({ schemas }: Check): string[] =>
  schemas.flatMap(({ application, schema }) =>
    schema.state === "broken" ? [`the schema of ${application} is broken: ${schema.problem}`] : [],
  );

/** Keys that were not checked for the same reason share a line. */
function uncheckedTexts(check: Check): string[] {
  const usable = applicationsIn(check, "fine");
  const unchecked = check.keys
    .filter((each) => each.outcome === "not-checked")
    .filter(({ application }) => usable.has(application));
  const groups = groupBy(
    unchecked,
    ({ application, reason }) =>
      `not checked against the schema of ${application}, because ${reason}`,
  );
  return [...groups].map(([text, keys]) => `${text}: ${keyList(keys)}`);
}

function printWarnings(call: Call, check: Check): void {
  const failures = check.keys.flatMap((each) =>
    each.outcome === "failed"
      ? [`schema of ${each.application}: ${escapeBytes(each.key)} ${each.reason}`]
      : [],
  );
  const missing = check.missing.map(
    ({ application, environment, keyName }) =>
      `schema of ${application}: ${escapeForTerminal(keyName)} is required, and would be missing in ${environment}`,
  );
  const texts = [...brokenSchemaTexts(check), ...failures, ...missing, ...uncheckedTexts(check)];
  const printed = call.flags.bool("full") ? texts : texts.slice(0, warningsMax);
  for (const text of printed) call.err(`warning: ${text}\n`);
  if (printed.length < texts.length)
    call.err(`warning: and ${texts.length - printed.length} more; --full lists them\n`);
}

function noSchemaText(subject: string, { invalid, isComplete }: KnownApplications): string {
  const text = `--validate found no schema for ${subject}`;
  const [first] = invalid;
  if (first !== undefined)
    return `${text}. The definition of ${escapeForTerminal(first.name)} is invalid: ${first.problem}`;
  return isComplete ? text : `${text}. You may not read all of ${applicationsPrefix}`;
}

/** Returns the reason why --validate refuses the changes, if it does. */
function whyRefused(check: Check, known: KnownApplications, { changes }: Work): string | undefined {
  const failed = check.keys.filter(({ outcome }) => outcome === "failed");
  if (failed.length > 0) return `the schema rejects ${keyList(failed)}`;
  const [broken] = applicationsIn(check, "broken");
  if (broken !== undefined) return `--validate cannot use the schema of ${broken}`;
  const [denied] = applicationsIn(check, "not-readable");
  if (denied !== undefined) return `--validate needs permission to read ${schemaKeyOf(denied)}`;
  const usable = applicationsIn(check, "fine");
  const covered = known.applications.filter(({ name }) => usable.has(name));
  const uncovered = changes.filter(({ key }) => readersOf(covered, key).length === 0);
  if (uncovered.length > 0) return noSchemaText(keyList(uncovered), known);
  const late = check.keys.filter((each) => each.outcome === "not-checked" && each.isTimedOut);
  return late.length > 0 ? `--validate ran out of time for ${keyList(late)}` : undefined;
}

/** A pipeline should learn that its schema is gone even in a run that changes nothing. */
async function whyNoSchema(
  etcd: Etcd,
  known: KnownApplications,
  { targets }: Work,
  options: ReadOptions,
): Promise<string | undefined> {
  const texts = targets.map((target) => Buffer.from(target).toString());
  const overlaps = (prefix: string): boolean =>
    texts.some((text) => text.startsWith(prefix) || prefix.startsWith(text));
  for (const { name, definition } of known.applications) {
    if (!definition.environments.some(({ prefixes }) => prefixes.some(overlaps))) continue;
    if ((await readSchema(etcd, name, options)).state === "fine") return undefined;
  }
  return noSchemaText(keyList(targets.map((key) => ({ key }))) || "an empty import", known);
}

/** The keys are not left out instead, because a definition must not change what a pipeline writes. */
function checkMarks(call: Call, { applications }: KnownApplications, { changes }: Work): void {
  const marked = changes.filter(({ key }) => differsOnPurpose(applications, key));
  if (marked.length === 0) return;
  const problem = `--all includes settings that differ on purpose: ${keyList(marked)}`;
  if (call.flags.bool("validate"))
    throw new ExitError(
      1,
      `nothing was promoted, because ${problem}`,
      "name the keys to promote instead",
    );
  call.err(`warning: ${problem}\n`);
}

/** @throws ExitError if --validate is given, and the changes fail the check or have no usable schema. */
export async function checkSchemas(
  call: Call,
  etcd: Etcd,
  access: ClusterAccess,
  work: Work,
): Promise<void> {
  const mustPass = call.flags.bool("validate");
  if (!mustPass && work.changes.length === 0) return;
  let hasSchema = false;
  try {
    const permissions = await readPermissions(etcd, await userNameOf(access));
    const known = await readApplications(etcd, { permissions });
    hasSchema = known.applications.some(({ schemaRevision }) => schemaRevision > 0);
    if (work.isBulk === true) checkMarks(call, known, work);
    if (!mustPass && !hasSchema) return;
    // Even with --at, the changes take effect on the settings as they are now.
    const options = { permissions, at: known.revision };
    const check = await checkChanges(etcd, known, work.changes, options);
    printWarnings(call, check);
    if (!mustPass) return;
    const refusal =
      work.changes.length === 0
        ? await whyNoSchema(etcd, known, work, options)
        : whyRefused(check, known, work);
    if (refusal !== undefined)
      throw new ExitError(1, `nothing was ${work.verb}, because ${refusal}`);
  } catch (error) {
    // The check's own reads must not stop a command that would work without them.
    if (mustPass || !(error instanceof EtcdError)) throw error;
    if (hasSchema)
      call.err(`warning: not checked against any schema: ${escapeForTerminal(error.message)}\n`);
  }
}
