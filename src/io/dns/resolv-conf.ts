// Names as Go's resolver tries them (net/dnsconfig_unix.go, nameList). c-ares, behind node:dns, asks for a
// service's name only as it stands: in Kubernetes that finds nobody.

export interface SearchRules {
  /** What may be put behind a name, in order, without a last dot. */
  readonly search: readonly string[];
  /** A name with at least this many dots is first tried as it is (`ndots`). */
  readonly dotsMin: number;
}

const dotsMinMax = 15;

/** Reads resolv.conf; a machine whose file has no list searches its own domain. */
export function searchRules(text: string, hostname: string): SearchRules {
  let search: string[] = [];
  let dotsMin = 1;
  for (const line of text.split(/\r?\n/)) {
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

/** Whole names, each with its last dot, in the order in which they are tried. */
export function namesToTry(name: string, { search, dotsMin }: SearchRules): string[] {
  if (name.endsWith(".")) return [name];
  const asItStands = `${name}.`;
  const searched = search.map((suffix) => `${name}.${suffix}.`);
  const isFirst = name.split(".").length - 1 >= dotsMin;
  return isFirst ? [asItStands, ...searched] : [...searched, asItStands];
}

/** The address of a host in /etc/hosts, an IPv4 one if there is any. */
export function hostsAddress(text: string, host: string): string | undefined {
  const wanted = host.replace(/\.$/, "").toLowerCase();
  const found = text
    .split(/\r?\n/)
    .map((line) => line.replace(/#.*$/, "").trim().split(/\s+/))
    .filter(([, ...names]) => names.some((name) => name.toLowerCase() === wanted))
    .map(([address = ""]) => address);
  return found.find((address) => !address.includes(":")) ?? found[0];
}
