// Reads which secrets are stored. Those of earlier releases, and those written with etcdctl, are not listed.
import { equalBytes } from "../../base/index.ts";
import { type Etcd, isCompacted, isPermissionDenied } from "../../client/index.ts";
import { type Environment, isFolder } from "../../settings/index.ts";
import {
  type Application,
  keyNameIn,
  type Place,
  placesOf,
  type ReadOptions,
} from "../applications/index.ts";
import { storedEvents } from "../history/index.ts";
import { mayHideKeys } from "../permissions/index.ts";
import { intersect, rangeOf, type RangeSet } from "../ranges/index.ts";
import type { RecordWrite } from "../writes/index.ts";
import { listWriteOf } from "./secret-list.ts";
import { type FoundSecrets, Secrets } from "./secrets.ts";

const parallelReadsMax = 32;

/** The part of the history that is shown. */
export interface ShownPast {
  readonly ranges: RangeSet;
  readonly since: number;
}

/** With `since`, a secret that has been deleted since then counts too, which takes a watch. */
async function namesBelow(
  etcd: Etcd,
  prefix: string,
  { since, signal }: { since: number | undefined; signal: AbortSignal | undefined },
): Promise<string[]> {
  const names = new Set<string>();
  const sources: AsyncIterable<{ readonly keyBytes: Uint8Array }>[] = [
    etcd.list({ prefix }, { keysOnly: true, signal }),
  ];
  const options = { since, signal, previous: false, onCompacted: () => {} };
  if (since !== undefined) sources.push(storedEvents(etcd, [rangeOf({ prefix })], options));
  try {
    for (const source of sources)
      for await (const { keyBytes } of source) names.add(keyNameIn(prefix, keyBytes) ?? "/");
  } catch (error) {
    // The roles behind a token are not known in advance.
    if (!isPermissionDenied(error)) throw error;
  }
  // Type marks and folders end in a slash.
  return [...names].filter((keyName) => !keyName.endsWith("/"));
}

/** Finds the names of those secrets of the applications that the user may read. */
export async function findSecrets(
  etcd: Etcd,
  applications: readonly Application[],
  { permissions, signal, past }: ReadOptions & { readonly past?: ShownPast | undefined } = {},
): Promise<FoundSecrets> {
  const isShown = (prefix: string): boolean =>
    intersect(past?.ranges ?? [], rangeOf({ prefix })).length > 0;
  const prefixes = applications
    .flatMap(({ definition: { environments } }) => {
      // A secret of one environment is masked in all.
      const hasPast = environments.some((each) => each.prefixes.some(isShown));
      const since = hasPast ? past?.since : undefined;
      return environments.flatMap(({ secrets }) => (secrets ? [{ prefix: secrets, since }] : []));
    })
    .filter(({ prefix }) => !mayHideKeys({ prefix }, permissions));
  const found = new Map<string, readonly string[]>();
  const find = async ({ prefix, since }: (typeof prefixes)[number]): Promise<void> => {
    const names = await namesBelow(etcd, prefix, { since, signal });
    found.set(prefix, [...new Set([...(found.get(prefix) ?? []), ...names])]);
  };
  for (let at = 0; at < prefixes.length; at += parallelReadsMax)
    await Promise.all(prefixes.slice(at, at + parallelReadsMax).map(find));
  return found;
}

export interface UnlistedSecrets extends Place {
  readonly names: readonly string[];
  /** It adds their names to the list. */
  readonly write: RecordWrite;
}

/** Returns the environments that have stored secrets which their list lacks. */
export async function readUnlistedSecrets(
  etcd: Etcd,
  applications: readonly Application[],
): Promise<UnlistedSecrets[]> {
  const stored = new Secrets(applications);
  const secrets = stored.with({ found: await findSecrets(etcd, applications) });
  return placesOf(applications).flatMap((place) => {
    const { secrets: prefix = "" } = place.environment;
    const names = secrets
      .foundIn(place.environment)
      .filter((name) => !stored.isListed({ ...place, prefix }, Buffer.from(prefix + name)));
    const write = listWriteOf({ ...place, added: names, removed: [] }, secrets.storedListOf(place));
    return write === undefined ? [] : [{ ...place, names, write }];
  });
}

/** Returns the secrets that still have the value which they had among the settings, while the history has it. */
export async function unrotatedSecrets(
  etcd: Etcd,
  { prefixes, secrets }: Environment,
): Promise<{ key: Uint8Array }[]> {
  if (secrets === undefined) return [];
  const found: { key: Uint8Array }[] = [];
  for await (const { keyBytes: key, bytes: value, createRevision } of etcd.list({
    prefix: secrets,
  })) {
    if (isFolder({ key, value })) continue;
    const name = key.subarray(Buffer.byteLength(secrets));
    const hadValue = (prefix: string): Promise<boolean> =>
      etcd.get(Buffer.concat([Buffer.from(prefix), name]), { revision: createRevision - 1 }).then(
        (earlier) => earlier !== undefined && equalBytes(earlier.bytes, value),
        (error: unknown) => (isCompacted(error) ? false : Promise.reject(error as Error)),
      );
    if ((await Promise.all(prefixes.map(hadValue))).includes(true)) found.push({ key });
  }
  return found;
}
