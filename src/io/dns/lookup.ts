// The system's lookups of names and addresses, behind a `LookupGate`.
import type { LookupAddress, LookupOptions, promises } from "node:dns";
import { existsSync } from "node:fs";
import { isIP, type LookupFunction } from "node:net";
import { callbackify } from "node:util";
import { after } from "../timer/index.ts";
import { LookupGate, type Probe } from "./lookup-gate.ts";
import { nodeDns } from "./node-dns.ts";
import { hasOtherSources, isInHosts } from "./resolv-conf.ts";
import { searchedNames, systemFile } from "./system-files.ts";

/** Elsewhere the resolver is not set up by the files in /etc, or does not run in libuv's pool. */
const isProbed =
  process.platform === "linux" && !("bun" in process.versions || "deno" in process.versions);

/** The timeout doubles with each try, so the probe gives up on a silent server after about 15 s. */
const probeLimits = { timeout: 1000, tries: 4 };

const gate = new LookupGate(
  after,
  () => hasOtherSources(systemFile("/etc/nsswitch.conf")) || existsSync("/var/run/nscd/socket"),
);

/** Whether a thread may stay in the system's resolver for many seconds. `process.exit` would wait for it. */
export const isLookupBlocked = (): boolean => gate.isAskingSlowName;

/** Returns all addresses of a host, in the system's order. */
export const lookupAll = (host: string, options: LookupOptions = {}): Promise<LookupAddress[]> =>
  gate.ask({
    key: JSON.stringify([host, options.family, options.hints, options.order]),
    probe: () => probeName(host),
    askSystem: () =>
      new Promise((resolve, reject) =>
        nodeDns().lookup(host, { ...options, all: true }, (error, found) =>
          error ? reject(error) : resolve(found),
        ),
      ),
  });

/** Returns the first address of a host. */
export const lookupOne = async (host: string, options?: LookupOptions): Promise<string> =>
  (await lookupAll(host, options))[0]!.address;

/** Returns one name of an address. Like Go's resolver, it looks into the hosts file first. */
export const lookupName = (address: string): Promise<string> =>
  gate.ask({
    key: address,
    probe: () => probe(address, [address], (resolver) => resolver.reverse(address)),
    askSystem: async () => (await nodeDns().promises.lookupService(address, 0)).hostname,
  });

/** Makes the `lookup` option of a socket, which tries the host's addresses from index `first` on. */
export const lookupFrom =
  (first: number): LookupFunction =>
  (host, options, done) =>
    callbackify(() => lookupAll(host, options))((error, found) => {
      if (error !== null) return done(error, []);
      const rotated = found.map((_, at) => found[(first + at) % found.length]!);
      if (options.all === true) done(null, rotated);
      else done(null, rotated[0]!.address, rotated[0]!.family);
    });

/** The `lookup` option for every socket that dials a name. */
export const lookup: LookupFunction = lookupFrom(0);

function probeName(host: string): Probe | undefined {
  if (!isProbed || isIP(host) !== 0) return undefined;
  return probe(host, searchedNames(host, process.env), (resolver, name) => resolver.resolve4(name));
}

/** Asks for each of `names` in turn, as the system will, until one exists. */
function probe(
  host: string,
  names: readonly string[],
  query: (resolver: promises.Resolver, name: string) => Promise<unknown>,
): Probe | undefined {
  if (!isProbed || isInHosts(systemFile("/etc/hosts"), host)) return undefined;
  // A new resolver reads resolv.conf again, and has nothing cached.
  const resolver = new (nodeDns().promises.Resolver)(probeLimits);
  const run = async (): Promise<Error | undefined> => {
    let code: string | undefined;
    for (const name of names) {
      code = await query(resolver, name).then(
        () => undefined,
        (error: NodeJS.ErrnoException) => error.code,
      );
      // ENODATA means that the name exists, but has no IPv4 address.
      if (code === undefined || code === "ENODATA" || code === "ECANCELLED") return undefined;
    }
    return lookupError(host, code === "ENOTFOUND" ? code : "EAI_AGAIN");
  };
  return { failure: run(), cancel: () => resolver.cancel() };
}

/** The error that Node gives when the system's resolver fails. */
const lookupError = (hostname: string, code: string): Error =>
  Object.assign(new Error(`getaddrinfo ${code} ${hostname}`), {
    code,
    syscall: "getaddrinfo",
    hostname,
  });
