// Reads the definitions that the user may read, as they are now.
import { latin1FromBytes } from "../../base/index.ts";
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
import { intersect, type KeyRange, rangeOf, type RangeSet } from "../ranges/index.ts";
import { escapeBytes, textOf } from "../values/index.ts";
import { environmentSchemaKeyOf, secretListKeyOf } from "./environment-keys.ts";
import { asDenied, type ReadOptions } from "./read-options.ts";

const applicationsMax = 5000;
const definitionsBytesMax = 32 * 1024 * 1024;

/** Stored values by their keys. */
type Documents = ReadonlyMap<string, Pick<Pair, "bytes" | "modRevision">>;

interface StoredDefinition {
  readonly name: string;
  readonly bytes: Uint8Array;
  readonly modRevision: number;
}

export interface Application extends StoredDefinition {
  readonly definition: Definition;
  /** Its schema and the environments' own, as far as the user sees them. */
  readonly schemas: Documents;
  readonly secretLists: Documents;
}

export type InvalidApplication = StoredDefinition & Invalid;

export interface KnownApplications {
  readonly applications: readonly Application[];
  readonly invalid: readonly InvalidApplication[];
  /** False if further applications may read any key. */
  readonly isComplete: boolean;
  /** Why the definitions that the user may read could not be found. Undefined if they were. */
  readonly whyUnknown: string | undefined;
}

const definitionEnding = "/definition";
const allApplications = { prefix: applicationsPrefix };
const noDocuments: Documents = new Map();

const readablePartsOf = (range: KeyRange, { permissions }: ReadOptions): RangeSet =>
  permissions?.kind === "limited" ? intersect(permissions.readable, range) : [range];

/** The schemas and the lists of secrets lie between the definitions, so one listing has them all. */
async function readPairs(
  etcd: Etcd,
  ranges: RangeSet,
  options: {
    readonly revision?: number;
    readonly keysOnly?: boolean;
    readonly signal?: AbortSignal | undefined;
  },
) {
  const documents = new Map<string, Pair>();
  const found = { definitions: [] as Pair[], documents, revision: 0, isCut: false };
  let bytes = 0;
  for (const range of ranges)
    for await (const { pairs, revision } of etcd.list(range, options).pages()) {
      found.revision = revision;
      for (const pair of pairs) {
        const key = Buffer.from(pair.keyBytes).toString();
        if (key.endsWith("/schema") || key.endsWith("/secrets")) documents.set(key, pair);
        if (!key.slice(applicationsPrefix.length).endsWith(definitionEnding)) continue;
        if (found.definitions.length === applicationsMax || bytes > definitionsBytesMax)
          return { ...found, isCut: true };
        found.definitions.push(pair);
        bytes += pair.bytes.length;
      }
    }
  return found;
}

function selected(documents: Documents, keysOf: () => readonly string[]): Documents {
  if (documents.size === 0) return documents;
  const keys = keysOf().filter((key) => documents.has(key));
  return new Map(keys.map((key) => [key, documents.get(key)!]));
}

export function applicationOf(
  { keyBytes, bytes, modRevision }: Pair,
  documents = noDocuments,
): Application | InvalidApplication {
  const nameBytes = keyBytes.subarray(applicationsPrefix.length, -definitionEnding.length);
  const name = textOf(nameBytes);
  if (name === undefined) {
    const problem = "the name is not UTF-8 text";
    return { name: escapeBytes(nameBytes), bytes, modRevision, problem };
  }
  const problem = whyInvalidName(name);
  const definition = problem === undefined ? parseDefinition(bytes) : { problem };
  if ("problem" in definition) return { name, bytes, modRevision, problem: definition.problem };
  const { environments } = definition;
  const schemas = selected(documents, () => [
    schemaKeyOf(name),
    ...environments.map((each) => environmentSchemaKeyOf(name, each.name)),
  ]);
  const secretLists = selected(documents, () =>
    environments.map((each) => secretListKeyOf(name, each.name)),
  );
  return { name, bytes, modRevision, definition, schemas, secretLists };
}

/** Returns undefined if the application does not exist, or the user may not read its definition. */
export async function readApplication(
  etcd: Etcd,
  name: string,
  options: ReadOptions = {},
): Promise<((Application | InvalidApplication) & { readonly revision: number }) | undefined> {
  const { signal } = options;
  // The schemas are listed separately, because a user may have a grant for only the definition.
  const ranges = readablePartsOf(rangeOf({ prefix: `${applicationsPrefix}${name}/` }), options);
  const [definition, found] = await Promise.all([
    etcd.list(definitionKeyOf(name), { signal }).first().catch(asDenied),
    readPairs(etcd, ranges, { signal }).catch(asDenied),
  ]);
  if (definition === "denied" || definition.pairs[0] === undefined) return undefined;
  const documents = found === "denied" ? noDocuments : found.documents;
  return { ...applicationOf(definition.pairs[0], documents), revision: definition.revision };
}

/** etcd refuses a whole range for one forbidden key, so only the roles tell where to look. */
function whyUnlisted({ permissions }: ReadOptions): string {
  const reason = permissions?.kind === "unknown" ? permissions.reason : "your roles are not known";
  return `${reason}, and you may not read all of ${applicationsPrefix}`;
}

/** The valid definitions in the ranges as they were. Those of `present` that are unchanged are not parsed again. */
export async function readDefinitionsAt(
  etcd: Etcd,
  ranges: RangeSet,
  present: readonly Application[],
  options: { readonly revision: number; readonly signal?: AbortSignal | undefined },
): Promise<readonly Application[]> {
  const unchanged = new Map(present.map((each) => [definitionKeyOf(each.name), each]));
  const { definitions } = await readPairs(
    etcd,
    intersect(ranges, rangeOf(allApplications)),
    options,
  );
  const applications = definitions
    .map((pair) => {
      const known = unchanged.get(Buffer.from(pair.keyBytes).toString());
      return known?.modRevision === pair.modRevision ? known : applicationOf(pair);
    })
    .filter((each) => "definition" in each);
  // The same list has the same index of readers.
  const isSame =
    applications.length === present.length &&
    applications.every((each, at) => each === present[at]);
  return isSame ? present : applications;
}

type Found = Awaited<ReturnType<typeof readPairs>> | "denied";

function versionOf(ranges: RangeSet, found: Found): string {
  if (found === "denied") return found;
  const pairs = [...found.definitions, ...found.documents.values()];
  return JSON.stringify([
    ranges.map(({ from, to }) => [from, to].map(latin1FromBytes)),
    pairs.map(({ keyBytes, modRevision }) => `${latin1FromBytes(keyBytes)} ${modRevision}`),
  ]);
}

/** Changes whenever a definition, schema or list of secrets is written, or becomes readable or unreadable. */
export async function readApplicationsVersion(etcd: Etcd, options: ReadOptions): Promise<string> {
  const ranges = readablePartsOf(rangeOf(allApplications), options);
  const listing = { keysOnly: true, signal: options.signal };
  return versionOf(ranges, await readPairs(etcd, ranges, listing).catch(asDenied));
}

/** `revision` is the cluster's, or 0 if the user may read no definition. */
export async function readApplications(
  etcd: Etcd,
  options: ReadOptions = {},
): Promise<KnownApplications & { readonly revision: number; readonly version: () => string }> {
  const ranges = readablePartsOf(rangeOf(allApplications), options);
  const found = await readPairs(etcd, ranges, { signal: options.signal }).catch(asDenied);
  const version = (): string => versionOf(ranges, found);
  if (found === "denied") {
    const whyUnknown = whyUnlisted(options);
    return { applications: [], invalid: [], isComplete: false, whyUnknown, revision: 0, version };
  }
  const all = found.definitions.map((pair) => applicationOf(pair, found.documents));
  const applications = all.filter((each) => "definition" in each);
  const invalid = all.filter((each) => "problem" in each);
  const isComplete =
    !found.isCut && !mayHideKeys(allApplications, options.permissions) && invalid.length === 0;
  return {
    applications,
    invalid,
    isComplete,
    whyUnknown: undefined,
    revision: found.revision,
    version,
  };
}
