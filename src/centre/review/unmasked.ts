// Finds the stored values that only a schema or a definition hides, when a change takes that away.
import { latin1FromBytes } from "../../base/index.ts";
import { applicationsPrefix, prefixesOf } from "../../settings/index.ts";
import type { Application, KnownApplications, PrefixReader } from "../applications/index.ts";
import type { Change } from "../changes/index.ts";
import { secrecyAmong, Secrets } from "../secrets/index.ts";
import { keyList } from "../values/index.ts";
import { writtenDefinitions } from "./definition.ts";
import type { Finding } from "./finding.ts";

/** Undefined if the application is left without a valid definition. */
function applicationAfter(before: Application, own: readonly Change[]): Application | undefined {
  const [written] = writtenDefinitions(own);
  const definition = written === undefined ? before.definition : written.wanted;
  if (definition === undefined || "problem" in definition) return undefined;
  const schemas = new Map(before.schemas);
  for (const { key, wanted } of own) {
    const text = Buffer.from(key).toString();
    if (wanted === undefined) schemas.delete(text);
    else if (text.endsWith("/schema")) schemas.set(text, { bytes: wanted.value, modRevision: 0 });
  }
  return { ...before, definition, schemas };
}

export async function unmaskedFindings(
  { applications }: KnownApplications,
  changes: readonly Change[],
  reader: PrefixReader,
): Promise<Finding[]> {
  const documents = changes.filter(({ key }) =>
    latin1FromBytes(key).startsWith(applicationsPrefix),
  );
  if (documents.length === 0) return [];
  const prefixes = new Set<string>();
  const remaining = applications.flatMap((application) => {
    const folder = `${applicationsPrefix}${application.name}/`;
    const own = documents.filter(({ key }) => Buffer.from(key).toString().startsWith(folder));
    if (own.length === 0) return application;
    for (const prefix of prefixesOf(application.definition)) prefixes.add(prefix);
    return applicationAfter(application, own) ?? [];
  });
  const [before, after] = [new Secrets(applications), new Secrets(remaining)];
  const deleted = new Set(
    changes.flatMap(({ key, wanted }) => (wanted ? [] : latin1FromBytes(key))),
  );
  const shown = (await reader.read([...prefixes]))
    .flatMap((content) => (typeof content === "string" ? [] : content))
    .filter(
      ({ key, value }) =>
        value.length > 0 &&
        before.isSecretAnywhere(key, value) &&
        !deleted.has(latin1FromBytes(key)) &&
        secrecyAmong(remaining, [key], [value], after.hides) === "none",
    );
  if (shown.length === 0) return [];
  const text = `the console and the commands would show ${keyList(shown)} in clear, because nothing would mark ${shown.length === 1 ? "it" : "them"} as secret`;
  return [{ kind: "definition", blocks: false, text }];
}
