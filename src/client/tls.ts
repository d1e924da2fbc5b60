// TLS towards the cluster, as etcdctl's flags describe it.
import { readFileSync } from "node:fs";
import type { ConnectionOptions } from "node:tls";

type Pem = string | Uint8Array;

export interface TlsOptions {
  /** Trusted CAs, as a file like `--cacert` or as its contents. Default: Node's roots. */
  readonly caFile?: string | undefined;
  readonly ca?: Pem | undefined;
  /** Our certificate and its key: files like `--cert` and `--key`, or their contents. */
  readonly certFile?: string | undefined;
  readonly cert?: Pem | undefined;
  readonly keyFile?: string | undefined;
  readonly key?: Pem | undefined;
  /** The name the server must prove, instead of the one that was dialled. */
  readonly serverName?: string | undefined;
  /** Like `--insecure-skip-tls-verify`: anybody may answer. */
  readonly insecureSkipVerify?: boolean | undefined;
}

/** Files are read for each connection, so that renewed ones count at once. */
export function connectionTls(tls: TlsOptions): () => ConnectionOptions {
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
