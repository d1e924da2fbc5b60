// The file of revoked certificates. As in etcd, serial numbers alone count, and a new file applies from
// the next handshake on (client/pkg/transport/listener_tls.go, checkCRL).
import { closeSync, fstatSync, openSync, readFileSync } from "node:fs";
import { revokedSerials } from "../../x509/index.ts";
import { openError } from "./pem-files.ts";

/**
 * Some file systems have timestamps this coarse, so a second write within this time may not change
 * them.
 */
const timeGrainMs = 2000;

export class RevocationFile {
  readonly #path: string;
  readonly #parse: typeof revokedSerials;
  /** The file's identity, size and times, and when they were first seen. */
  #stamp = { text: "", sinceMs: 0, isSettled: false };
  #bytes: Buffer | undefined;
  #serials: ReadonlySet<string> | undefined;

  /** As in etcd, the file may appear later. */
  constructor(path: string, parse: typeof revokedSerials = revokedSerials) {
    this.#path = path;
    this.#parse = parse;
  }

  /** Returns an error text if one of these serial numbers is revoked or the list is unreadable. */
  whyRefused(serials: readonly string[], nowMs: number): string | undefined {
    try {
      this.#refresh(nowMs);
    } catch (error) {
      return openError(this.#path, error).message;
    }
    const revoked = this.#serials;
    if (revoked === undefined) return "x509: malformed crl";
    const found = serials.find((serial) => revoked.has(serial));
    return found === undefined ? undefined : `transport: certificate serial ${found} revoked`;
  }

  #refresh(nowMs: number): void {
    // NFS renews its cached attributes when a file is opened.
    const file = openSync(this.#path, "r");
    try {
      const { dev, ino, size, mtimeNs, ctimeNs } = fstatSync(file, { bigint: true });
      const text = [dev, ino, size, mtimeNs, ctimeNs].join();
      if (text !== this.#stamp.text) this.#stamp = { text, sinceMs: nowMs, isSettled: false };
      if (this.#stamp.isSettled) return;
      const bytes = readFileSync(file);
      this.#stamp.isSettled = nowMs - this.#stamp.sinceMs > timeGrainMs;
      if (this.#bytes?.equals(bytes) === true) return;
      this.#serials = this.#parse(bytes);
      this.#bytes = bytes;
    } finally {
      closeSync(file);
    }
  }
}
