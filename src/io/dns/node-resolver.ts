// DNS lookups that behave like Go's resolver.
import { lookupOne } from "./lookup.ts";
import { nodeDns } from "./node-dns.ts";
import { hostsAddress } from "./resolv-conf.ts";
import { searchedNames, systemFile } from "./system-files.ts";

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
    for (const whole of searchedNames(name)) {
      try {
        return sorted(await nodeDns().promises.resolveSrv(whole));
      } catch (error) {
        failure = error;
      }
    }
    throw failure;
  },
  address: async (host) => {
    // For a name with a final dot, the system asks only DNS. Go's resolver also reads the hosts file.
    const known = host.endsWith(".") ? hostsAddress(systemFile("/etc/hosts"), host) : undefined;
    return known ?? lookupOne(host, { order: "ipv4first" });
  },
};

type Prioritized = ServiceRecord & { readonly priority: number };
const sorted = (records: readonly Prioritized[]): readonly ServiceRecord[] =>
  records.toSorted((a, b) => a.priority - b.priority);
