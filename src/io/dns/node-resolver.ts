// DNS as Go's resolver asks it.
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

/** What DNS answers; both reject as a resolver does. */
export interface Resolver {
  services(name: string): Promise<readonly ServiceRecord[]>;
  /** An address of the host, as text, an IPv4 one if there is any. */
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
    // For a name with its last dot the system asks DNS alone. Go's resolver looks into this file, too.
    const known = host.endsWith(".") ? hostsAddress(textOf("/etc/hosts"), host) : undefined;
    return known ?? (await lookup(host, { order: "ipv4first" })).address;
  },
};

type Prioritized = ServiceRecord & { readonly priority: number };
const sorted = (records: readonly Prioritized[]): readonly ServiceRecord[] =>
  records.toSorted((a, b) => a.priority - b.priority);

/** Nothing where there is no such file. */
function textOf(path: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch {
    return "";
  }
}
