// DNS lookups that behave like Go's resolver.
import { readFileSync } from "node:fs";
import { lookup, resolveSrv } from "node:dns/promises";
import { hostname } from "node:os";
import { hostsAddress, namesToTry, searchRules } from "./resolv-conf.ts";

export interface ServiceRecord {
  readonly name: string;
  readonly port: number;
  /** Default: 0. */
  readonly priority?: number;
  /** Default: 0. */
  readonly weight?: number;
}

/** DNS lookups. Both reject with the resolver's error. */
export interface Resolver {
  services(name: string): Promise<readonly ServiceRecord[]>;
  /** Returns one address of the host, preferring IPv4. */
  address(host: string): Promise<string>;
}

export const nodeResolver: Resolver = {
  services: async (name) => {
    let failure: unknown;
    for (const whole of namesToTry(name, searchRules(textOf("/etc/resolv.conf"), hostname()))) {
      try {
        return sorted(await resolveSrv(whole));
      } catch (error) {
        failure = error;
      }
    }
    throw failure;
  },
  address: async (host) => {
    // For a name with a final dot, the system asks only DNS. Go's resolver also reads the hosts file.
    const known = host.endsWith(".") ? hostsAddress(textOf("/etc/hosts"), host) : undefined;
    return known ?? (await lookup(host, { order: "ipv4first" })).address;
  },
};

type Prioritized = ServiceRecord & { readonly priority: number };
const sorted = (records: readonly Prioritized[]): readonly ServiceRecord[] =>
  records.toSorted((a, b) => a.priority - b.priority);

/** Reads a file. Returns "" if it is missing. */
function textOf(path: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch {
    return "";
  }
}
