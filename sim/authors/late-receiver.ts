// A member that asks for the authors of a snapshot long after it was sent. The sender may have
// restarted since then, with another history.
import type { Job } from "../../src/base/index.ts";
import { drive } from "../../src/io/host/index.ts";
import type { AskPeer } from "../../src/io/rafthttp/index.ts";
import { fetchingAuthors } from "../../src/server/extensions/authors/index.ts";
import type { EtcdMember } from "../../src/server/member/index.ts";
import { hold } from "../judge/violation.ts";
import { authorsResponse } from "../member/author-requests.ts";
import { smallAuthorSizes } from "../member/settings.ts";

export interface SentSnapshot {
  readonly stamp: Uint8Array;
  /** The authors in the snapshot's history. The first is that of revision 2. */
  readonly authors: readonly (string | undefined)[];
}

/** Makes one attempt, checks each name that it gets, and returns their number. */
export function copyAuthors(sender: EtcdMember, { stamp, authors }: SentSnapshot): number {
  const steps: (() => void)[] = [];
  const clock = { later: (step: () => void) => void steps.push(step), after: () => () => {} };
  const ask: AskPeer = ({ body }, done) => {
    steps.push(() => done(authorsResponse(sender, body!)));
    return () => {};
  };
  const peers = { ask, urls: () => [""] };
  const limits = { ...smallAuthorSizes, revision: Infinity, bytesMax: Infinity };
  let copied = 0;
  function* copying(): Job {
    const table = (yield* fetchingAuthors({ peers, clock, stamp, ...limits }))!;
    for (let revision = 2; revision <= table.lastRevision; revision++) {
      const found = table.authorOf(revision);
      if (found === undefined) continue;
      const wanted = authors[revision - 2];
      const about = (): string =>
        `a snapshot's revision ${revision} is by ${wanted}, not by ${found}`;
      hold(found === wanted, "an author is right or unknown", about);
      copied++;
    }
  }
  drive(clock, copying());
  for (const step of steps) step();
  return copied;
}
