// A write with etcdctl leaves the key's type mark behind. If that has no effect, the setting equals the file's.
import { latin1FromBytes } from "../../../base/index.ts";
import { isSameValue, markOf, settingKeyOf } from "../../../settings/index.ts";
import type { Change } from "../../changes/index.ts";
import { foldMarkChanges } from "../../type-marks/index.ts";

const settingOf = ({ key }: Change): string => latin1FromBytes(settingKeyOf(key));

const keepsValue = ({ current, wanted }: Change): boolean =>
  current !== undefined &&
  wanted !== undefined &&
  current.lease === wanted.lease &&
  isSameValue(current, wanted);

/** Leaves out the changes that would only remove such a mark. */
export function withoutIdleMarks(changes: readonly Change[]): readonly Change[] {
  const unmarked = new Set(
    changes.filter(({ key, wanted }) => !wanted && markOf({ key })).map(settingOf),
  );
  if (unmarked.size === 0) return changes;
  const own = changes.filter((each) => unmarked.has(settingOf(each)));
  const idle = new Set(foldMarkChanges(own).filter(keepsValue).map(settingOf));
  return changes.filter((each) => !idle.has(settingOf(each)));
}
