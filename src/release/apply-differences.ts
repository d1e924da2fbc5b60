// The log entries that a member of etcd 3.5 or 3.6 applies otherwise than one of ours.
//
// Every member applies each entry by its own rules. If an old member stores a write that ours refuses,
// their data differs from then on, and no error says so. Most rows are holes in the permission checks
// that etcd has closed since, and Quorate does not imitate them. test/conformance/mixed-versions.test.ts
// shows each row from 3.5.16 on with real members, and sends random requests to look for others.
import { type FirstPatches, isBefore, partsOf } from "./patches.ts";

export interface ApplyDifference {
  readonly name: string;
  /** The request, as a noun phrase. */
  readonly request: string;
  readonly fixedIn: FirstPatches;
  readonly needsAuth?: true;
  /** Set if a swap of one member at a time is safe all the same. It says what to do instead of an upgrade. */
  readonly precaution?: string;
}

/** A cluster whose data is equal has not met such a request, and one of our members adds no risk. */
const splitsOldCluster =
  "etcd's own members also apply it inconsistently, so it is unlikely that your clients send it; " +
  "if they might, stop all members for the swap";

const applyDifferences: readonly ApplyDifference[] = [
  {
    name: "txn-permissions",
    request:
      "a transaction that exceeds its user's permissions in a nested transaction, " +
      "or in a put with prev_kv or a lease",
    fixedIn: { "3.5": 30, "3.6": 11 },
    needsAuth: true,
  },
  {
    name: "permissions-during-alarm",
    request: "a delete or another change without permission, while an alarm is raised",
    fixedIn: { "3.5": 36 },
    needsAuth: true,
  },
  {
    name: "refused-read-in-txn",
    request:
      "a transaction that writes, and also reads a compacted or future revision " +
      "or a key that its user may not read",
    fixedIn: { "3.5": "none", "3.6": "none" },
    precaution: splitsOldCluster,
  },
  {
    name: "two-alarms",
    request:
      "a write after the alarms NOSPACE and CORRUPT were both raised, until both are disarmed",
    fixedIn: { "3.5": "none" },
    precaution: splitsOldCluster,
  },
  {
    // The verdict depends on the shape of etcd's interval tree, and 3.7 orders equal keys by their ends.
    name: "empty-range-in-txn",
    request:
      "a transaction that writes, and has a range that ends at or before its first key, " +
      "if its user has several permissions that begin at one key",
    fixedIn: { "3.5": "none", "3.6": "none" },
    needsAuth: true,
    precaution:
      "such a range contains no keys, so it is unlikely that your clients send it; " +
      "if they might, stop all members for the swap",
  },
  {
    // An old member then takes the learner for a voter, and refuses the promotion that ours applies.
    name: "learner-update",
    request: "a change of a learner's peer URLs",
    fixedIn: { "3.5": 31, "3.6": 12 },
    precaution:
      "until you have confirmed the swap, remove the learner and add it again instead of `member update`",
  },
  {
    name: "nested-put-without-space",
    request:
      "a transaction whose only puts are in a nested transaction, while the database is full",
    fixedIn: { "3.5": 33, "3.6": 14 },
    precaution: "keep the database well below its quota until every member is swapped",
  },
  {
    name: "compaction-at-delete",
    request: "a compaction at the revision of a delete",
    fixedIn: { "3.5": 16 },
  },
  {
    name: "invalid-permission",
    request: "a permission for an empty key, or for a range that ends before it begins",
    fixedIn: { "3.5": 8 },
  },
];

export interface MixedRisk {
  /** The differences that a client or an operator can reach. */
  readonly differences: readonly ApplyDifference[];
  /** The patch release to run before a swap of one member at a time. Undefined if this one will do. */
  readonly safePatch: string | undefined;
}

/** What can make the data differ between a member of `version` and one of ours. */
export function mixedRiskOf(version: string, { hasAuth }: { hasAuth: boolean }): MixedRisk {
  const { minor } = partsOf(version);
  const differences = applyDifferences.filter(
    ({ fixedIn, needsAuth }) => isBefore(version, fixedIn) && (hasAuth || !needsAuth),
  );
  const patches = differences.flatMap(({ fixedIn, precaution }) =>
    precaution === undefined ? Number(fixedIn[minor]) : [],
  );
  const safePatch = patches.length === 0 ? undefined : `${minor}.${Math.max(...patches)}`;
  return { differences, safePatch };
}
