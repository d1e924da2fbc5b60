// Finds the secrets that a new version of a definition could give to other users.
import { groupBy } from "../../base/index.ts";
import type { Etcd } from "../../client/index.ts";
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
  readonly effects: readonly DefinitionEffect[];
  readonly known: KnownApplications;
}

const isInSecretsFolder = (prefix: string): boolean => prefix.startsWith(secretsFolder);

/** The prefixes that an environment gets, apart from those whose keys are known to be its own. */
function addedPrefixesOf(subject: Subject, effect: DefinitionEffect): string[] {
  const { name, before, after, altered } = effect;
  if (after === undefined) return [];
  // An application that is declared over existing prefixes may have them anywhere, and so may its new environments.
  const hasOwnLayout =
    subject.versions.before?.environments.some((each) => each.prefixes.some(isInSecretsFolder)) ??
    true;
  if (before === undefined && hasOwnLayout) return [];
  const { prefixes, secrets } = after.environment;
  const isCopy =
    before !== undefined &&
    !after.hasUnreadSecrets &&
    !altered.some((each) => after.settings.get(each.name)?.isStoredAsSecret);
  const isOwn = secrets === undefined || secrets === secretsPrefixOf(subject.name, name) || isCopy;
  const earlier = before === undefined ? [] : layerPrefixesOf(before.environment);
  return (isOwn ? prefixes : [...prefixes, secrets]).filter((each) => !earlier.includes(each));
}

/**
 * Reads the secrets of removed environments that the new version would reach. No definition names them any
 * more, so they are known only by their usual prefix.
 */
export async function readLeftSecrets(
  etcd: Etcd,
  subject: Subject,
  options: ReadAtOptions,
): Promise<StoredSecrets[]> {
  const { effects, known } = subject;
  const added = [...new Set(effects.flatMap((effect) => addedPrefixesOf(subject, effect)))].filter(
    isInSecretsFolder,
  );
  const contents = await new PrefixReader(etcd, options).read(added);
  const isLeft = (key: Uint8Array): boolean => readersOf(known.applications, key).length === 0;
  const unread = added.filter(
    (prefix, at) => typeof contents[at] === "string" && isLeft(Buffer.from(prefix)),
  );
  const left = contents
    .flatMap((content) => (typeof content === "string" ? [] : content))
    .filter(({ key }) => isLeft(key))
    .map(({ key }) => Buffer.from(key).toString());
  return [
    ...unread.map((prefix) => ({ prefix, keys: undefined })),
    ...[...groupBy(left, usualSecretsPrefixOfKey)].flatMap(([prefix, keys]) =>
      prefix === undefined ? [] : [{ prefix, keys }],
    ),
  ];
}
