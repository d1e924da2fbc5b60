// A restore must not put the old value of a secret back among the settings. Storing it as the secret instead
// would replace a rotated secret with the exposed one. So the name stays as it is, in both places.
// A restore of an environment names no secret, so it also leaves out those that are among the settings.
import { latin1FromBytes } from "../../base/index.ts";
import { applicationsPrefix, settingKeyOf } from "../../settings/index.ts";
import {
  isOfSecrets,
  keyNameIn,
  type Place,
  type Reader,
  readersOf,
  stemNameOf,
} from "../applications/index.ts";
import type { Change } from "../changes/index.ts";
import { foldMarkChanges } from "../type-marks/index.ts";
import { writtenDefinitions } from "./definition.ts";
import type { ChangedKey, Proposal } from "./intent.ts";
import { putOf, revealsNothing } from "./secret-verdict.ts";
import type { Snapshot } from "./snapshot.ts";
import { StoredNames } from "./stored-names.ts";

type Restore = Extract<Proposal, { kind: "restore" }>;

const idOf = ({ application, environment, prefix }: Reader, key: Uint8Array): string =>
  JSON.stringify([
    environment.secrets,
    stemNameOf(application.definition, keyNameIn(prefix, key) ?? ""),
  ]);

/** Going back to a definition without a prefix for secrets takes them back among the settings. */
function keepsSecrets({ application, environment }: Place, changes: readonly Change[]): boolean {
  const restored = writtenDefinitions(changes).find(({ name }) => name === application.name);
  if (restored === undefined) return true;
  const { wanted } = restored;
  if (wanted === undefined || "problem" in wanted) return false;
  return wanted.environments.some(({ secrets }) => secrets === environment.secrets);
}

/** Returns the changes that a restore leaves out, with their type marks. */
export function unrestorableChanges(
  snapshot: Snapshot,
  { changes, isOfEnvironment = false }: Restore,
): Set<Change> {
  const { known, secrets } = snapshot;
  const stored = new StoredNames(snapshot, changes);
  const definitions = changes.filter(({ key }) =>
    latin1FromBytes(key).startsWith(applicationsPrefix),
  );
  const names = new Set<string>();
  for (const change of foldMarkChanges(changes)) {
    const { key, current, wanted } = change;
    for (const reader of isOfEnvironment ? readersOf(known.applications, key) : [])
      if (
        [current, wanted].some((state) => state && secrets.isSecret(reader, key, state.value)) ||
        stored.secretIn(reader, keyNameIn(reader.prefix, key) ?? "").length > 0
      )
        names.add(idOf(reader, key));
    const put = putOf(change, known);
    if (put === undefined || revealsNothing(put.change.wanted)) continue;
    for (const reader of put.readers)
      if (secrets.isListed(reader, key) && keepsSecrets(reader, definitions))
        names.add(idOf(reader, key));
  }
  if (names.size === 0) return new Set();
  return new Set(
    changes.filter(({ key }) => {
      const settingKey = settingKeyOf(key);
      return readersOf(known.applications, settingKey).some((reader) =>
        names.has(idOf(reader, settingKey)),
      );
    }),
  );
}

/** A user name and its password may have changed together, and then work only together. */
export function separatedKeys(
  { known, secrets }: Snapshot,
  { changes, otherKeys = [], isOfEnvironment = false }: Restore,
  restored: readonly Change[],
): ChangedKey[] {
  const kept = new Set(restored);
  const leftOut = foldMarkChanges(changes.filter((each) => !kept.has(each)));
  const readersIn = (keys: readonly { readonly key: Uint8Array }[]) =>
    keys.flatMap(({ key }) =>
      readersOf(known.applications, key).map((reader) => ({ key, reader })),
    );
  const halfOf = ({ environment }: Reader, isSecret: boolean): string =>
    JSON.stringify([environment.secrets, isSecret]);
  const halves = new Set(
    readersIn(otherKeys.length > 0 ? restored : []).map(({ reader }) =>
      halfOf(reader, isOfSecrets(reader)),
    ),
  );
  const staying = new Set(readersIn(leftOut).map(({ reader, key }) => idOf(reader, key)));
  const inOtherPrefix = otherKeys.filter(({ key }) =>
    readersOf(known.applications, key).some(
      (reader) =>
        halves.has(halfOf(reader, !isOfSecrets(reader))) && !staying.has(idOf(reader, key)),
    ),
  );
  const revisions = new Set(foldMarkChanges(restored).map(({ current }) => current?.modRevision));
  // A listed name has moved to the other prefix. Deleted keys count as deleted together.
  const amongSettings = (isOfEnvironment ? leftOut : [])
    .filter(
      ({ key }) => !readersOf(known.applications, key).some((each) => secrets.isListed(each, key)),
    )
    .map(({ key, current }) => ({ key, revision: current?.modRevision }))
    .filter(({ revision }) => revisions.has(revision));
  return [...inOtherPrefix, ...amongSettings];
}
