// Opens TLS connections whose server is verified by Go's rules.
import type { X509Certificate } from "node:crypto";
import { isIP } from "node:net";
import type { ConnectionOptions, TLSSocket } from "node:tls";
import { peerCertificates } from "./certificate.ts";
import {
  type CertificateNames,
  type NamedCertificate,
  namesOf,
  whyNotValidFor,
} from "./host-names.ts";
import type { CertificatePool } from "./pool.ts";
import { CertificateError, verifyChain } from "./verify.ts";

export interface TlsDialOptions extends ConnectionOptions {
  /** In `connectTls` this replaces the verdict of node:tls. */
  readonly verify?: (sent: readonly X509Certificate[], host: string) => Error | undefined;
}

interface ServerRules {
  /** Without it the chain is left to node:tls, which alone knows its default roots. */
  readonly roots?: CertificatePool | undefined;
  /** The name that the certificate must have. Default: the host's. */
  readonly serverName?: string | undefined;
  readonly trustsAnyone?: boolean | undefined;
  /** A further rule for a valid certificate. */
  readonly checkNames?: (names: CertificateNames) => Error | undefined;
}

/** Returns the options that apply these rules. */
export function verifyingServer({
  roots,
  serverName = "",
  trustsAnyone,
  checkNames,
}: ServerRules): TlsDialOptions {
  // RFC 6066 allows no address as the server's name.
  const named = serverName !== "" && isIP(serverName) === 0 ? { servername: serverName } : {};
  if (trustsAnyone === true) return { ...named, rejectUnauthorized: false };
  const checkHost = (certificate: NamedCertificate, host: string): Error | undefined => {
    const names = namesOf(certificate);
    const why = whyNotValidFor(names, serverName || host);
    return why === undefined
      ? checkNames?.(names)
      : new CertificateError(`tls: failed to verify certificate: ${why}`);
  };
  if (roots === undefined) {
    return {
      ...named,
      checkServerIdentity: (host, { raw, subjectaltname }) =>
        checkHost({ raw, subjectAltName: subjectaltname }, host),
    };
  }
  return {
    ...named,
    ca: [],
    verify: (sent, host) => {
      const verdict = verifyChain(sent, { roots, usage: "serverAuth", nowMs: Date.now() });
      return verdict instanceof Error ? verdict : checkHost(sent[0]!, host);
    },
  };
}

/**
 * Like `tls.connect`. A refused socket is destroyed before it sends any data. It still emits
 * `secureConnect` before its `error`, so that listener must check `destroyed`.
 */
export function connectTls(
  { verify, ...options }: TlsDialOptions,
  beforeRefusal?: () => void,
): TLSSocket {
  const { connect } = process.getBuiltinModule("node:tls");
  if (verify === undefined) return connect({ ...verifyingServer({}), ...options });
  const socket = connect({ ...options, rejectUnauthorized: false });
  return socket.on("secureConnect", () => {
    const error = verify(
      peerCertificates(socket),
      options.servername || options.host || "localhost",
    );
    if (error === undefined) return;
    beforeRefusal?.();
    socket.destroy(error);
  });
}
