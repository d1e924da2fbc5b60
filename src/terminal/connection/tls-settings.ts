// Builds the TLS options from the flags (client/v3 newTLSConfig). It is loaded only when TLS is used.
import { errorText } from "../../base/index.ts";
import { type ClientTls, clientTls, noTls } from "../../io/http/index.ts";
import { silentLog } from "../../io/host/index.ts";
import { ExitError } from "../../io/command-line/index.ts";

export interface TlsFiles {
  readonly cert: string;
  readonly key: string;
  readonly cacert: string;
  /** The name that the server's certificate must have, instead of the host that is dialled. */
  readonly serverName: string;
  readonly skipsVerification: boolean;
}

export function tlsOf({ cert, key, cacert, serverName, skipsVerification }: TlsFiles): ClientTls {
  const info = {
    ...noTls,
    certFile: cert,
    keyFile: key,
    trustedCaFile: cacert,
    serverName,
    insecureSkipVerify: skipsVerification,
  };
  try {
    const tls = clientTls(info, silentLog);
    // Report unusable files now, not at the first call.
    tls();
    return tls;
  } catch (error) {
    throw new ExitError(128, errorText(error));
  }
}
