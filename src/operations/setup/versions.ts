// The versions that a setup folder has gone through. Each machine file carries them, so a machine can tell
// a pending change from a file that an outdated copy of the folder has written.
import { createHash } from "node:crypto";
import { isVersioned, namedFiles } from "./file-kinds.ts";
import { type Variables, variablesIn } from "./member-list.ts";

export interface Version {
  readonly atMs: number;
  /** The digest of each item: a member's settings, or a file such as ca.crt. */
  readonly digests: Readonly<Record<string, string>>;
}

/** The content of history.json. */
export interface SetupVersions {
  /** The oldest comes first. */
  readonly versions: readonly Version[];
  /** The members that are expected to have the data, in the form of --initial-cluster. */
  readonly established: string;
  /** The members that were added later, and must never bootstrap a cluster. */
  readonly joining: readonly string[];
}

const versionsMax = 1000;

export const stateVariable = "ETCD_INITIAL_CLUSTER_STATE";

export const digestOf = (text: string): string => createHash("sha256").update(text).digest("hex");

export const settingsItem = (member: string): string => `settings of ${member}`;

/** Ignores comments and order, and the initial cluster state, which a member with data does not use. */
export function settingsDigest(variables: Variables): string {
  const names = Object.keys(variables).filter((name) => name !== stateVariable);
  return digestOf(JSON.stringify(names.toSorted().map((name) => [name, variables[name]])));
}

/** `settings` has the etcd.conf of each member, and `read` returns the files that those name. */
export function digestsOf(
  settings: ReadonlyMap<string, string>,
  read: (name: string) => string | undefined,
): Version["digests"] {
  const digests: Record<string, string> = {};
  for (const [member, text] of settings) {
    const variables = variablesIn(text);
    digests[settingsItem(member)] = settingsDigest(variables);
    for (const { name } of namedFiles(variables).filter(isVersioned)) {
      const content = read(name);
      if (content !== undefined) digests[name] ??= digestOf(content);
    }
  }
  return digests;
}

export const hasVersion = (versions: readonly Version[], { atMs, digests }: Version): boolean =>
  versions.some(
    (one) => one.atMs === atMs && JSON.stringify(one.digests) === JSON.stringify(digests),
  );

export const withVersions = (known: readonly Version[], added: readonly Version[]): Version[] =>
  [...known, ...added.filter((one) => !hasVersion(known, one))].slice(-versionsMax);

/**
 * Whether the folder's item is based on what the machine has: since the last version that both know, the
 * folder has had one of the machine's `digests`. Earlier versions do not count, because the machine may
 * have returned to an earlier value without this folder.
 */
export function descends(
  item: string,
  folder: readonly Version[],
  machine: { readonly versions: readonly Version[]; readonly digests: readonly string[] },
): boolean {
  const versions = folder.filter(({ digests }) => digests[item] !== undefined);
  const commonAt = versions.findLastIndex((one) => hasVersion(machine.versions, one));
  return versions
    .slice(Math.max(commonAt, 0))
    .some(({ digests }) => machine.digests.includes(digests[item]!));
}

export const isTextRecord = (value: unknown): boolean =>
  typeof value === "object" &&
  value !== null &&
  Object.values(value).every((one) => typeof one === "string");

export function isSetupVersions(value: unknown): value is SetupVersions {
  const { versions, established, joining } = (value ?? {}) as Record<string, unknown>;
  return (
    typeof established === "string" &&
    Array.isArray(joining) &&
    Array.isArray(versions) &&
    versions.every(
      (one: Partial<Version> | null) => typeof one?.atMs === "number" && isTextRecord(one.digests),
    )
  );
}
