// HashKV: members that hold the same revisions have the same bytes (guarantee K10).
import { emptyBytes, runToEnd } from "../../src/base/index.ts";
import type { KeyValueHash } from "../../src/core/mvcc/index.ts";
import type { SimMember } from "../member/member.ts";
import { hold } from "./violation.ts";

/** Compares all members that are up at one revision all of them have. Returns the pairs compared. */
export function checkHashes(members: readonly SimMember[]): number {
  // Skip members damaged while running: this check must not be the first to read the damage.
  const up = members.filter(({ isUp, healing, lives }) => isUp && healing.harmedInLife !== lives);
  if (up.length < 2) return 0;
  const revision = Math.min(...up.map(({ server }) => server!.store.currentRevision));
  if (isAmbiguous(up, revision)) return 0;
  const known = new Map<number, { hash: KeyValueHash; name: string }>();
  let compared = 0;
  for (const member of up) {
    const { store } = member.server!;
    if (revision < store.compactedRevision) continue;
    const hash = runToEnd(store.hashByRevision(revision));
    const first = known.get(hash.compactRevision);
    if (first === undefined) {
      known.set(hash.compactRevision, { hash, name: member.name });
      continue;
    }
    compared++;
    hold(
      first.hash.hash === hash.hash,
      "HashKV is equal",
      () =>
        `${first.name} and ${member.name} at revision ${revision}, compacted ${hash.compactRevision}: ` +
        `${first.hash.hash} and ${hash.hash}`,
    );
  }
  return compared;
}

/**
 * If no key is live and only tombstones of the compacted revision remain, the compaction itself
 * changes etcd's hash. revision-hash.test.ts has the values from etcd 3.7.3.
 */
const isAmbiguous = (up: readonly SimMember[], revision: number): boolean =>
  up.some(({ server }) => server!.store.compactedRevision >= revision) &&
  up.some(({ server }) => {
    const { index, currentRevision, compactedRevision } = server!.store;
    if (compactedRevision > revision) return false;
    return index.count(emptyBytes, undefined, revision, currentRevision) === 0;
  });
