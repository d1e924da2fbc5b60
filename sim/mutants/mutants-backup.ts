// Planted bugs in backups and restores.
import { type Mutant, mutantsOf } from "./mutant.ts";

export const backupMutants: readonly Mutant[] = mutantsOf("backup sequences", [
  [
    "backup-joins-unproved-timeline",
    "a writer continues a timeline that it could not compare with its cluster",
    "backup/record/lineage.ts",
    'return { is: byHash === "different" ? "different" : "unknown" };',
    'return { is: "same", stored, revision: live.revision };',
  ],
  [
    "backup-users-at-end-of-batch",
    "a change of users counts only from the end of its batch",
    "backup/restore/auth-replay.ts",
    "this.#add(change, false);",
    "this.#add({ ...change, ...head, after: head.revision }, false);",
  ],
  [
    "backup-stops-at-first-late-stamp",
    "a restore by time ends at the first stamp after that time",
    "backup/restore/times.ts",
    "!isLeap(pair));",
    "true).slice(0, 1);",
  ],
  [
    "backup-takes-arrival-for-time",
    "a restore by time trusts the stamps of a writer that was behind",
    "backup/restore/times.ts",
    "let lag = lagAt(batches, timeMs);",
    "let lag = lagAt([], timeMs);",
  ],
  [
    "backup-takes-newest-cluster",
    "a copy that began later counts as production's successor",
    "backup/candidates.ts",
    "!areSideBySide(earlier, next) &&",
    "",
  ],
  [
    "backup-bumps-by-a-constant",
    "a restore raises the revision without regard to earlier restores",
    "backup/restore/bump.ts",
    "if (byClock > highest + revisionsPerMs * 1000) return byClock - revision;",
    "if (highest >= 0) return marginRevisions;",
  ],
  [
    "backup-forgets-earlier-leases",
    "a new run does not record the end of leases that only an earlier one knew",
    "backup/record/lease-tracker.ts",
    "this.#journal.keepOnlyLeases([...this.#known.keys()]);",
    "",
  ],
  [
    "backup-keeps-no-head",
    "a restore cannot tell a run that has lost its end from a shorter one",
    "backup/record/head-keeper.ts",
    "await archive.write(name, []);",
    "",
  ],
  [
    "backup-refuses-beside-a-hole",
    "a restore by time refuses every moment of a timeline that has a hole",
    "backup/restore/times.ts",
    "  let found: Found | undefined;\n",
    "  let found: Found | undefined;\n  if (timeline.holes().length > 0) return undefined;\n",
  ],
  [
    "backup-bump-not-in-cluster-id",
    "members that are restored with different bumps get one cluster id",
    "backup/restore/restore.ts",
    "${rebuilt.fingerprint}${bump}",
    "${rebuilt.fingerprint}",
  ],
]);
