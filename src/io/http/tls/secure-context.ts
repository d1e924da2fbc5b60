// Builds node:tls options from a TlsInfo, and reloads files that have changed.
import { constants } from "node:crypto";
import type { SecureContextOptions, SecureVersion } from "node:tls";
import type { Log } from "../../host/index.ts";
import { CertificatePool } from "../../x509/index.ts";
import { nodeTls } from "../node-tls.ts";
import { openSslCiphers } from "./cipher-suites.ts";
import {
  checkKeyPair,
  type KeyPair,
  readFile,
  readKey,
  readKeyPair,
  readPem,
  readPool,
} from "./pem-files.ts";
import { systemPool } from "./system-pool.ts";
import type { TlsInfo, TlsVersion } from "./tls-info.ts";

const versions: Readonly<Record<Exclude<TlsVersion, "">, SecureVersion>> = {
  "TLS1.2": "TLSv1.2",
  "TLS1.3": "TLSv1.3",
};

/** The options that do not come from files, such as versions and cipher suites. */
export function protocolOptions(
  info: TlsInfo,
): SecureContextOptions & { readonly secureOptions: number } {
  return {
    minVersion: info.minVersion === "" ? "TLSv1.2" : versions[info.minVersion],
    maxVersion: info.maxVersion === "" ? "TLSv1.3" : versions[info.maxVersion],
    ciphers: openSslCiphers(info.cipherSuites),
    honorCipherOrder: true,
    secureOptions: constants.SSL_OP_NO_RENEGOTIATION | constants.SSL_OP_NO_COMPRESSION,
  };
}

/**
 * Files that are read again at each handshake. If one is unreadable or invalid, the previous contents
 * stay.
 */
export class WatchedFiles {
  readonly #certFile: string;
  readonly #keyFile: string;
  readonly #trustedCaFile: string;
  readonly #log: Log;
  readonly #whose: "peer" | "client";
  #pair: KeyPair | undefined;
  #pool: CertificatePool | undefined;
  #poolBytes: Buffer | undefined;

  /** Reads them for the first time; throws with Go's text. Empty names are left out. */
  constructor(
    files: { readonly certFile: string; readonly keyFile: string; readonly trustedCaFile: string },
    log: Log,
    whose: "peer" | "client",
  ) {
    this.#certFile = files.certFile;
    this.#keyFile = files.keyFile;
    this.#trustedCaFile = files.trustedCaFile;
    this.#log = log;
    this.#whose = whose;
    if (this.#certFile !== "") this.#pair = readKeyPair(this.#certFile, this.#keyFile);
    if (this.#trustedCaFile !== "") this.#readPool();
  }

  /** Reads them again; true when something changed. */
  refresh(): boolean {
    const pair = this.#refreshPair();
    const pool = this.#refreshPool();
    return pair || pool;
  }

  /** Certificate and key. */
  get own(): SecureContextOptions {
    if (this.#pair === undefined) return {};
    const { cert, key } = this.#pair;
    return { cert: this.#pool?.withChain(cert.toString()) ?? cert, key };
  }

  /** The trusted CAs: the configured pool, or the system's, which is slow to load. */
  get trusted(): CertificatePool {
    return (this.#pool ??= new CertificatePool(systemPool()));
  }

  #refreshPair(): boolean {
    if (this.#pair === undefined) return false;
    try {
      const pair = { cert: readPem(this.#certFile), key: readKey(this.#keyFile) };
      if (pair.cert.equals(this.#pair.cert) && pair.key.equals(this.#pair.key)) return false;
      checkKeyPair(pair);
      // This throws if the chain behind a good certificate is damaged, or only half written.
      nodeTls().createSecureContext({ ...pair, ca: [], ciphers: openSslCiphers([]) });
      this.#pair = pair;
      return true;
    } catch (error) {
      const isGone = (error as NodeJS.ErrnoException).code === "ENOENT";
      const what = isGone
        ? `failed to find ${this.#whose} cert files`
        : `failed to create ${this.#whose} certificate`;
      this.#log.warn(what, { "cert-file": this.#certFile, "key-file": this.#keyFile, error });
      return false;
    }
  }

  #refreshPool(): boolean {
    if (this.#poolBytes === undefined) return false;
    try {
      return this.#readPool();
    } catch (error) {
      this.#log.warn("failed to read trusted CA file", { path: this.#trustedCaFile, error });
      return false;
    }
  }

  #readPool(): boolean {
    const bytes = readFile(this.#trustedCaFile);
    if (this.#poolBytes?.equals(bytes) === true) return false;
    const pool = readPool(this.#trustedCaFile);
    // A file is empty for a moment while it is rewritten, so keep the old pool. Only at the start is an
    // empty pool accepted.
    if (pool.length === 0 && this.#poolBytes !== undefined) return false;
    this.#pool = new CertificatePool(pool);
    this.#poolBytes = bytes;
    return true;
  }
}
