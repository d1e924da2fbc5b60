// Whether the values of a canary are still wanted. It goes by the values, because a canary can be started again under
// another name, and a machine may not read the decision on its request.
import { equalBytes } from "../../base/index.ts";
import type { SettingsRead } from "../../client/settings/index.ts";
import { type KeyChanges, memoized, patchedKeys } from "../../settings/index.ts";

/** The stored keys have all its values, or they do with the canary that is running, or neither. */
export type PatchState = "stored" | "running" | "ended";
export type StateOfPatch = (patch: KeyChanges) => PatchState;

/** True if `patch` changes nothing that the machine would have with `base`. */
function isIncluded({ layout, keys }: SettingsRead, base: KeyChanges, patch: KeyChanges): boolean {
  return layout.sources.every((source, at) => {
    const before = patchedKeys(source, keys[at]!, base);
    const after = patchedKeys(source, before, patch);
    return (
      after.length === before.length &&
      after.every(
        ({ key, value }, index) =>
          equalBytes(key, before[index]!.key) && equalBytes(value, before[index]!.value),
      )
    );
  });
}

export const patchStateIn = memoized((read: SettingsRead, patch: KeyChanges): PatchState => {
  if (isIncluded(read, [], patch)) return "stored";
  const { canary } = read;
  return canary?.kind === "active" && isIncluded(read, canary.patch, patch) ? "running" : "ended";
});
