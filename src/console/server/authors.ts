// Who made changes, as far as the members and the audit logs on this machine know.
import { describeAuthor, readAuthors } from "../../operations/history/index.ts";
import { unescaped } from "../../operations/values/index.ts";
import { auditSlackMs, findAuthors } from "./audit-search.ts";
import type { Context } from "./context.ts";
import { mayReadEverything } from "./reads/access.ts";
import { spansOf } from "./reads/times.ts";

const askedRevisionsMax = 100;

/** Asks the members as the page's user, so they check that this user may read each key. */
export async function changeAuthors(
  { etcd, signal }: Context,
  { changes }: { changes: readonly { readonly key: string; readonly revision: number }[] },
) {
  const asked = changes.slice(0, askedRevisionsMax);
  const found = await readAuthors(
    etcd,
    asked.map(({ key, revision }) => ({ key: unescaped(key), revision })),
    { signal },
  );
  return {
    authors: asked.map(({ key, revision }, at) => {
      const author = found.authors[at]!;
      return { key, revision, kind: author.kind, text: describeAuthor(author) };
    }),
    unavailable: found.unavailable,
  };
}

/** Searches the audit logs. `isPending` says that a recent revision has no author yet: a log is written in the background. */
export async function authors(context: Context, { revisions }: { revisions: readonly number[] }) {
  const { etcd, clock, auditLogs = [] } = context;
  if (!(await mayReadEverything(etcd)))
    throw new Error("You need permission to read all keys to see who made a change.");
  const spans = await spansOf(context, revisions.slice(0, askedRevisionsMax));
  const wanted = [...spans].map(([revision, span]) => ({ revision, ...span }));
  const found = await findAuthors(auditLogs, wanted);
  const isPending = wanted.some(
    ({ revision, latestMs }) => !found.has(revision) && latestMs + auditSlackMs > clock.wallMs(),
  );
  return { asked: revisions, byRevision: Object.fromEntries(found), isPending };
}
