// A restore must not put the old value of a secret back among the settings. Storing it as the secret instead
// would replace a rotated secret with the exposed one. So the name stays as it is, in both places.
import { latin1FromBytes } from "../../base/index.ts";
import { applicationsPrefix, settingKeyOf } from "../../settings/index.ts";
import {
  keyNameIn,
  type Place,
  type Reader,
  readersOf,
  stemNameOf,
} from "../applications/index.ts";
import type { Change } from "../changes/index.ts";
import { foldMarkChanges } from "../type-marks/index.ts";
import { writtenDefinitions } from "./definition.ts";
import { putOf, revealsNothing } from "./secret-verdict.ts";
import type { Snapshot } from "./snapshot.ts";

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
  { known, secrets }: Snapshot,
  changes: readonly Change[],
): Set<Change> {
  const definitions = changes.filter(({ key }) =>
    latin1FromBytes(key).startsWith(applicationsPrefix),
  );
  const idOf = ({ application, environment, prefix }: Reader, key: Uint8Array): string =>
    JSON.stringify([
      environment.secrets,
      stemNameOf(application.definition, keyNameIn(prefix, key) ?? ""),
    ]);
  const names = new Set<string>();
  for (const change of foldMarkChanges(changes)) {
    const put = putOf(change, known);
    if (put === undefined || revealsNothing(put.change.wanted)) continue;
    for (const reader of put.readers)
      if (secrets.isListed(reader, change.key) && keepsSecrets(reader, definitions))
        names.add(idOf(reader, change.key));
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
