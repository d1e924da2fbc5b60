import { nodeTls } from "../node-tls.ts";
import { readPool } from "./pem-files.ts";

let system: string[] | undefined;

/** The system's root certificates, which Go uses when no CA file is given. */
export function systemPool(): string[] {
  const { getCACertificates, rootCertificates } = nodeTls() as Roots;
  system ??= getCACertificates?.("system") ?? poolOfFiles(systemPoolFiles());
  if (system.length === 0) system = getCACertificates?.("default") ?? [...rootCertificates];
  return system;
}

/** Node has `getCACertificates` from 22.15 on. */
interface Roots {
  readonly rootCertificates: readonly string[];
  readonly getCACertificates?: (of: "system" | "default") => string[];
}

/** Where Linux distributions keep them (Go's crypto/x509/root_linux.go). */
const systemPoolFiles = (): string[] => [
  process.env["SSL_CERT_FILE"] ?? "",
  "/etc/ssl/certs/ca-certificates.crt",
  "/etc/pki/tls/certs/ca-bundle.crt",
  "/etc/ssl/ca-bundle.pem",
  "/etc/pki/tls/cacert.pem",
  "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
  "/etc/ssl/cert.pem",
];

/** Returns the certificates in the first readable file. */
export function poolOfFiles(paths: readonly string[]): string[] {
  for (const path of paths) {
    try {
      return readPool(path);
    } catch {
      // This path belongs to another distribution.
    }
  }
  return [];
}
