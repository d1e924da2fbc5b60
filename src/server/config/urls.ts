// URL lists as etcd's client/pkg/types and pkg/flags read them.
import { isIP } from "node:net";
import {
  printedUrl,
  socketPathOf,
  splitHostPort,
  urlProblem,
  redactSplitLogins,
} from "../../base/index.ts";

export interface ListenUrl {
  /** Trimmed and as Go's url.String() prints it. */
  readonly text: string;
  readonly scheme: "http" | "https" | "unix" | "unixs";
  /** Host of TCP forms, without brackets; for unix forms the socket's name or path. */
  readonly host: string;
  /** Zero for unix forms. */
  readonly port: number;
}

/** Reads a comma-separated list; throws an Error with etcd's text. Sorted, without duplicates. */
export function parseUrls(list: string): ListenUrl[] {
  const unique = new Map<string, ListenUrl>();
  for (const item of redactSplitLogins(list.split(","))) {
    const url = parseUrl(item.trim());
    unique.set(url.text, url);
  }
  return [...unique.values()].toSorted((a, b) => (a.text < b.text ? -1 : a.text > b.text ? 1 : 0));
}

export function parseUrl(given: string): ListenUrl {
  const problem = urlProblem(given);
  if (problem !== undefined) throw new Error(problem);
  const text = printedUrl(given);
  const [, named = "", rest = ""] = /^([^:]*):(?:\/\/)?(.*)$/.exec(text) ?? [];
  const scheme = named as ListenUrl["scheme"];
  const path = socketPathOf(text);
  if (path !== undefined) return { text, scheme, host: path, port: 0 };
  const { host, port } = splitHostPort(rest.replace(/[?#].*$/, ""));
  return { text, scheme, host, port: Number(port) };
}

/** Refuses names where an address to bind is needed (embed.checkBindURLs). */
export function checkBindUrls(urls: readonly ListenUrl[]): void {
  for (const { text, scheme, host } of urls) {
    if (scheme.startsWith("unix") || host === "localhost") continue;
    // Go refuses an IPv6 zone here, as in `[fe80::1%25eth0]`.
    if (isIP(host) === 0 || host.includes("%"))
      throw new Error(`expected IP in URL for binding (${text})`);
  }
}

/** Refuses URLs with an empty host (embed.checkHostURLs). */
export function checkHostUrls(urls: readonly ListenUrl[], flag: string, wanted: string): void {
  const empty = urls.find(({ scheme, host }) => !scheme.startsWith("unix") && host === "");
  if (empty === undefined) return;
  const all = JSON.stringify(urls.map(({ text }) => text).join(","));
  throw new Error(`${flag} ${all} must be ${wanted} (unexpected empty host (${empty.text}))`);
}
