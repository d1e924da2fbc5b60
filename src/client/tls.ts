// TLS towards the cluster, as etcdctl's flags describe it.
import { readFileSync } from "node:fs";
import type { ConnectionOptions } from "node:tls";
import { checkOptions, is, rule } from "./options.ts";

type Pem = string | Uint8Array;

/** The TLS settings of a client. Files are read for each connection, so renewed ones apply at once. */
export interface TlsOptions {
  /** A file of trusted CAs, like `--cacert`. Default: Node's roots. */
  readonly caFile?: string | undefined;
  /** The trusted CAs as PEM, instead of `caFile`. */
  readonly ca?: Pem | undefined;
  /** The file of the client's certificate, like `--cert`. */
  readonly certFile?: string | undefined;
  /** The client's certificate as PEM, instead of `certFile`. */
  readonly cert?: Pem | undefined;
  /** The file of the certificate's key, like `--key`. */
  readonly keyFile?: string | undefined;
  /** The certificate's key as PEM, instead of `keyFile`. */
  readonly key?: Pem | undefined;
  /** The name that is sent to the server and that its certificate must have. Default: the endpoint's. */
  readonly serverName?: string | undefined;
  /** Accepts any server certificate, like `--insecure-skip-tls-verify`. */
  readonly insecureSkipVerify?: boolean | undefined;
}

const pem = rule(
  "PEM text or bytes",
  (value) => is.string.accepts(value) || ArrayBuffer.isView(value),
);
// readFileSync takes a URL, too.
const file = rule("a path", (value) => is.string.accepts(value) || is.object.accepts(value));
const tlsRules = {
  caFile: file,
  ca: pem,
  certFile: file,
  cert: pem,
  keyFile: file,
  key: pem,
  serverName: is.string,
  insecureSkipVerify: is.boolean,
};

export function connectionTls(tls: TlsOptions): () => ConnectionOptions {
  checkOptions("tls", tls, tlsRules);
  const read = (contents: Pem | undefined, file: string | undefined): Buffer | undefined => {
    if (contents !== undefined) return Buffer.from(contents);
    return file === undefined ? undefined : readFileSync(file);
  };
  const options = (): ConnectionOptions => {
    const [ca, cert, key] = [
      read(tls.ca, tls.caFile),
      read(tls.cert, tls.certFile),
      read(tls.key, tls.keyFile),
    ];
    return {
      ...(ca !== undefined && { ca }),
      ...(cert !== undefined && { cert }),
      ...(key !== undefined && { key }),
      ...(tls.serverName !== undefined && { servername: tls.serverName }),
      rejectUnauthorized: tls.insecureSkipVerify !== true,
    };
  };
  // Report a missing file now, not at the first call.
  options();
  return options;
}
