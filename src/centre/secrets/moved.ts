// A setting that has moved to the prefix for secrets leaves its value in the history of its earlier key.
import { equalBytes } from "../../base/index.ts";
import { type Etcd, isCompacted, isPermissionDenied } from "../../client/index.ts";
import { type Definition, type Environment, isFolder } from "../../settings/index.ts";
import { type Application, settingNameOf, type WriteOnlyRule } from "../applications/index.ts";
import { storedEvents } from "../history/index.ts";
import { mayHideKeys, type Permissions } from "../permissions/index.ts";
import { intersect, rangeOf, type RangeSet } from "../ranges/index.ts";

/** A member serves the watches that begin in the past together. */
const parallelReadsMax = 32;

/** The part of the history that is shown. */
export interface ShownPast {
  readonly ranges: RangeSet;
  readonly since: number;
  readonly signal?: AbortSignal | undefined;
}

async function* secretsBelow(
  etcd: Etcd,
  prefix: string,
  past?: ShownPast,
): AsyncGenerator<{ readonly keyBytes: Uint8Array }> {
  try {
    yield* etcd.list({ prefix }, { keysOnly: true });
    if (past === undefined) return;
    const options = { ...past, previous: false, onCompacted: () => {} };
    yield* storedEvents(etcd, [rangeOf({ prefix })], options);
  } catch (error) {
    // The roles behind a token are not known in advance.
    if (!isPermissionDenied(error)) throw error;
  }
}

async function testOf(
  etcd: Etcd,
  definition: Definition,
  { prefixes, secrets }: Environment,
  past: ShownPast | undefined,
): Promise<(key: string) => boolean> {
  const isShown = prefixes.some(
    (prefix) => intersect(past?.ranges ?? [], rangeOf({ prefix })).length > 0,
  );
  const names = new Set<string>();
  for await (const { keyBytes } of secretsBelow(etcd, secrets!, isShown ? past : undefined))
    names.add(settingNameOf(definition, Buffer.from(keyBytes).toString().slice(secrets!.length)));
  return (key) =>
    names.size > 0 &&
    prefixes.some(
      (prefix) =>
        key.startsWith(prefix) && names.has(settingNameOf(definition, key.slice(prefix.length))),
    );
}

/**
 * The rule is true for a key among an environment's settings whose name is one of its readable secrets.
 * With `past`, a secret that has been deleted since then counts too, which takes a watch for each environment.
 */
export async function readMovedRule(
  etcd: Etcd,
  applications: readonly Application[],
  permissions: Permissions,
  past?: ShownPast,
): Promise<WriteOnlyRule> {
  const environments = applications
    .flatMap(({ definition }) => definition.environments.map((each) => ({ definition, each })))
    .filter(
      ({ each: { secrets } }) =>
        secrets !== undefined && !mayHideKeys({ prefix: secrets }, permissions),
    );
  const tests: ((key: string) => boolean)[] = [];
  for (let at = 0; at < environments.length; at += parallelReadsMax) {
    const batch = environments.slice(at, at + parallelReadsMax);
    tests.push(
      ...(await Promise.all(
        batch.map(({ definition, each }) => testOf(etcd, definition, each, past)),
      )),
    );
  }
  return (key) => {
    const text = Buffer.from(key).toString();
    return tests.some((test) => test(text));
  };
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
