// Reads the definitions that the user may read, as they are now.
import { hexOf, keyAfter, latin1FromBytes } from "../../base/index.ts";
import type { Etcd, Pair } from "../../client/index.ts";
import {
  applicationsPrefix,
  type Definition,
  definitionKeyOf,
  type Invalid,
  parseDefinition,
  schemaKeyOf,
  whyInvalidName,
} from "../../settings/index.ts";
import { mayHideKeys } from "../permissions/index.ts";
import { intersect, type KeyRange, rangeOf, withPairs } from "../ranges/index.ts";
import { escapeBytes, textOf } from "../values/index.ts";
import { environmentSchemaKeyOf, secretListKeyOf } from "./environment-keys.ts";
import { asDenied, type ReadOptions } from "./read-options.ts";

const pageSize = 100;
/** Each page lists the keys that follow it again, so all applications are read in few pages. */
const knownPageSize = 500;
const applicationsMax = 5000;
const definitionsBytesMax = 32 * 1024 * 1024;

interface StoredDefinition {
  readonly name: string;
  readonly bytes: Uint8Array;
  readonly modRevision: number;
}

export interface Application extends StoredDefinition {
  readonly definition: Definition;
  /** The schema's modification revision, or 0 if the user sees no schema. */
  readonly schemaRevision: number;
  /** The modification revisions of that schema and of the environments' own, by their keys. */
  readonly schemaRevisions: ReadonlyMap<string, number>;
  /** The same for the environments' lists of secrets. */
  readonly secretListRevisions: ReadonlyMap<string, number>;
}

export type InvalidApplication = StoredDefinition & Invalid;

export interface ApplicationPage {
  readonly applications: readonly (Application | InvalidApplication)[];
  /** Pass it as `after` to get the next page. Undefined on the last page. */
  readonly next: string | undefined;
  /** The cluster's revision, or 0 if the user may read no definition. */
  readonly revision: number;
  readonly mayHideSome: boolean;
  /** The server refused the list, so even the definitions that the user may read are missing. */
  readonly isDenied: boolean;
}

export interface KnownApplications {
  readonly applications: readonly Application[];
  readonly invalid: readonly InvalidApplication[];
  /** False if further applications may read any key. */
  readonly isComplete: boolean;
  /** Why the definitions that the user may read could not be found. Undefined if they were. */
  readonly whyUnknown: string | undefined;
}

interface FoundKeys {
  readonly definitions: { readonly key: Uint8Array }[];
  /** Those of the schemas and of the lists of secrets. */
  readonly revisions: Map<string, number>;
  revision: number;
  hasMore: boolean;
}

const definitionEnding = "/definition";
const allApplications = { prefix: applicationsPrefix };

const isDefinitionKey = (key: Uint8Array): boolean =>
  latin1FromBytes(key.subarray(applicationsPrefix.length)).endsWith(definitionEnding);

/** Lists only keys, because the schemas between the definitions may be large. */
async function findKeys(
  etcd: Etcd,
  range: KeyRange,
  { permissions, signal, limit }: ReadOptions & { readonly limit: number },
): Promise<FoundKeys> {
  const found: FoundKeys = {
    definitions: [],
    revisions: new Map(),
    revision: 0,
    hasMore: false,
  };
  const parts = permissions?.kind === "limited" ? intersect(permissions.readable, range) : [range];
  for (const part of parts) {
    for await (const { pairs, revision } of etcd.list(part, { keysOnly: true, signal }).pages()) {
      found.revision = revision;
      for (const { key, keyBytes, modRevision } of pairs) {
        if (key.endsWith("/schema") || key.endsWith("/secrets"))
          found.revisions.set(key, modRevision);
        if (!isDefinitionKey(keyBytes)) continue;
        if (found.definitions.length === limit) return { ...found, hasMore: true };
        found.definitions.push({ key: keyBytes });
      }
    }
  }
  return found;
}

export function applicationOf(
  pair: Pair,
  revisions: ReadonlyMap<string, number>,
): Application | InvalidApplication {
  const nameBytes = pair.keyBytes.subarray(applicationsPrefix.length, -definitionEnding.length);
  const name = textOf(nameBytes);
  const stored = { bytes: pair.bytes, modRevision: pair.modRevision };
  if (name === undefined)
    return { ...stored, name: escapeBytes(nameBytes), problem: "the name is not UTF-8 text" };
  const problem = whyInvalidName(name);
  const definition = problem === undefined ? parseDefinition(pair.bytes) : { problem };
  if ("problem" in definition) return { ...stored, name, problem: definition.problem };
  const revisionsOf = (keys: readonly string[]): Map<string, number> =>
    new Map(keys.filter((key) => revisions.has(key)).map((key) => [key, revisions.get(key)!]));
  const environments = definition.environments.map((each) => each.name);
  return {
    ...stored,
    name,
    definition,
    schemaRevision: revisions.get(schemaKeyOf(name)) ?? 0,
    schemaRevisions: revisionsOf([
      schemaKeyOf(name),
      ...environments.map((each) => environmentSchemaKeyOf(name, each)),
    ]),
    secretListRevisions: revisionsOf(environments.map((each) => secretListKeyOf(name, each))),
  };
}

async function readPage(
  etcd: Etcd,
  range: KeyRange,
  options: ReadOptions & { readonly limit: number },
): Promise<ApplicationPage> {
  const found = await findKeys(etcd, range, options);
  const applications: (Application | InvalidApplication)[] = [];
  for await (const [, pair] of withPairs(etcd, found.definitions, { signal: options.signal }))
    if (pair !== undefined) applications.push(applicationOf(pair, found.revisions));
  return {
    applications,
    next: found.hasMore ? hexOf(found.definitions.at(-1)!.key) : undefined,
    revision: found.revision,
    mayHideSome: mayHideKeys(allApplications, options.permissions),
    isDenied: false,
  };
}

export async function listApplications(
  etcd: Etcd,
  options: ReadOptions & { readonly after?: string | undefined; readonly limit?: number } = {},
): Promise<ApplicationPage> {
  const { after, limit = pageSize } = options;
  const rest = rangeOf({ from: after === undefined ? "" : keyAfter(Buffer.from(after, "hex")) });
  const [range] = intersect([rest], rangeOf(allApplications));
  const page = range && (await readPage(etcd, range, { ...options, limit }).catch(asDenied));
  if (typeof page === "object") return page;
  const isDenied = page === "denied";
  return { applications: [], next: undefined, revision: 0, mayHideSome: true, isDenied };
}

/** Returns undefined if the application does not exist, or the user may not read its definition. */
export async function readApplication(
  etcd: Etcd,
  name: string,
  { permissions, signal }: ReadOptions = {},
): Promise<((Application | InvalidApplication) & { readonly revision: number }) | undefined> {
  // The schemas are listed separately, because a user may have a grant for only the definition.
  const range = rangeOf({ prefix: `${applicationsPrefix}${name}/` });
  const [definition, found] = await Promise.all([
    etcd.list(definitionKeyOf(name), { signal }).first().catch(asDenied),
    findKeys(etcd, range, { permissions, signal, limit: Infinity }).catch(asDenied),
  ]);
  if (definition === "denied" || definition.pairs[0] === undefined) return undefined;
  const revisions = found === "denied" ? new Map<string, number>() : found.revisions;
  return { ...applicationOf(definition.pairs[0], revisions), revision: definition.revision };
}

/** etcd refuses a whole range for one forbidden key, so only the roles tell where to look. */
function whyUnlisted({ permissions }: ReadOptions): string {
  const reason = permissions?.kind === "unknown" ? permissions.reason : "your roles are not known";
  return `${reason}, and you may not read all of ${applicationsPrefix}`;
}

export async function readApplications(
  etcd: Etcd,
  options: ReadOptions = {},
): Promise<KnownApplications & { readonly revision: number }> {
  const applications: Application[] = [];
  const invalid: InvalidApplication[] = [];
  let bytes = 0;
  let page: ApplicationPage | undefined;
  do {
    page = await listApplications(etcd, { ...options, after: page?.next, limit: knownPageSize });
    for (const each of page.applications) {
      bytes += each.bytes.length;
      if ("problem" in each) invalid.push(each);
      else applications.push(each);
    }
  } while (
    page.next !== undefined &&
    applications.length + invalid.length < applicationsMax &&
    bytes < definitionsBytesMax
  );
  const isComplete = page.next === undefined && !page.mayHideSome && invalid.length === 0;
  const whyUnknown = page.isDenied ? whyUnlisted(options) : undefined;
  return { applications, invalid, isComplete, whyUnknown, revision: page.revision };
}
