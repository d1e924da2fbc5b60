// An event as a line, and as the body of a post. It is a released format, which docs/events.md describes.
// Mattermost gives a meaning to the fields `type`, `channel`, `username`, `props` and `priority`, so an event has none.
import { type FeedEvent, timeText } from "../../operations/index.ts";
import { escapeBytes } from "../../values/index.ts";
import { bytesJson, changeTypes, versionsJson } from "../json.ts";
import { eventText, scopeNames } from "./event-text.ts";

const version = 1;
/** The limits of a post: for each of its lists, and for the values of one key. */
const listBytesMax = 16 * 1024;
const valuesBytesMax = 2048;
const requestBytesMax = 500;

function changesJson(
  { changes, keys }: FeedEvent,
  hasValues: (values: object) => boolean,
): object[] {
  if (changes === undefined) return keys.map(({ key }) => bytesJson("key", key));
  return changes.map(({ key, kind, type, ...versions }) => {
    const shown = { ...versionsJson(versions), valueType: type };
    return { ...bytesJson("key", key), type: changeTypes[kind], ...(hasValues(shown) && shown) };
  });
}

const bytesOf = (value: unknown): number => Buffer.byteLength(JSON.stringify(value));

function firstItems<Item>(items: readonly Item[]): Item[] {
  let bytes = 0;
  return items.filter((item) => bytes <= listBytesMax && (bytes += bytesOf(item)) <= listBytesMax);
}

function linkOf(request: string, consoleUrl: URL): string {
  const link = new URL(consoleUrl);
  link.hash = `requests?${new URLSearchParams({ id: request }).toString()}`;
  return link.href;
}

export interface EventJson extends Readonly<Record<string, unknown>> {
  readonly id: string;
  readonly revision: number;
}

interface Style {
  readonly consoleUrl: URL | undefined;
  /** Set for a post, whose size is bounded. */
  readonly summary: { readonly hasValues: boolean } | undefined;
}

export function eventJson(event: FeedEvent, { consoleUrl, summary }: Style): EventJson {
  const { id, kind, action, revision, lastRevision, time, author, reasons = [] } = event;
  const isTooLong = summary !== undefined && (event.request?.length ?? 0) > requestBytesMax;
  const request = event.request && !isTooLong ? escapeBytes(event.request) : undefined;
  const link = request !== undefined && consoleUrl ? linkOf(request, consoleUrl) : undefined;
  const listed = summary ? firstItems : <Item>(items: Item[]): Item[] => items;
  const hasValues = (values: object): boolean =>
    summary === undefined || (summary.hasValues && bytesOf(values) <= valuesBytesMax);
  return {
    version,
    id,
    kind,
    action,
    revision,
    lastRevision,
    time: time?.isExact === true ? timeText(time.ms) : null,
    apps: listed([...new Set(event.scopes.map(({ app }) => app))]),
    environments: listed(scopeNames(event).filter((name) => name.includes("/"))),
    author: author?.kind === "user" ? author.name : null,
    reason: reasons[0]?.reason,
    approver: reasons.find(({ verb }) => verb === "Approved")?.name,
    reasons,
    request,
    undoes: event.undoes,
    link,
    machine: event.machine,
    keyCount: event.keys.length,
    keys: listed(changesJson(event, hasValues)),
    text: eventText(event) + (link === undefined ? "" : `\n${link}`),
  };
}

/** Tells a receiver that it lacks an event which it has refused. */
export const refusalJson = (
  { id, revision, time, apps }: EventJson,
  status: number,
): EventJson => ({
  version,
  id: `${id}-refused`,
  kind: "gap",
  action: "refused",
  revision,
  time,
  apps,
  environments: [],
  author: null,
  reasons: [],
  keyCount: 0,
  keys: [],
  text: `An event of revision ${revision} is missing, because this receiver refused it with HTTP ${status}`,
});
