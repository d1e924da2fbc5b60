// Certificates, keys and pools from files, refused with Go's text (crypto/tls, X509KeyPair; etcd's
// tlsutil.NewCertPool).
import { createPrivateKey, X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import { errnoTexts } from "../../../base/index.ts";
import { withKeyLabels } from "../../x509/index.ts";

/** A certificate and its key, as PEM. */
export interface KeyPair {
  readonly cert: Buffer;
  readonly key: Buffer;
}

/** As in Go, a block does not count if its first line is commented out. It may follow another without a line break. */
const block = /(?<=^[ \t]*|-----)-----BEGIN ([^-\n]+)-----\r?\n[\s\S]*?\r?\n?-----END \1-----/gm;

/** Reads a file without what editors and terminals add: byte order marks, CRs, spaces at line ends. */
export function readPem(file: string): Buffer {
  const lines = readFile(file)
    .toString("latin1")
    .replaceAll("\xef\xbb\xbf", "")
    .split(/\r\n?|\n/);
  return Buffer.from(lines.map((line) => line.trimEnd()).join("\n"), "latin1");
}

export const readKey = (file: string): Buffer => withKeyLabels(readPem(file));

/** Throws Go's errors if a file is missing or invalid, or if the key does not match. */
export function readKeyPair(certFile: string, keyFile: string): KeyPair {
  const pair = { cert: readPem(certFile), key: readKey(keyFile) };
  checkKeyPair(pair);
  return pair;
}

export function checkKeyPair({ cert, key }: KeyPair): void {
  const pem = certificateBlock(cert);
  let leaf: X509Certificate;
  try {
    leaf = new X509Certificate(pem);
  } catch {
    throw new Error("x509: malformed certificate");
  }
  requireKeyBlock(key);
  let fits: boolean;
  try {
    fits = leaf.checkPrivateKey(createPrivateKey(key));
  } catch {
    throw new Error("tls: failed to parse private key");
  }
  if (!fits) throw new Error("tls: private key does not match public key");
}

function certificateBlock(file: Buffer): string {
  const { found, skipped } = firstBlock(file, (type) => type === "CERTIFICATE");
  if (found !== undefined) return found;
  if (skipped.length === 0) {
    throw new Error("tls: failed to find any PEM data in certificate input");
  }
  if (skipped.length === 1 && skipped[0]!.endsWith("PRIVATE KEY")) {
    throw new Error(
      "tls: failed to find certificate PEM data in certificate input, but did find a private key; " +
        "PEM inputs may have been switched",
    );
  }
  throw new Error(
    'tls: failed to find "CERTIFICATE" PEM block in certificate input after skipping PEM blocks ' +
      `of the following types: [${skipped.join(" ")}]`,
  );
}

function requireKeyBlock(file: Buffer): void {
  const { found, skipped } = firstBlock(file, (type) => /(^| )PRIVATE KEY$/.test(type));
  if (found !== undefined) return;
  if (skipped.length === 0) throw new Error("tls: failed to find any PEM data in key input");
  if (skipped.length === 1 && skipped[0] === "CERTIFICATE") {
    throw new Error("tls: found a certificate rather than a key in the PEM for the private key");
  }
  throw new Error(
    'tls: failed to find PEM block with type ending in "PRIVATE KEY" in key input after skipping ' +
      `PEM blocks of the following types: [${skipped.join(" ")}]`,
  );
}

/** The first block of a wanted type, and the types of those before it. */
function firstBlock(
  file: Buffer,
  isWanted: (type: string) => boolean,
): { readonly found: string | undefined; readonly skipped: readonly string[] } {
  const skipped: string[] = [];
  for (const [text, type = ""] of file.toString("latin1").matchAll(block)) {
    if (isWanted(type)) return { found: text, skipped };
    skipped.push(type);
  }
  return { found: undefined, skipped };
}

/** Returns the certificates of a CA file. There may be none. */
export function readPool(file: string): string[] {
  const text = readPem(file).toString("latin1");
  return Array.from(text.matchAll(block), ([pem]) => {
    try {
      return new X509Certificate(pem).toString();
    } catch {
      throw new Error("x509: malformed certificate");
    }
  });
}

/** Like `readPool`, but skips the blocks that are not certificates (Go's AppendCertsFromPEM). */
export function readValidCertificates(file: string): string[] {
  const text = readPem(file).toString("latin1");
  return [...text.matchAll(block)].flatMap(([pem]) => {
    try {
      return [new X509Certificate(pem).toString()];
    } catch {
      return [];
    }
  });
}

/** Reads a file. Errors have the text of Go's os.ReadFile and Node's code. */
export function readFile(path: string): Buffer {
  try {
    return readFileSync(path);
  } catch (error) {
    throw openError(path, error);
  }
}

export function openError(path: string, error: unknown): Error {
  const { code = "EIO" } = error as NodeJS.ErrnoException;
  return Object.assign(new Error(`open ${path}: ${errnoTexts[code] ?? code}`), { code });
}
