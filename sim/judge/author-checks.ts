// Checks a member's record of authors against the oracle's own record of who wrote what.
import type { EtcdMember } from "../../src/server/member/index.ts";
import { hold } from "./violation.ts";

/** Even the small record of a simulated member has room for this many of the newest revisions. */
const keptRevisions = 64;
/** A member uses the authors of a finished transfer in its next step, which comes well within this time. */
const adoptionMsMax = 1000;

/** What is known of one store. A restart or a received snapshot makes a new one. */
interface Checked {
  /** The member applies the revisions above this one itself. */
  readonly opened: number;
  revision: number;
  /** The revisions of a finished transfer, until the member has their authors. */
  awaited: readonly number[];
}

export class AuthorChecks {
  /** How many recorded authors were compared. */
  compared = 0;
  /** How many authors were found to have come from a snapshot's sender. */
  copied = 0;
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
    this.#checked.set(store, { opened: revision, revision: 0, awaited: [] });
    if (origin === "disk") return;
    for (let one = 1; one <= revision; one++) {
      const about = (): string => `${who} keeps the author of ${one} after a snapshot`;
      hold(authors.authorOf(one) === undefined, "an author is right or unknown", about);
    }
  }

  /** Checks that the member gets all that the sender of its snapshot knows, and has those names checked. */
  transferred(who: string, server: EtcdMember, sender: EtcdMember): void {
    const { store } = server;
    const checked = this.#checked.get(store)!;
    const revisions = Array.from({ length: checked.opened }, (_, at) => at + 1);
    checked.awaited = revisions.filter((one) => sender.authors!.authorOf(one) !== undefined);
    server.clock.after(adoptionMsMax, () => {
      if (server.store === store && !server.loop.isStopped) this.#checkCopied(who, server, checked);
    });
  }

  #checkCopied(who: string, { authors }: EtcdMember, checked: Checked): void {
    if (checked.awaited.length === 0) return;
    const lost = checked.awaited.filter((one) => authors!.authorOf(one) === undefined);
    hold(lost.length === 0, "authors are kept", () => `${who} has not copied ${lost.join()}`);
    this.copied += checked.awaited.length;
    checked.awaited = [];
    checked.revision = 0;
  }

  /** Checks the revisions that are new since the last call. Report the applied entries to the oracle first. */
  check(who: string, server: EtcdMember): void {
    const { authors, store } = server;
    const checked = this.#checked.get(store);
    if (authors === undefined || checked === undefined) return;
    if (checked.awaited.some((one) => authors.authorOf(one) !== undefined))
      this.#checkCopied(who, server, checked);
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
