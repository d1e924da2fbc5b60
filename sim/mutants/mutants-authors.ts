// Planted bugs in the record of authors.
import { type Mutant, mutantsOf } from "./mutant.ts";

const inForkedHistories = mutantsOf("authors", [
  [
    "authors-of-any-run",
    "the file of authors is trusted although the database was stamped by another run",
    "server/extensions/authors/lineage.ts",
    ".find((claim) => claim.run === run)",
    ".at(0)",
  ],
  [
    "authors-without-stamp",
    "the file of authors is trusted after another program has written the database",
    "server/extensions/authors/author-record.ts",
    "const stamp = this.#database.stamped.authorsStamp;",
    "const stamp = this.#database.stamped.authorsStamp ?? this.#deps.disk.open(this.#deps.path);\n" +
      "if (!(stamp instanceof Uint8Array)) {\n" +
      "  const own = (this.#database.stamped.authorsStamp = new Uint8Array(32));\n" +
      "  stamp.readInto(own, 0, 32, 9);\n" +
      "  return this.#load();\n" +
      "}",
  ],
  [
    "authors-beyond-the-database",
    "authors are kept for revisions that the database does not have yet",
    "server/extensions/authors/authors-file.ts",
    "      table.dropAfter(claim.revision);\n",
    "",
  ],
  [
    "authors-of-a-dropped-end",
    "authors that one start has dropped come back at the next",
    "server/extensions/authors/frames.ts",
    "      table.dropAfter(lineage.previous.revision);\n",
    "",
  ],
  [
    "authors-lost-between-runs",
    "all authors are lost if a crash leaves the file and the database in different runs",
    "server/extensions/authors/lineage.ts",
    "[other.current, other.previous].find",
    "[other.current].find",
  ],
  [
    "authors-sent-for-any-snapshot",
    "a member sends its authors for a snapshot of another history",
    "server/extensions/authors/author-record.ts",
    "sharedClaim(request.lineage, own).revision",
    "request.lineage.current.revision",
  ],
  [
    "authors-blame-root",
    "an expired lease shows as root's deletion",
    "server/extensions/authors/author-record.ts",
    'isRevocation && username === "root" ? endOfLease : username',
    "username",
  ],
  [
    "authors-compacted",
    "a compaction removes the author of a key's current version",
    "server/extensions/authors/author-table.ts",
    "marks[at]![position] = 1;",
    "marks[at]![position] = 0;",
  ],
]);

const inClusters = mutantsOf("authors", [
  [
    "authors-outlive-snapshot",
    "authors are kept when a snapshot replaces the database",
    "server/member/etcd-member.ts",
    "    this.authors?.databaseReplaced({ store: this.store, stamped: backend.durable });\n",
    "",
  ],
  [
    "authors-skip-large-changes",
    "a change that is applied in steps has no author",
    "core/apply/applier.ts",
    "    this.#reportAuthor(revision, header, kind);\n",
    "",
  ],
  [
    "authors-of-refused-writes",
    "a request that changes nothing becomes the author of the previous revision",
    "core/apply/applier.ts",
    " || store.currentRevision === before",
    "",
  ],
]);

export const authorMutants: readonly Mutant[] = [
  ...inForkedHistories,
  ...inClusters.map((mutant) => ({ ...mutant, members: 3 })),
];
