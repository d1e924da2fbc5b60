// Finds the secrets that a new version of a definition could give to other users.
import { groupBy } from "../../base/index.ts";
import type { Etcd } from "../../client/index.ts";
import { prefixesOf } from "../../settings/index.ts";
import {
  type DefinitionEffect,
  type DefinitionVersions,
  type KnownApplications,
  layerPrefixesOf,
  PrefixReader,
  type ReadAtOptions,
  readersOf,
  secretsFolder,
  secretsPrefixOf,
  usualSecretsPrefixOfKey,
} from "../applications/index.ts";

export interface StoredSecrets {
  readonly prefix: string;
  /** Undefined if they could not be read. */
  readonly keys: readonly string[] | undefined;
}

/** The secrets that an environment has before the change. */
export function currentSecretsOf({ before }: DefinitionEffect): StoredSecrets[] {
  const prefix = before?.environment.secrets;
  if (before === undefined || prefix === undefined) return [];
  const keys = [...before.settings.values()]
    .filter(({ isStoredAsSecret }) => isStoredAsSecret)
    .map(({ keyName }) => prefix + keyName);
  return [{ prefix, keys: before.hasUnreadSecrets ? undefined : keys }];
}

interface Subject {
  readonly name: string;
  readonly versions: DefinitionVersions;
  readonly known: KnownApplications;
}

/**
 * Reads the secrets of removed environments that the new version would reach. No definition names them any
 * more, so they are known only by their usual prefix. An application that declares no secrets may use such
 * a prefix for its settings.
 */
export async function readLeftSecrets(
  etcd: Etcd,
  { name, versions: { before, after }, known }: Subject,
  options: ReadAtOptions,
): Promise<StoredSecrets[]> {
  if (before?.environments.some(({ secrets }) => secrets !== undefined) !== true) return [];
  const earlier = prefixesOf(before);
  const added = (after?.environments ?? []).flatMap((environment) => {
    const usual = secretsPrefixOf(name, environment.name);
    return layerPrefixesOf(environment).filter(
      (prefix) =>
        prefix.startsWith(secretsFolder) &&
        !earlier.includes(prefix) &&
        !(prefix === usual && environment.secrets === usual),
    );
  });
  const contents = await new PrefixReader(etcd, options).read(added);
  const unread = added.filter((_, at) => typeof contents[at] === "string");
  const left = contents
    .flatMap((content) => (typeof content === "string" ? [] : content))
    .filter(({ key }) => readersOf(known.applications, key).length === 0)
    .map(({ key }) => Buffer.from(key).toString());
  return [
    ...unread.map((prefix) => ({ prefix, keys: undefined })),
    ...[...groupBy(left, usualSecretsPrefixOfKey)].flatMap(([prefix, keys]) =>
      prefix === undefined ? [] : [{ prefix, keys }],
    ),
  ];
}
