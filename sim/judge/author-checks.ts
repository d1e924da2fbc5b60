// Checks a member's record of authors against the oracle's own record of who wrote what.
import type { EtcdMember } from "../../src/server/member/index.ts";
import { hold } from "./violation.ts";

/** Even the small record of a simulated member has room for this many of the newest revisions. */
const keptRevisions = 64;

/** What is known of one store. A restart or a received snapshot makes a new one. */
interface Checked {
  /** The member applies the revisions above this one itself. */
  readonly opened: number;
  revision: number;
}

export class AuthorChecks {
  /** How many recorded authors were compared. */
  compared = 0;
  /** The author of each revision that was made with auth on. */
  readonly #authors = new Map<number, string>();
  readonly #checked = new WeakMap<object, Checked>();

  made(revision: number, author: string): void {
    this.#authors.set(revision, author);
  }

  /** Must be called before the member starts. */
  follow(who: string, server: EtcdMember): void {
    this.#opened(who, server, "disk");
    // One event can install a snapshot and apply entries, so the new store must be seen in between.
    const storeReplaced = server.hub.storeReplaced.bind(server.hub);
    server.hub.storeReplaced = () => {
      this.#opened(who, server, "snapshot");
      storeReplaced();
    };
  }

  #opened(who: string, server: EtcdMember, origin: "disk" | "snapshot"): void {
    const { authors, store } = server;
    if (authors === undefined) return;
    const revision = store.currentRevision;
    this.#checked.set(store, { opened: revision, revision: 0 });
    if (origin === "disk") return;
    for (let one = 1; one <= revision; one++) {
      const about = (): string => `${who} keeps the author of ${one} after a snapshot`;
      hold(authors.authorOf(one) === undefined, "an author is right or unknown", about);
    }
  }

  /** Checks the revisions that are new since the last call. Report the applied entries to the oracle first. */
  check(who: string, { authors, store }: EtcdMember): void {
    const checked = this.#checked.get(store);
    if (authors === undefined || checked === undefined) return;
    while (checked.revision < store.currentRevision) {
      const revision = ++checked.revision;
      const found = authors.authorOf(revision);
      const wanted = this.#authors.get(revision);
      const about = (): string => `${who}: revision ${revision} is by ${wanted}, not by ${found}`;
      hold(found === undefined || found === wanted, "an author is right or unknown", about);
      const oldestKept = Math.max(store.compactedRevision, store.currentRevision - keptRevisions);
      if (revision > checked.opened && revision >= oldestKept)
        hold(found === wanted, "authors are kept", about);
      if (found !== undefined) this.compared++;
    }
  }
}
