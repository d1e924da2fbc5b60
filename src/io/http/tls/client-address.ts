// Checks that a client's address matches its certificate: by IP address, or by forward or reverse DNS
// (client/pkg/transport/listener_tls.go, checkCertSAN).
import { promises as dns } from "node:dns";
import { errorText } from "../../../base/index.ts";
import { lookupAll, lookupName } from "../../dns/index.ts";
import { canonicalIp, type CertificateNames, whyNotValidFor } from "../../x509/index.ts";

/** The DNS lookups that the check needs. */
export interface Resolver {
  /** Quick, but it may give only one of the address's names. */
  reverse(address: string): Promise<string[]>;
  reverseAll(address: string): Promise<string[]>;
  lookup(name: string): Promise<string[]>;
}

export const systemResolver: Resolver = {
  reverse: async (address) => [await lookupName(address)],
  reverseAll: (address) => dns.reverse(address),
  lookup: async (name) => (await lookupAll(name)).map(({ address }) => address),
};

/** Returns etcd's error text if the certificate does not match `address`, or undefined. */
export async function whyNotFrom(
  names: CertificateNames,
  address: string | undefined,
  resolver: Resolver,
): Promise<string | undefined> {
  const { ipAddresses, dnsNames } = names;
  if (ipAddresses.length === 0 && dnsNames.length === 0) return undefined;
  if (address === undefined) return "address @: missing port in address";
  const host = canonicalIp(address);
  if (ipAddresses.length > 0) {
    const why = whyNotValidFor(names, host);
    if (why === undefined || dnsNames.length === 0) return why;
  }
  const failure = await whyNotInDns(host, dnsNames, resolver);
  if (failure === undefined) return undefined;
  const list = dnsNames.map((name) => JSON.stringify(name)).join(" ");
  const reason = failure === "" ? "" : ` (${failure})`;
  return `tls: ${JSON.stringify(host)} does not match any of DNSNames [${list}]${reason}`;
}

/**
 * Returns undefined if the host has one of the names, and otherwise the last lookup error or "".
 * All lookups run in parallel, because members often share a certificate, and the lookup of a lost
 * member's name may time out.
 */
async function whyNotInDns(
  host: string,
  dnsNames: readonly string[],
  resolver: Resolver,
): Promise<string | undefined> {
  const names = dnsNames.filter((name) => !name.startsWith("*."));
  const suffixes = dnsNames.filter((name) => name.startsWith("*.")).map((name) => name.slice(1));
  const isListed = (name: string): boolean => {
    const bare = name.replace(/\.$/, "");
    return names.includes(bare) || suffixes.some((suffix) => bare.endsWith(suffix));
  };
  const isHost = (address: string): boolean => canonicalIp(address) === host;
  /** Rejects unless one of the lookup's results matches. */
  const expect = async (answers: Promise<string[]>, matches: typeof isHost): Promise<void> => {
    if (!(await answers).some(matches)) throw new Error("");
  };
  // A wildcard has no forward lookup, and a pod behind two services has two names.
  const allNames = suffixes.length > 0 ? resolver.reverseAll(host) : Promise.resolve([]);
  return Promise.any([
    expect(resolver.reverse(host), isListed),
    ...names.map((name) => expect(resolver.lookup(name), isHost)),
    expect(
      allNames.catch(() => []),
      isListed,
    ),
  ]).then(
    () => undefined,
    ({ errors }: AggregateError) => errors.map(errorText).findLast((text) => text !== "") ?? "",
  );
}
