// Every call that the page can make. The page takes its types from this table.
import { type Handler } from "./arguments.ts";
import { canaryHold } from "./actions/canaries.ts";
import { newTicket, preview, previewMore, run } from "./actions/index.ts";
import { applications, applicationSummaries, prefixSuggestions } from "./applications/list.ts";
import {
  application,
  applicationCheck,
  applicationSearch,
  lastChanges,
} from "./applications/table.ts";
import type { Context } from "./context.ts";
import { accounts, applicationAccess, identity, signIn, signOut, whoMay } from "./reads/access.ts";
import { canaries, canary } from "./reads/canary.ts";
import { changes, oldestVersion, watch } from "./reads/changes.ts";
import { cluster, compareMembers, largest, traffic } from "./reads/cluster.ts";
import { compare } from "./reads/compare.ts";
import { applicationMachines, delivery, lingering } from "./reads/delivery.ts";
import { draftCalls } from "./reads/edit.ts";
import { environments } from "./reads/environments.ts";
import { folder, rowDraft, tree } from "./reads/folder.ts";
import { exportKeys, search, value, valueAsFile } from "./reads/keys.ts";
import { leases } from "./reads/leases.ts";
import { metrics } from "./reads/metrics.ts";
import { renderedFile } from "./reads/rendered-file.ts";
import { changeReasons, changeRequest, requests } from "./reads/requests.ts";
import { reveal } from "./reads/reveal.ts";
import { services } from "./reads/services.ts";
import { moment } from "./reads/times.ts";
import { waitingRequests } from "./reads/waiting.ts";
import { authors, changeAuthors } from "./authors.ts";
import { failureOf } from "./failure.ts";
import { isBug } from "../../../base/index.ts";

const calls = {
  ...draftCalls,
  accounts,
  application,
  applicationAccess,
  applicationCheck,
  applicationMachines,
  applications,
  applicationSearch,
  applicationSummaries,
  authors,
  canaries,
  canary,
  canaryHold,
  changeAuthors,
  changeReasons,
  changeRequest,
  changes,
  cluster,
  compare,
  compareMembers,
  delivery,
  environments,
  exportKeys,
  folder,
  identity,
  largest,
  lastChanges,
  leases,
  lingering,
  metrics,
  moment,
  newTicket,
  oldestVersion,
  prefixSuggestions,
  preview,
  previewMore,
  renderedFile,
  requests,
  reveal,
  rowDraft,
  run,
  search,
  services,
  signIn,
  signOut,
  traffic,
  tree,
  value,
  valueAsFile,
  waitingRequests,
  watch,
  whoMay,
} satisfies Record<string, Handler>;

export type Calls = typeof calls;
export const callNames = Object.keys(calls) as (keyof Calls)[];

export const failureLine = (error: unknown): string =>
  `${JSON.stringify({ failure: failureOf(error) })}\n`;

/**
 * Runs a call and yields its response as lines of JSON: one `{ answer }`, or many for a stream, and
 * a final `{ failure }` if the call fails.
 */
export async function* answerLines(
  context: Context,
  name: string,
  args: unknown,
): AsyncGenerator<string> {
  try {
    if (!Object.hasOwn(calls, name))
      throw new Error(`Unknown API call "${name}". Reload the page.`);
    const result = calls[name as keyof Calls](context, args);
    for await (const answer of result instanceof Promise ? [result] : result)
      yield `${JSON.stringify({ answer })}\n`;
  } catch (error) {
    if (isBug(error)) context.onBug?.(error as Error);
    yield failureLine(error);
  }
}
