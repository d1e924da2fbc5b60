// The client's TLS settings, modelled on etcdctl's flags.
import { readFileSync } from "node:fs";
import {
  CertificatePool,
  type TlsDialOptions,
  verifyingServer,
  withKeyLabels,
} from "../io/x509/index.ts";
import { checkOptions, is, rule } from "./options.ts";

type Pem = string | Uint8Array;

/**
 * The TLS settings of a client. The files are read for each new connection, so renewed certificates
 * apply without a restart.
 */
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
  /**
   * The name that is sent to the server, and that its certificate must have. Default: the
   * endpoint's host.
   */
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

/** Bun and Deno have TLS of their own, and verify the chain themselves. */
const isNode = !("bun" in process.versions || "deno" in process.versions);

export function connectionTls(tls: TlsOptions): () => TlsDialOptions {
  checkOptions("tls", tls, tlsRules);
  const read = (contents: Pem | undefined, file: string | undefined): Buffer | undefined => {
    if (contents !== undefined) return Buffer.from(contents);
    return file === undefined ? undefined : readFileSync(file);
  };
  let parsed: { readonly ca: Buffer; readonly pool: CertificatePool } | undefined;
  const poolOf = (ca: Buffer): CertificatePool => {
    if (parsed?.ca.equals(ca) !== true) parsed = { ca, pool: new CertificatePool([ca.toString()]) };
    return parsed.pool;
  };
  const options = (): TlsDialOptions => {
    const [ca, cert, key] = [
      read(tls.ca, tls.caFile),
      read(tls.cert, tls.certFile),
      read(tls.key, tls.keyFile),
    ];
    const roots = ca !== undefined && isNode ? poolOf(ca) : undefined;
    return {
      ...(ca !== undefined && { ca }),
      ...(cert !== undefined && { cert: roots?.withChain(cert.toString()) ?? cert }),
      ...(key !== undefined && { key: withKeyLabels(key) }),
      // Go accepts RSA keys of 1,024 bits, and OpenSSL's default level does not.
      ...(isNode && {
        ciphers: `${process.getBuiltinModule("node:tls").DEFAULT_CIPHERS}:@SECLEVEL=1`,
      }),
      rejectUnauthorized: true,
      ...verifyingServer({
        roots,
        serverName: tls.serverName,
        trustsAnyone: tls.insecureSkipVerify,
      }),
    };
  };
  // Report a missing file now, not at the first call.
  options();
  return options;
}
