// Dial errors with the texts of Go's net package and grpc-go, which users and scripts expect.
import { errnoTexts, joinHostPort } from "../../base/index.ts";
import { dialError } from "../x509/index.ts";

interface SystemError extends Error {
  readonly code?: string;
  readonly address?: string;
  readonly port?: number;
  readonly hostname?: string;
}

/** Wraps a dial error as grpc-go does. */
export const dialErrorText = (error: unknown): string =>
  `connection error: desc = "transport: Error while dialing: ${reasonOf(error)}"`;

function reasonOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  // A name with several addresses fails with the errors of each.
  const first: unknown = error instanceof AggregateError ? error.errors[0] : error;
  const { code = "", address, port, hostname } = first as SystemError;
  if (code === "ENOTFOUND") return `dial tcp: lookup ${hostname}: no such host`;
  const reason = errnoTexts[code];
  if (reason === undefined || address === undefined) return dialError(first as Error).message;
  const where = port === undefined ? `unix ${address}` : `tcp ${joinHostPort(address, port)}`;
  return `dial ${where}: connect: ${reason}`;
}

/**
 * Returns true if either side rejected a certificate, or the two could not agree on TLS parameters.
 */
export function isTlsError(error: unknown): boolean {
  const { code = "", message = "", cause } = (error ?? {}) as Partial<SystemError>;
  if (/CERT|^ERR_SSL_|^UNABLE_TO_|^INVALID_(CA|PURPOSE)$/.test(code)) return true;
  return message.startsWith("tls: ") || (cause !== undefined && isTlsError(cause));
}
