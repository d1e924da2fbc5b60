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
import { mayHideKeys } from "../permissions/index.ts";
import type { RecordWrite } from "../writes/index.ts";
import { listWriteOf } from "./secret-list.ts";
import { type FoundSecrets, Secrets } from "./secrets.ts";

const parallelReadsMax = 32;

async function namesBelow(
  etcd: Etcd,
  prefix: string,
  signal: AbortSignal | undefined,
): Promise<string[]> {
  try {
    const pairs = await etcd.list({ prefix }, { keysOnly: true, signal }).all();
    // Type marks and folders end in a slash.
    return pairs
      .flatMap(({ keyBytes }) => keyNameIn(prefix, keyBytes) ?? [])
      .filter((keyName) => !keyName.endsWith("/"));
  } catch (error) {
    // The roles behind a token are not known in advance.
    if (!isPermissionDenied(error)) throw error;
    return [];
  }
}

/** Finds the names of those secrets of the applications that the user may read. */
export async function findSecrets(
  etcd: Etcd,
  applications: readonly Application[],
  { permissions, signal }: ReadOptions = {},
): Promise<FoundSecrets> {
  const prefixes = placesOf(applications)
    .flatMap(({ environment }) => environment.secrets ?? [])
    .filter((prefix) => !mayHideKeys({ prefix }, permissions));
  const found = new Map<string, readonly string[]>();
  for (let at = 0; at < prefixes.length; at += parallelReadsMax) {
    const batch = prefixes.slice(at, at + parallelReadsMax);
    const names = await Promise.all(batch.map((prefix) => namesBelow(etcd, prefix, signal)));
    for (const [index, prefix] of batch.entries()) found.set(prefix, names[index]!);
  }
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
  const stored = await Secrets.read(etcd, applications);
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
