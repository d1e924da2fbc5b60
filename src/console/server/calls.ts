// Everything the page can ask. The page takes its types from this table.
import { errorText } from "../../base/index.ts";
import { Code, EtcdError, isCompacted } from "../../client/index.ts";
import { isStaleToken } from "../../client/wire/index.ts";
import { errors } from "../../core/errors/index.ts";
import { preview, run } from "./actions/index.ts";
import { auditSlackMs, findAuthors } from "./audit-search.ts";
import type { Context } from "./context.ts";
import { accounts, identity, mayReadEverything, signIn, whoMay } from "./reads/access.ts";
import { changes, oldestVersion, watch } from "./reads/changes.ts";
import { cluster, compareMembers, largest, traffic } from "./reads/cluster.ts";
import { compare } from "./reads/compare.ts";
import { draftCalls } from "./reads/edit.ts";
import { exportKeys, search, tree, value, valueAsFile } from "./reads/keys.ts";
import { leases } from "./reads/leases.ts";
import { metrics } from "./reads/metrics.ts";
import { moment, spansOf } from "./reads/times.ts";

const calls = {
  ...draftCalls,
  accounts,
  authors,
  changes,
  cluster,
  compare,
  compareMembers,
  exportKeys,
  identity,
  largest,
  leases,
  metrics,
  moment,
  oldestVersion,
  preview,
  run,
  search,
  signIn,
  traffic,
  tree,
  value,
  valueAsFile,
  watch,
  whoMay,
};

export type Calls = typeof calls;

/** Lines of JSON: `{ answer }` once, or often for a stream, and `{ failure }` last if the call fails. */
export async function* answerLines(
  context: Context,
  name: string,
  args: object,
): AsyncGenerator<string> {
  try {
    if (!Object.hasOwn(calls, name))
      throw new Error(`There is no call "${name}". Reload the page.`);
    const result = calls[name as keyof Calls](context, args as never);
    for await (const answer of result instanceof Promise ? [result] : result)
      yield `${JSON.stringify({ answer })}\n`;
  } catch (error) {
    yield `${JSON.stringify({ failure: failureOf(error) })}\n`;
  }
}

// Who made revisions, as far as the audit logs on this machine know.
const askedRevisionsMax = 100;

/** `isPending` says that a recent revision has no author yet: a log is written in the background. */
async function authors(context: Context, { revisions }: { revisions: readonly number[] }) {
  const { etcd, clock, auditLogs = [] } = context;
  if (!(await mayReadEverything(etcd)))
    throw new Error("Only a user who may read every key sees who made a change.");
  const spans = await spansOf(context, revisions.slice(0, askedRevisionsMax));
  const wanted = [...spans].map(([revision, span]) => ({ revision, ...span }));
  const found = await findAuthors(auditLogs, wanted);
  const isPending = wanted.some(
    ({ revision, latestMs }) => !found.has(revision) && latestMs + auditSlackMs > clock.wallMs(),
  );
  return { asked: revisions, byRevision: Object.fromEntries(found), isPending };
}

export interface Failure {
  readonly message: string;
  /** The page asks for a name and password, then repeats the call. */
  readonly needsSignIn: boolean;
}

/** An error as the page shows it. */
function failureOf(error: unknown): Failure {
  if (!(error instanceof EtcdError)) return { message: errorText(error), needsSignIn: false };
  return {
    message: explained(error),
    needsSignIn: isStaleToken(error.message),
  };
}

function explained(error: EtcdError): string {
  const { code, message, compactRevision, cause } = error;
  if (code === Code.PermissionDenied) return `Your roles do not allow this (${message}).`;
  if (code === Code.DeadlineExceeded || code === Code.Unavailable)
    return `The cluster did not answer (${errorText(cause ?? error)}).`;
  if (message === errors.noSpace().message)
    return "The database is full. Recover space on the Cluster page.";
  if (!isCompacted(error)) return message;
  const oldest =
    compactRevision === undefined ? "" : ` The oldest revision left is ${compactRevision}.`;
  return `That part of the history was compacted and is gone.${oldest}`;
}
