// One bug or more for each rule of docs/adr/0042-catch-up-from-log-files.md.
import { byTest, type Mutant, mutantsOf } from "./mutant.ts";

const outline = "io/wal/outline.ts";
const history = "io/wal/history.ts";
const rules = "server/member/catch-up/rules.ts";
const catchUp = "server/member/catch-up/catch-up.ts";
const replication = "core/raft/replication.ts";

const seedMutants = mutantsOf("catch up", [
  [
    "catch-up-first-record-wins",
    "entries that a later leader has replaced are sent",
    outline,
    "    const isAppended = index === this.lastIndex + 1;\n",
    "    if (index <= this.lastIndex) return;\n    const isAppended = index === this.lastIndex + 1;\n",
  ],
]);

const fileMutants = byTest("src/io/wal/history.test.ts", [
  [
    "catch-up-same-term-does-not-replace",
    "the entries that a forced start has dropped are kept",
    outline,
    "    if (!isAppended) this.#discardFrom(index);\n",
    "    if (this.term(index) === term) return;\n    if (!isAppended) this.#discardFrom(index);\n",
  ],
  [
    "catch-up-across-received-snapshot",
    "uncommitted entries before a leader's snapshot are kept",
    outline,
    "index >= this.firstIndex && this.term(index) !== term",
    "index > this.lastIndex",
  ],
  [
    "catch-up-ignores-broken-chain",
    "a file that has lost its end is not noticed",
    history,
    "offset: 0, crc: this.#next.crc }",
    "offset: 0, crc: 0 }",
  ],
  [
    "catch-up-reads-unsynced",
    "records are read while they are being written",
    history,
    "const end = syncedEnd ?? file.size();",
    "const end = file.size();",
  ],
]);

// The rule about published URLs also refuses a member that has only the first entries.
const ruleMutants = byTest("src/server/member/catch-up/rules.test.ts", [
  [
    "catch-up-after-term-one",
    "a member from another backup replays onto its own data",
    rules,
    "previousTerm <= 1",
    "previousTerm <= 0",
  ],
  [
    "catch-up-after-late-publication",
    "a member of another history passes once it has published its URLs",
    rules,
    "publishedIndex === Infinity || isFirstPublication",
    "publishedIndex === Infinity",
  ],
  [
    "catch-up-across-v2-request",
    "entries of etcd 3.5 are applied by our rules",
    rules,
    'if (legacyRequestOf(data) !== undefined) return "version";',
    "if (legacyRequestOf(data) !== undefined) return undefined;",
  ],
]);

const historyMutants = byTest("test/sim/catch-up-histories.test.ts", [
  [
    "catch-up-for-unknown-member",
    "a member of an earlier bootstrap is sent the entries of the later one",
    catchUp,
    "publishedIndex: this.#past.publishedIndex(to),",
    "publishedIndex: 0,",
  ],
  [
    "catch-up-without-rules",
    "after a restore, a member without the backup is sent only the entries",
    catchUp,
    "isRecent: this.#isRecent(index),",
    "isRecent: true,",
  ],
]);

const clusterMutants = byTest("test/sim/catch-up.test.ts", [
  [
    "catch-up-in-old-cluster",
    "entries are sent while the cluster has version 3.5",
    catchUp,
    "clusterVersion: cluster.version,",
    'clusterVersion: "3.7.0",',
  ],
  [
    "catch-up-across-version",
    "entries from before an upgrade are sent",
    rules,
    ' || request.case === "clusterVersionSet"',
    "",
  ],
  [
    "catch-up-across-alarm",
    "an alarm is replayed",
    rules,
    '? undefined : "alarm"',
    "? undefined : undefined",
  ],
  [
    "catch-up-forgets-peak",
    "a defragmentation hides that the range exceeds the quota",
    catchUp,
    "this.#past.peakBytesSince(index)",
    "this.#member.backend.sizeBytes()",
  ],
  [
    "catch-up-raises-alarm",
    "a missed entry raises NOSPACE for everybody",
    "server/member/etcd-member.ts",
    "isMissed || ",
    "",
  ],
  [
    "catch-up-keeps-space",
    "the space that missed entries have taken raises NOSPACE for everybody",
    "server/member/etcd-member.ts",
    "this.#replayedSpace.poll(nowMs);",
    "",
  ],
  [
    "catch-up-keeps-damaged-file",
    "Go's etcd cannot start on the directory",
    catchUp,
    "damagedSequence: this.#damagedSequence,",
    "damagedSequence: -1,",
  ],
  [
    "catch-up-without-deadline",
    "a read that hangs is not noticed",
    catchUp,
    ">= this.#sizes.readMsMax",
    ">= Infinity",
  ],
  [
    "catch-up-never-gives-up",
    "a member that falls further behind gets no snapshot",
    catchUp,
    "gap >= lagging.checked.gap",
    "gap < 0",
  ],
  [
    "catch-up-with-old-commit",
    "an append from the files has an old commit index",
    replication,
    "append.commit = log.committed;",
    "append.commit = append.index < log.firstIndex() - 1 ? append.index + entries.length : log.committed;",
  ],
  [
    "catch-up-revives-token",
    "an old login gives a new token",
    "server/member/member-machine.ts",
    "missed.distanceOf(index) > entriesMax",
    "false",
  ],
  [
    "catch-up-new-leader-purges",
    "a new leader keeps no files for a member that it has never heard",
    catchUp,
    'const highIndex = state === "replicate" ? match : next - 1;',
    'const highIndex = state === "snapshot" ? next - 1 : match;',
  ],
  [
    "catch-up-probes-each-entry",
    "a deposed leader's tail takes one probe per entry",
    catchUp,
    "this.#lagging.get(to)?.replay?.findConflictByTerm(index, term) ?? index",
    "index",
  ],
  [
    "catch-up-ignores-flag",
    "a small --snapshot-catchup-entries forces no snapshot",
    catchUp,
    "if (!this.#isEnabled) return",
    "if (false) return",
  ],
  [
    "catch-up-fills-disk",
    "files are kept although the disk is short",
    catchUp,
    "keptSequence < Infinity && this.#measureRoom()",
    "keptSequence < Infinity",
  ],
  [
    "catch-up-releases-without-files",
    "entries leave the memory although their files are purged",
    catchUp,
    "if (hasRoom && !this.#hasFailed) return Infinity;",
    "return Infinity;",
  ],
]);

export const catchUpMutants: readonly Mutant[] = [
  ...seedMutants,
  ...fileMutants,
  ...ruleMutants,
  ...historyMutants,
  ...clusterMutants,
];
