import { existsSync, readdirSync, realpathSync, statSync } from "node:fs";
import { join } from "node:path";
import { nodeTls } from "../node-tls.ts";
import { readPem, readValidCertificates } from "./pem-files.ts";

let system: string[] | undefined;

/** The system's root certificates, which Go uses when no CA file is given. */
export function systemPool(): string[] {
  const { getCACertificates, rootCertificates } = nodeTls() as Roots;
  const hasOwnStore = process.platform === "darwin" || process.platform === "win32";
  system ??= (hasOwnStore ? getCACertificates?.("system") : undefined) ?? unixPool(process.env);
  if (system.length === 0) system = getCACertificates?.("default") ?? [...rootCertificates];
  return system;
}

/** The machine's roots, which Go trusts without a CA file, and NODE_EXTRA_CA_CERTS. */
export function defaultRoots(): string[] {
  const extra = process.env["NODE_EXTRA_CA_CERTS"] ?? "";
  return [...systemPool(), ...(existsSync(extra) ? [readPem(extra).toString()] : [])];
}

/** Node has `getCACertificates` from 22.15 on. */
interface Roots {
  readonly rootCertificates: readonly string[];
  readonly getCACertificates?: (of: "system" | "default") => string[];
}

/** Where Linux distributions keep them (Go's crypto/x509/root_linux.go). */
const systemFiles = [
  "/etc/ssl/certs/ca-certificates.crt",
  "/etc/pki/tls/certs/ca-bundle.crt",
  "/etc/ssl/ca-bundle.pem",
  "/etc/pki/tls/cacert.pem",
  "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
  "/etc/ssl/cert.pem",
];
const systemDirectories = ["/etc/ssl/certs", "/etc/pki/tls/certs"];

/** Returns the certificates of the first bundle and of all files in the directories, as Go does. */
export function unixPool({ SSL_CERT_FILE, SSL_CERT_DIR }: NodeJS.ProcessEnv): string[] {
  const bundle = SSL_CERT_FILE ? [SSL_CERT_FILE] : systemFiles.flatMap(realFile).slice(0, 1);
  const others = (SSL_CERT_DIR ? SSL_CERT_DIR.split(":") : systemDirectories).flatMap((directory) =>
    orNone(() => readdirSync(directory)).flatMap((name) => realFile(join(directory, name))),
  );
  // Several links lead to each file, and parsing is slow.
  const files = [...new Set([...bundle, ...others])];
  return [...new Set(files.flatMap((file) => orNone(() => readValidCertificates(file))))];
}

/** The real path of a regular file, or none. */
function realFile(path: string): string[] {
  return orNone(() => (statSync(path).isFile() ? [realpathSync.native(path)] : []));
}

/** A path may belong to another distribution, or be unreadable. */
function orNone(read: () => string[]): string[] {
  try {
    return read();
  } catch {
    return [];
  }
}
