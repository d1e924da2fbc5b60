// Applies the DNS search list as Go's resolver does (net/dnsconfig_unix.go, nameList). node:dns does not
// apply it to SRV lookups, so short names would fail in Kubernetes.

interface SearchRules {
  /** The search domains, in order, without a final dot. */
  readonly search: readonly string[];
  /** A name with at least this many dots is first tried as it is (`ndots`). */
  readonly dotsMin: number;
}

const dotsMinMax = 15;

/**
 * Parses resolv.conf. Without a search list, the machine's own domain is searched. The system's resolver lets
 * two variables override the file; Go's ignores them.
 */
export function searchRules(
  text: string,
  hostname: string,
  { LOCALDOMAIN, RES_OPTIONS = "" }: Readonly<Record<string, string | undefined>> = {},
): SearchRules {
  let search: string[] = [];
  let dotsMin = 1;
  const overrides = [LOCALDOMAIN ? `search ${LOCALDOMAIN}` : "", `options ${RES_OPTIONS}`];
  for (const line of [...text.split(/\r?\n/), ...overrides]) {
    const [key = "", ...values] = line.split(/[ \t]+/);
    // The last line of either kind counts.
    if (key === "search") search = values;
    else if (key === "domain" && values.length > 0) search = values.slice(0, 1);
    else if (key === "options") {
      const given = values.findLast((value) => value.startsWith("ndots:"))?.slice("ndots:".length);
      if (given !== undefined) dotsMin = Math.min(dotsMinMax, Number.parseInt(given, 10) || 0);
    }
  }
  const named = search.map((name) => name.replace(/\.$/, "")).filter((name) => name !== "");
  const [, own = ""] = /^[^.]*\.(.+)$/.exec(hostname) ?? [];
  return { search: named.length > 0 || own === "" ? named : [own], dotsMin };
}

/** Returns the fully qualified names to try, in order. */
export function namesToTry(name: string, { search, dotsMin }: SearchRules): string[] {
  if (name.endsWith(".")) return [name];
  const absolute = `${name}.`;
  const searched = search.map((suffix) => `${name}.${suffix}.`);
  const isFirst = name.split(".").length - 1 >= dotsMin;
  return isFirst ? [absolute, ...searched] : [...searched, absolute];
}

/** The lines of a hosts file that have `word` as their address or as one of their names. */
function hostsLines(text: string, word: string): string[][] {
  const wanted = word.toLowerCase();
  return text
    .toLowerCase()
    .split(/\r?\n/)
    .filter((line) => line.includes(wanted))
    .map((line) => line.replace(/#.*$/, "").trim().split(/\s+/))
    .filter((words) => words.includes(wanted));
}

export const isInHosts = (text: string, nameOrAddress: string): boolean =>
  hostsLines(text, nameOrAddress).length > 0;

/** The address of a host in /etc/hosts, an IPv4 one if there is any. */
export function hostsAddress(text: string, host: string): string | undefined {
  const found = hostsLines(text, host.replace(/\.$/, "")).map(([address = ""]) => address);
  return found.find((address) => !address.includes(":")) ?? found[0];
}

/** Whether nsswitch.conf names a source of hosts other than the hosts file and DNS. */
export function hasOtherSources(text: string): boolean {
  const [, sources = ""] = /^\s*hosts\s*:([^#\n]*)/m.exec(text) ?? [];
  return sources.replaceAll(/\[.*?\]|\b(files|dns)\b/g, "").trim() !== "";
}
