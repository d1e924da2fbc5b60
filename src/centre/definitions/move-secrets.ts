// Moves the secrets of an application out of its settings, and into a prefix for each environment.
import { concatBytes, escapeForTerminal, OperationError } from "../../base/index.ts";
import type { Etcd, Pair } from "../../client/index.ts";
import {
  type Definition,
  encodeDefinition,
  type Environment,
  isFolder,
  parseRequest,
  requestsPrefix,
  storedTypeOf,
} from "../../settings/index.ts";
import {
  type Application,
  type ReadAtOptions,
  readTable,
  secretsPrefixOf,
  settingNameOf,
  type SettingsTable,
} from "../applications/index.ts";
import { type Change, deletionOf } from "../changes/index.ts";
import { secretsAmongSettings } from "../secrets/index.ts";
import { readMarks, withMarkChanges } from "../type-marks/index.ts";

/** Keys without their prefix, in any spelling. "*" stands for the other names that look like secrets. */
export interface SecretChoice {
  readonly secret: readonly string[];
  readonly notSecret: readonly string[];
}

export type SecretMove =
  /** A guess never decides where a value is stored. */
  | { readonly state: "undecided"; readonly keyNames: readonly string[] }
  | { readonly state: "planned"; readonly value: Uint8Array; readonly moves: readonly Change[] };

interface StoredSetting {
  readonly pair: Pair;
  readonly prefix: string;
  readonly name: string;
}

const settingPrefixesOf = ({ environments }: Definition): string[] => [
  ...new Set(environments.flatMap(({ prefixes }) => prefixes)),
];

/** Includes the keys that are overridden in every environment, which a developer can read too. */
async function readStored(
  etcd: Etcd,
  definition: Definition,
  at: number,
): Promise<StoredSetting[]> {
  const stored: StoredSetting[] = [];
  for (const prefix of settingPrefixesOf(definition))
    for await (const pair of etcd.list({ prefix }, { revision: at }))
      if (!isFolder({ key: pair.keyBytes, value: pair.bytes }))
        stored.push({
          pair,
          prefix,
          name: settingNameOf(definition, pair.key.slice(prefix.length)),
        });
  return stored;
}

/** Developers may read requests, and a request contains its values. */
async function checkRequests(
  etcd: Etcd,
  definition: Definition,
  { names, at }: { names: ReadonlySet<string>; at: number },
): Promise<void> {
  for (const prefix of settingPrefixesOf(definition)) {
    for await (const pair of etcd.list({ prefix: requestsPrefix + prefix }, { revision: at })) {
      const request = parseRequest(pair.bytes);
      const keys = "changes" in request ? request.changes.map(({ key }) => Buffer.from(key)) : [];
      if (
        keys.some((key) => names.has(settingNameOf(definition, String(key).slice(prefix.length))))
      )
        throw new OperationError(
          `the open request ${escapeForTerminal(pair.key.slice(requestsPrefix.length))} contains a secret. Decide or withdraw it first`,
        );
    }
  }
}

function putsOf(
  table: SettingsTable,
  environments: readonly Environment[],
  names: ReadonlySet<string>,
): Change[] {
  return table.environments.flatMap(({ settings }, index) => {
    const secrets = environments[index]!.secrets!;
    return [...settings.values()]
      .filter(({ name, prefix }) => names.has(name) && prefix !== secrets)
      .map((setting) => ({
        key: concatBytes([Buffer.from(secrets), Buffer.from(setting.keyName)]),
        current: undefined,
        wanted: { value: setting.value, lease: setting.lease, type: storedTypeOf(setting) },
      }));
  });
}

/** @throws OperationError if a named secret does not exist, or an open request contains one. */
export async function planSecretMove(
  etcd: Etcd,
  application: Application,
  choice: SecretChoice,
  options: ReadAtOptions,
): Promise<SecretMove> {
  const { definition } = application;
  const { at } = options;
  const nameOf = (keyName: string): string => settingNameOf(definition, keyName);
  const stored = await readStored(etcd, definition, at);
  const table = await readTable(etcd, definition, options);
  if (!table.isComplete)
    throw new OperationError("not all prefixes of the application can be read");
  const named = choice.secret.filter((each) => each !== "*");
  const missing = named.find((each) => !table.rows.some((row) => row.name === nameOf(each)));
  if (missing !== undefined)
    throw new OperationError(`no environment has a setting named ${escapeForTerminal(missing)}`);

  const alreadySecret = table.environments.flatMap(({ settings }) =>
    [...settings.values()].filter(({ isStoredAsSecret }) => isStoredAsSecret),
  );
  const names = new Set([...named.map(nameOf), ...alreadySecret.map(({ name }) => name)]);
  const prefixes = settingPrefixesOf(definition);
  const guessed = new Map<string, string>();
  for (const found of await secretsAmongSettings(etcd, application, { prefixes, at })) {
    const keyName = found.pair.key.slice(found.prefix.length);
    if (found.isDeclared) names.add(nameOf(keyName));
    else guessed.set(nameOf(keyName), keyName);
  }
  for (const name of [...names, ...choice.notSecret.map(nameOf)]) guessed.delete(name);
  if (guessed.size > 0 && choice.secret.includes("*") === choice.notSecret.includes("*"))
    return { state: "undecided", keyNames: [...guessed.values()] };
  if (choice.secret.includes("*")) for (const name of guessed.keys()) names.add(name);
  await checkRequests(etcd, definition, { names, at });

  const staying = new Set(
    stored.filter(({ name }) => !names.has(name)).map(({ prefix }) => prefix),
  );
  const leaving = stored.filter(({ name }) => names.has(name));
  const emptied = leaving.map(({ prefix }) => prefix).filter((prefix) => !staying.has(prefix));
  const environments = definition.environments.map((environment): Environment => {
    const optional = environment.prefixes.filter(
      (prefix) => emptied.includes(prefix) || environment.optional?.includes(prefix),
    );
    const secrets = environment.secrets ?? secretsPrefixOf(application.name, environment.name);
    return { ...environment, ...(optional.length > 0 && { optional }), secrets };
  });
  const deletes = leaving.map(({ pair }) => deletionOf(pair));
  const changes = [...putsOf(table, environments, names), ...deletes];
  const distinct = new Map(changes.map((change) => [String(Buffer.from(change.key)), change]));
  return {
    state: "planned",
    value: encodeDefinition({ environments }, application.bytes),
    moves: withMarkChanges(await readMarks(etcd, changes, { revision: at }), [
      ...distinct.values(),
    ]),
  };
}
