import { BlockList, isIP } from "node:net";

/** `host` is written as in a URL, with brackets around IPv6. */
export interface ConsoleAddress {
  readonly host: string;
  readonly port: number;
}

export interface Sharing {
  /** What people type into their browsers, such as `https://config.example.com`. */
  readonly origin: string;
  /** Undefined if a proxy terminates TLS. */
  readonly tls: { readonly certFile: string; readonly keyFile: string } | undefined;
  /** Addresses and subnets. If there are any, nobody else may connect. */
  readonly trustedProxies: readonly string[];
}

type Texts = Readonly<Record<"listen" | "url" | "certFile" | "keyFile" | "proxies", string>>;

/** @throws Error for an entry that is neither an address nor a subnet such as `10.0.0.0/24`. */
export function subnetsOf(entries: readonly string[]): BlockList {
  const list = new BlockList();
  for (const entry of entries) {
    const [, address = "", length] = /^([^/]*)(?:\/(\d{1,3}))?$/.exec(entry) ?? [];
    const bits = isIP(address) === 6 ? 128 : 32;
    if (isIP(address) === 0 || Number(length) > bits)
      throw new Error(`expects IP addresses or subnets such as 10.0.0.0/24, not "${entry}"`);
    list.addSubnet(address, Number(length ?? bits), bits === 128 ? "ipv6" : "ipv4");
  }
  return list;
}

function addressOf(text: string, flag: string): ConsoleAddress {
  const [, host, port] =
    /^(?:https?:\/\/)?([\w.-]+|\[[\da-f:.]+\]):(\d+)\/?$/i.exec(text.trim()) ?? [];
  if (host !== undefined && Number(port) <= 0xffff) return { host, port: Number(port) };
  throw new Error(
    `a shared console needs ${flag} with an address such as 0.0.0.0:2378, not "${text}"`,
  );
}

function originOf(text: string, flag: string): string {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url?.protocol === "https:" && url.href === `${url.origin}/`) return url.origin;
  throw new Error(
    `${flag} must be an https URL without a path, such as https://config.example.com, not "${text}"`,
  );
}

/**
 * Reads the settings of a shared console, or returns undefined if none is configured. `given` has each
 * setting's value, and `flags` has the name of its flag, for error messages.
 *
 * @throws Error that names the flag which is wrong or missing.
 */
export function readSharing(
  given: Texts,
  flags: Texts,
): { address: ConsoleAddress; sharing: Sharing } | undefined {
  const { certFile, keyFile } = given;
  if (given.url === "") {
    const stray = (["certFile", "keyFile", "proxies"] as const).find((name) => given[name] !== "");
    if (stray === undefined) return undefined;
    throw new Error(`${flags[stray]} needs ${flags.url}, the address that people will open`);
  }
  const origin = originOf(given.url, flags.url);
  const address = addressOf(given.listen, flags.listen);
  const trustedProxies = given.proxies.match(/[^\s,]+/g) ?? [];
  try {
    subnetsOf(trustedProxies);
  } catch (error) {
    throw new Error(`${flags.proxies} ${(error as Error).message}`, { cause: error });
  }
  if ((certFile === "") !== (keyFile === ""))
    throw new Error(`set both ${flags.certFile} and ${flags.keyFile}`);
  if (certFile === "" && trustedProxies.length === 0)
    throw new Error(
      `passwords must not be sent without TLS: set ${flags.certFile} and ${flags.keyFile}, ` +
        `or list the proxy that terminates TLS in ${flags.proxies}`,
    );
  const tls = certFile === "" ? undefined : { certFile, keyFile };
  return { address, sharing: { origin, tls, trustedProxies } };
}
