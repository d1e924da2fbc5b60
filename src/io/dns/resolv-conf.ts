// Applies the DNS search list as Go's resolver does (net/dnsconfig_unix.go, nameList). node:dns does not
// apply it to SRV lookups, so short names would fail in Kubernetes.

interface SearchRules {
  /** The search domains, in order, without a final dot. */
  readonly search: readonly string[];
  /** A name with at least this many dots is first tried as it is (`ndots`). */
  readonly dotsMin: number;
}

const dotsMinMax = 15;

/** Parses resolv.conf. Without a search list, the machine's own domain is searched. */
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

/** Returns the fully qualified names to try, in order. */
export function namesToTry(name: string, { search, dotsMin }: SearchRules): string[] {
  if (name.endsWith(".")) return [name];
  const absolute = `${name}.`;
  const searched = search.map((suffix) => `${name}.${suffix}.`);
  const isFirst = name.split(".").length - 1 >= dotsMin;
  return isFirst ? [absolute, ...searched] : [...searched, absolute];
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
