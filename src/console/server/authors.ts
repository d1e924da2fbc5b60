// Who made revisions, as far as the audit logs on this machine know.
import { auditSlackMs, findAuthors } from "./audit-search.ts";
import type { Context } from "./context.ts";
import { mayReadEverything } from "./reads/access.ts";
import { spansOf } from "./reads/times.ts";

const askedRevisionsMax = 100;

/** `isPending` says that a recent revision has no author yet: a log is written in the background. */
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
