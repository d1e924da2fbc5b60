// Turns what one revision did to keys into what happened to applications.
import type { PutEvent, WatchEvent } from "../../../client/index.ts";
import {
  canariesPrefix,
  decisionKeyOf,
  decisionsPrefix,
  isReportKey,
  parseDecision,
  parsePointer,
  parseRequest,
  requestsPrefix,
  type Statement,
} from "../../../settings/index.ts";
import type { Application } from "../../applications/index.ts";
import { verdictsSuffix } from "../../canaries/index.ts";
import type { AuthorReader } from "../../history/index.ts";
import { mayHideKeys } from "../../permissions/index.ts";
import { isAppliedKey, isRecordKey } from "../../ranges/index.ts";
import {
  type CheckedDecision,
  checkDecisions,
  decisionLines,
  explains,
  undoneBy,
} from "../../requests/index.ts";
import type { Centre } from "../centre.ts";
import { kindOfEvent, pairAfter, pairBefore } from "../history/shown-event.ts";
import { actionOfVerdicts, machineFailureFacts } from "./canary-endings.ts";
import { isDefinitionKey, scopesOf } from "./definitions.ts";
import type { Facts, Happening, Scope } from "./event.ts";
import type { RolloutFacts } from "./rollouts.ts";

export type Found = Facts & {
  /** The events whose values are shown. */
  readonly written?: readonly WatchEvent[];
  /** What a request says about itself. */
  readonly stated?: Statement | undefined;
};

export type Authors = Pick<AuthorReader, "read">;

export interface Revision {
  readonly events: readonly WatchEvent[];
  /** The definitions before and after it. */
  readonly applications: readonly Application[];
  /** Without it, a request or a decision counts even if it belongs to no application. */
  readonly app: string | undefined;
}

const positionOf = ({ keyBytes, modRevision }: WatchEvent) => ({
  key: keyBytes,
  revision: modRevision,
});

const keysOf = (events: readonly WatchEvent[]): Facts["keys"] => events.map(positionOf);

const lastVersionOf = (event: WatchEvent): Uint8Array =>
  (pairAfter(event) ?? pairBefore(event))?.bytes ?? new Uint8Array();

function scopesOfKeys({ applications }: Revision, keys: Facts["keys"]): Scope[] {
  const scopes = new Map<string, Scope>();
  for (const { key } of keys)
    for (const scope of scopesOf(applications, key))
      scopes.set(`${scope.app}/${scope.env ?? ""}`, scope);
  return [...scopes.values()];
}

const isWanted = ({ app }: Revision, scopes: readonly Scope[]): boolean =>
  app === undefined || scopes.some((scope) => scope.app === app);

/** The facts that a request and its decision share. The ID has the target, even if the value is unreadable. */
function recordOf(revision: Revision, event: WatchEvent) {
  const isRequest = event.key.startsWith(requestsPrefix);
  const request = event.keyBytes.subarray((isRequest ? requestsPrefix : decisionsPrefix).length);
  const record = (isRequest ? parseRequest : parseDecision)(lastVersionOf(event));
  const keys = "problem" in record ? [] : record.changes.map(({ key }) => ({ key }));
  const scopes = scopesOfKeys(revision, [...keys, { key: request }]);
  return { ...positionOf(event), request, keys, scopes };
}

function requestFacts(revision: Revision, event: WatchEvent, mayBeDecided: boolean): Found {
  const facts = { ...recordOf(revision, event), kind: "request" } as const;
  if (event.type === "delete") return { ...facts, action: mayBeDecided ? "closed" : "withdrawn" };
  const request = parseRequest(event.bytes);
  const stated = "problem" in request ? undefined : request;
  return { ...facts, action: event.isNew ? "opened" : "renewed", stated };
}

/** A decision that its revision contradicts was copied or written by hand. */
function decisionFacts(revision: Revision, event: PutEvent, checked: CheckedDecision): Found[] {
  const { decision, evidence } = checked;
  const facts = { ...recordOf(revision, event), kind: "decision" } as const;
  if (evidence === "contradicted" || "problem" in decision)
    return [{ ...facts, action: event.isNew ? "imported" : "edited" }];
  // This is only the reason of a direct change.
  if (decision.outcome === "applied" && decision.request === undefined) return [];
  const action = decision.outcome === "applied" ? "approved" : "rejected";
  return [{ ...facts, action, reasons: decisionLines(checked) }];
}

async function canaryFacts(
  centre: Centre,
  revision: Revision,
  event: WatchEvent,
): Promise<Found[]> {
  const [, app, env] = /^\+([^/]+)\/([^/]+)\//.exec(event.key.slice(canariesPrefix.length)) ?? [];
  const scopes = app === undefined ? [] : [{ app, env }];
  const facts = { ...positionOf(event), kind: "canary", keys: [], scopes } as const;
  if (event.key.endsWith(verdictsSuffix)) {
    const ending = await actionOfVerdicts(centre, event);
    return ending === undefined ? [] : [{ ...facts, action: ending }];
  }
  const pointer = parsePointer(lastVersionOf(event));
  const action = event.type === "put" ? "started" : "stopped";
  if ("problem" in pointer)
    return [{ ...facts, action: event.type === "put" ? "damaged" : action }];
  // A group of machines with plain prefixes has no environment of its own.
  const reached = scopes.length > 0 ? scopes : scopesOfKeys(revision, [{ key: pointer.id }]);
  return [{ ...facts, action, request: pointer.id, scopes: reached }];
}

/** One event for all of these keys, if there are any. */
function together(
  events: readonly WatchEvent[],
  rest: Happening & Pick<Found, "scopes" | "written" | "reasons" | "request" | "undoes">,
): Found[] {
  return events[0] ? [{ ...positionOf(events[0]), keys: keysOf(events), ...rest }] : [];
}

export async function factsOf(
  centre: Centre,
  revision: Revision,
  { authors, rollouts }: { readonly authors: Authors; readonly rollouts: RolloutFacts },
): Promise<Found[]> {
  const { etcd, signal } = centre;
  const { permissions } = await centre.identify();
  const events = revision.events.filter(({ keyBytes }) => !isAppliedKey(keyBytes));
  const below = (prefix: string): WatchEvent[] =>
    events.filter(({ key }) => key.startsWith(prefix));
  const own = events.filter(({ keyBytes }) => {
    const scopes =
      isRecordKey(keyBytes) || isReportKey(keyBytes)
        ? []
        : scopesOf(revision.applications, keyBytes);
    return scopes.length > 0 && isWanted(revision, scopes);
  });
  const settings = own.filter(({ key }) => !isDefinitionKey(key));
  const decisions = below(decisionsPrefix).filter((event) =>
    isWanted(revision, recordOf(revision, event).scopes),
  );
  const deleted = decisions.filter((event) => event.type === "delete");
  const written = decisions.filter((event) => event.type === "put");
  const checked = await checkDecisions(etcd, written, { permissions, signal, authors });
  const reason = checked.find((each) =>
    settings.some((event) => explains(each, positionOf(event))),
  );
  const hasRequest = reason && "request" in reason.decision && reason.decision.request;
  const decidedIds = new Set(written.map(({ key }) => key.slice(decisionsPrefix.length)));
  const requests = below(requestsPrefix).filter(
    ({ key, type }) => type === "put" || !decidedIds.has(key.slice(requestsPrefix.length)),
  );
  const isDecisionHidden = ({ keyBytes }: WatchEvent): boolean =>
    mayHideKeys(decisionKeyOf(keyBytes.subarray(requestsPrefix.length)), permissions);
  const canaries = below(canariesPrefix).map((event) => canaryFacts(centre, revision, event));
  const ofCanaries = (await Promise.all(canaries)).flat();
  return [
    ...own
      .filter(({ key }) => isDefinitionKey(key))
      .flatMap((event) =>
        together([event], {
          kind: "definition",
          action: kindOfEvent(event),
          scopes: scopesOf([], event.keyBytes),
          written: [event],
        }),
      ),
    ...requests.map((event) => requestFacts(revision, event, isDecisionHidden(event))),
    ...written.flatMap((event, at) => decisionFacts(revision, event, checked[at]!)),
    ...together(deleted, {
      kind: "decision",
      action: "deleted",
      scopes: deleted.flatMap((event) => recordOf(revision, event).scopes),
    }),
    ...together(settings, {
      kind: "change",
      action: "written",
      scopes: scopesOfKeys(revision, keysOf(settings)),
      written: settings,
      reasons: reason && decisionLines(reason),
      request: hasRequest ? reason.id : undefined,
      undoes: undoneBy(reason),
    }),
    ...ofCanaries,
    ...(await machineFailureFacts(centre, events, revision.applications)),
    ...(await rollouts.of(centre, events)),
  ].filter(({ scopes }) => isWanted(revision, scopes));
}
