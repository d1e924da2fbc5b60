// TLS of our own calls to other members (TLSInfo.ClientConfig).
import type { SecureContext } from "node:tls";
import { X509Certificate } from "node:crypto";
import { nodeTls } from "../node-tls.ts";
import type { Log } from "../../host/index.ts";
import { checkCipherSuites } from "./cipher-suites.ts";
import { readPem } from "./pem-files.ts";
import {
  CertificatePool,
  namesOf,
  type TlsDialOptions,
  verifyingServer,
} from "../../x509/index.ts";
import { protocolOptions, WatchedFiles } from "./secure-context.ts";
import { checkAllowed } from "./server-tls.ts";
import { defaultRoots } from "./system-pool.ts";
import { checkTlsInfo, isEmptyTls, noTls, type TlsInfo } from "./tls-info.ts";

/** Returns the options for a new connection. It is called each time, so renewed files apply at once. */
export type ClientTls = () => TlsDialOptions;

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
    if (files.refresh() || secureContext === undefined) {
      secureContext = nodeTls().createSecureContext({
        ...protocolOptions(info),
        ...files.own,
        ca: [],
      });
    }
    return {
      secureContext,
      ...verifyingServer({
        roots: trustsAnyone ? undefined : files.trusted,
        serverName: info.serverName,
        trustsAnyone,
        checkNames: (names) => checkAllowed(info, names),
      }),
    };
  };
}

let defaultPool: CertificatePool | undefined;

/** For https without TLS flags. */
export const defaultTls: ClientTls = () => ({
  ...protocolOptions(noTls),
  ...verifyingServer({ roots: (defaultPool ??= new CertificatePool(defaultRoots())) }),
});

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
