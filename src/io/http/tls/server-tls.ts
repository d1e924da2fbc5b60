// One listener's TLS configuration, and its rules for client certificates.
import { constants } from "node:crypto";
import { promises as dns } from "node:dns";
import type { PeerCertificate, TLSSocket, TlsOptions } from "node:tls";
import { errorText } from "../../../base/index.ts";
import type { Log } from "../../host/index.ts";
import { checkCipherSuites } from "./cipher-suites.ts";
import { canonicalIp, type CertificateNames, namesOf, whyNotValidFor } from "./host-names.ts";
import { readKeyPair } from "./pem-files.ts";
import { RevocationFile } from "./revocation.ts";
import { protocolOptions, WatchedFiles } from "./secure-context.ts";
import { checkTlsInfo, type TlsInfo, tlsInfoText } from "./tls-info.ts";

export interface ServerTlsOptions {
  readonly log: Log;
  /** Checks a client's address against its certificate. Peer and metrics ports do; client ports do not. */
  readonly checksRemoteAddress?: boolean;
}

/** A certificate on no allow list. The client gets an alert, as from Go's VerifyPeerCertificate. */
export class NotAllowed extends Error {}

/**
 * OpenSSL does not check expiry or revocation when a session is resumed. Resumption is therefore off
 * where client certificates are requested. Disabling tickets suffices, because node:tls has no session
 * cache.
 */
const withoutSessions = constants.SSL_OP_NO_TICKET;

/** Undefined admits the client. An error refuses it. */
type Verdict = Error | undefined;

export class ServerTls {
  readonly #info: TlsInfo;
  readonly #files: WatchedFiles;
  readonly #revoked: RevocationFile | undefined;
  readonly #checksAddress: boolean;

  private constructor(
    info: TlsInfo,
    files: WatchedFiles,
    revoked: RevocationFile | undefined,
    options: ServerTlsOptions,
  ) {
    this.#info = info;
    this.#files = files;
    this.#revoked = revoked;
    this.#checksAddress = options.checksRemoteAddress === true && !info.skipClientSanVerify;
  }

  /** Reads and checks the configuration. Throws with etcd's text. */
  static async load(info: TlsInfo, options: ServerTlsOptions): Promise<ServerTls> {
    checkTlsInfo(info);
    checkCipherSuites(info.cipherSuites);
    readKeyPair(info.certFile, info.keyFile);
    if (info.clientCertFile !== "") readKeyPair(info.clientCertFile, info.clientKeyFile);
    if (info.trustedCaFile !== "") {
      options.log.info("Loading cert pool", {
        cs: [info.trustedCaFile],
        tlsinfo: tlsInfoText(info),
      });
    }
    const files = new WatchedFiles(info, options.log, "peer");
    const revoked = info.crlFile === "" ? undefined : await RevocationFile.at(info.crlFile);
    return new ServerTls(info, files, revoked, options);
  }

  /** A trusted CA alone demands certificates too (TLSInfo.ServerConfig). */
  get wantsCertificate(): boolean {
    return this.#info.trustedCaFile !== "" || this.#info.clientCertAuth;
  }

  /** Whether an allow list is configured. */
  get hasAllowedNames(): boolean {
    return this.#info.allowedCommonNames.length + this.#info.allowedHostnames.length > 0;
  }

  /** For `tls.createServer` and `setSecureContext`. */
  get options(): TlsOptions {
    const protocol = protocolOptions(this.#info);
    return {
      ...protocol,
      ...(this.wantsCertificate && { secureOptions: protocol.secureOptions | withoutSessions }),
      ...this.#files.own,
      ...(this.wantsCertificate ? this.#files.trusted : { ca: [] }),
      requestCert: this.wantsCertificate,
      rejectUnauthorized: true,
    };
  }

  /** Call this before each handshake. Returns true if `options` changed. */
  refresh(): boolean {
    return this.#files.refresh();
  }

  /** Applies the rules that node:tls does not know, after a successful handshake. */
  admit(socket: TLSSocket): Verdict | Promise<Verdict> {
    const certificate = this.wantsCertificate ? socket.getPeerX509Certificate() : undefined;
    if (certificate === undefined) return undefined;
    const names = namesOf(certificate);
    if (!isAllowed(this.#info, names)) {
      return new NotAllowed("client certificate authentication failed");
    }
    if (this.#checksAddress) return this.#checkAddress(socket, names);
    return this.#checkRevoked(socket);
  }

  async #checkAddress(socket: TLSSocket, names: CertificateNames): Promise<Verdict> {
    const why = await whyNotFrom(names, socket.remoteAddress, systemResolver);
    return why === undefined ? this.#checkRevoked(socket) : new Error(why);
  }

  #checkRevoked(socket: TLSSocket): Verdict {
    const why = this.#revoked?.whyRefused(serialNumbersOf(socket));
    return why === undefined ? undefined : new Error(why);
  }
}

/** Whether these names pass the allow list. Without a list, all do. */
export function isAllowed(info: TlsInfo, names: CertificateNames): boolean {
  const { allowedCommonNames, allowedHostnames } = info;
  if (allowedCommonNames.length > 0) return allowedCommonNames.includes(names.commonName);
  if (allowedHostnames.length === 0) return true;
  return allowedHostnames.some((host) => whyNotValidFor(names, host) === undefined);
}

/** Serial numbers of the client's certificate and of the chain it sent. */
function serialNumbersOf(socket: TLSSocket): string[] {
  const serials: string[] = [];
  const seen = new Set<PeerCertificate>();
  let certificate: PeerCertificate | undefined = socket.getPeerCertificate(true);
  while (certificate !== undefined && !seen.has(certificate)) {
    seen.add(certificate);
    if (certificate.serialNumber !== undefined) serials.push(certificate.serialNumber);
    certificate = "issuerCertificate" in certificate ? issuerOf(certificate) : undefined;
  }
  return serials;
}

const issuerOf = (certificate: PeerCertificate): PeerCertificate | undefined =>
  (certificate as { readonly issuerCertificate?: PeerCertificate }).issuerCertificate;

// Checks that a client's address matches its certificate: by IP address, or by forward or reverse DNS
// (client/pkg/transport/listener_tls.go, checkCertSAN).
/** The DNS lookups that the check needs. */
export interface Resolver {
  reverse(address: string): Promise<string[]>;
  lookup(name: string): Promise<string[]>;
}

const systemResolver: Resolver = {
  // getnameinfo looks into /etc/hosts first, as Go's resolver does.
  reverse: async (address) => [(await dns.lookupService(address, 0)).hostname],
  lookup: async (name) => (await dns.lookup(name, { all: true })).map(({ address }) => address),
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

/** Returns undefined if the host has one of the names. Otherwise the last lookup error, or "". */
async function whyNotInDns(
  host: string,
  dnsNames: readonly string[],
  resolver: Resolver,
): Promise<string | undefined> {
  const names = dnsNames.filter((name) => !name.startsWith("*."));
  const suffixes = dnsNames.filter((name) => name.startsWith("*.")).map((name) => name.slice(1));
  let failure = "";
  const ask = async (question: Promise<string[]>): Promise<string[]> => {
    try {
      return await question;
    } catch (error) {
      failure = errorText(error);
      return [];
    }
  };
  for (const name of await ask(resolver.reverse(host))) {
    const bare = name.replace(/\.$/, "");
    if (names.includes(bare) || suffixes.some((suffix) => bare.endsWith(suffix))) return undefined;
  }
  for (const name of names) {
    const found = await ask(resolver.lookup(name));
    if (found.some((address) => canonicalIp(address) === host)) return undefined;
  }
  return failure;
}
