// For a pipeline that must notice if its changes are no longer checked.
import { escapeForTerminal } from "../../base/index.ts";
import { applicationsPrefix, prefixesOverlap } from "../../settings/index.ts";
import { type Check, type KnownApplications, layerPrefixesOf } from "../applications/index.ts";
import type { Change } from "../changes/index.ts";
import { keyList } from "../values/index.ts";
import type { Finding } from "./finding.ts";
import type { Snapshot } from "./snapshot.ts";

function noSchemaText(subject: string, { invalid, isComplete }: KnownApplications): string {
  const text = `--validate found no schema for ${subject}`;
  const [first] = invalid;
  if (first !== undefined)
    return `${text}. The definition of ${escapeForTerminal(first.name)} is invalid: ${first.problem}`;
  return isComplete ? text : `${text}. You may not read all of ${applicationsPrefix}`;
}

function whyUnusable({ schemas, keys }: Check): string | undefined {
  const broken = schemas.find(({ schema }) => schema.state === "broken");
  if (broken !== undefined) return `--validate cannot use the schema of ${broken.application}`;
  const denied = schemas.find(({ schema }) => schema.state === "not-readable");
  if (denied !== undefined) return `--validate needs permission to read ${denied.key}`;
  const late = keys.filter((each) => each.outcome === "not-checked" && each.isTimedOut);
  return late.length > 0 ? `--validate ran out of time for ${keyList(late)}` : undefined;
}

/** Every changed key needs a schema. If nothing changes, one of the command's `targets` does. */
export function missingSchemaFindings(
  { known, places, schemas }: Snapshot,
  { changes, check }: { readonly changes: readonly Change[]; readonly check: Check },
  targets: readonly Uint8Array[],
): Finding[] {
  const prefixes: string[] = [];
  const texts = (changes.length > 0 ? changes.map(({ key }) => key) : targets).map((key) =>
    Buffer.from(key).toString(),
  );
  const overlaps = (prefix: string): boolean => texts.some((text) => prefixesOverlap(text, prefix));
  for (const { environment } of places) {
    const { key, stored } = schemas.get(environment)!.after;
    const reached = layerPrefixesOf(environment).filter(overlaps);
    if (reached.length > 0 && stored.state === "fine") prefixes.push(...reached, key);
  }
  const uncovered = changes.filter(
    (_, at) => !prefixes.some((prefix) => texts[at]!.startsWith(prefix)),
  );
  const subject = keyList(changes.length > 0 ? uncovered : targets.map((key) => ({ key })));
  const isCovered = prefixes.length > 0 && uncovered.length === 0;
  const text =
    whyUnusable(check) ??
    (isCovered ? undefined : noSchemaText(subject || "an empty import", known));
  return text === undefined ? [] : [{ kind: "no-schema", blocks: true, text }];
}
