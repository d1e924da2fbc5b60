// TLS of our own calls to other members (TLSInfo.ClientConfig).
import { isIP } from "node:net";
import type { ConnectionOptions, SecureContext } from "node:tls";
import { X509Certificate } from "node:crypto";
import { nodeTls } from "../node-tls.ts";
import type { Log } from "../../host/index.ts";
import { checkCipherSuites } from "./cipher-suites.ts";
import { readPem } from "./pem-files.ts";
import { namesOf, type NamedCertificate, whyNotValidFor } from "./host-names.ts";
import { protocolOptions, WatchedFiles } from "./secure-context.ts";
import { isAllowed } from "./server-tls.ts";
import { checkTlsInfo, isEmptyTls, type TlsInfo } from "./tls-info.ts";

/** Returns the options for a new connection. It is called each time, so renewed files apply at once. */
export type ClientTls = () => ConnectionOptions;

/** Reads and checks what was configured; throws with etcd's text. */
export function clientTls(info: TlsInfo, log: Log): ClientTls {
  if (!isEmptyTls(info)) {
    checkTlsInfo(info);
    checkCipherSuites(info.cipherSuites);
  }
  const hasOwn = info.clientCertFile !== "";
  const files = new WatchedFiles(
    {
      certFile: hasOwn ? info.clientCertFile : info.certFile,
      keyFile: hasOwn ? info.clientKeyFile : info.keyFile,
      trustedCaFile: info.trustedCaFile,
    },
    log,
    "client",
  );
  const trustsAnyone = info.insecureSkipVerify || info.isSelfSigned;
  let secureContext: SecureContext | undefined;
  return () => {
    if (secureContext === undefined || files.refresh()) {
      const trusted = trustsAnyone ? { ca: [] } : files.trusted;
      secureContext = nodeTls().createSecureContext({
        ...protocolOptions(info),
        ...files.own,
        ...trusted,
      });
    }
    return {
      secureContext,
      rejectUnauthorized: !trustsAnyone,
      ...(info.serverName !== "" && isIP(info.serverName) === 0 && { servername: info.serverName }),
      checkServerIdentity: (host, certificate) =>
        identityError(info, info.serverName || host, {
          raw: certificate.raw,
          subjectAltName: certificate.subjectaltname,
        }),
    };
  };
}

/** Checks that the certificate is valid for the host, and that its subject is on the allow list. */
function identityError(
  info: TlsInfo,
  host: string,
  certificate: NamedCertificate,
): Error | undefined {
  const names = namesOf(certificate);
  const why = whyNotValidFor(names, host);
  if (why !== undefined) return new Error(`tls: failed to verify certificate: ${why}`);
  return isAllowed(info, names) ? undefined : new Error("client certificate authentication failed");
}

/**
 * Refuses a certificate with a common name, because all proxied clients would act under that name
 * (TLSInfo.EmptyCN; the gRPC proxy asks for this).
 */
export function requireEmptyCommonName(info: TlsInfo): void {
  if (isEmptyTls(info)) return;
  const { commonName } = namesOf(new X509Certificate(readPem(info.certFile)));
  if (commonName !== "") {
    throw new Error(`cert has non empty Common Name (${commonName}): ${info.certFile}`);
  }
}
