// Reads the flags of auth, tracing, backups, the audit log and the console.
import { memberFlagPrefix, backupMemberFlags } from "../../backup/flags/index.ts";
import { type LoopbackAddress, parseLoopbackAddress } from "../../base/index.ts";
import type { AuditOptions } from "../audit/index.ts";
import type { TracingOptions } from "../tracing/index.ts";
import { UsageError } from "./flags.ts";

export interface AuthConfig {
  /** `simple`, or `jwt,` and its options. */
  readonly authToken: string;
  readonly authTokenTtlMs: number;
  readonly bcryptCost: number;
  /** Whether the common name of a client's certificate is a user's name. */
  readonly clientCertAuth: boolean;
  /** Holds the password with which auth is enabled at the start. Empty or absent for none. */
  readonly rootPasswordFile?: string;
}

export const readAuth = (text: (name: string) => string): AuthConfig => ({
  authToken: text("auth-token"),
  authTokenTtlMs: Number(text("auth-token-ttl")) * 1000,
  bcryptCost: Number(text("bcrypt-cost")),
  clientCertAuth: text("client-cert-auth") === "true",
  rootPasswordFile: text("quorate-root-password-file"),
});

const samplesMax = 1_000_000;

/** Reads --enable-distributed-tracing and its related flags. Throws with etcd's text. */
export function readTracing(text: (name: string) => string): TracingOptions | undefined {
  if (text("enable-distributed-tracing") !== "true") return undefined;
  const samplesPerMillion = Number(text("distributed-tracing-sampling-rate"));
  const refuse = (why: string): never => {
    throw new Error(`distributed tracing configurition is not valid: (${why})`);
  };
  if (samplesPerMillion < 0) refuse("tracing sampling rate must be positive");
  if (samplesPerMillion > samplesMax) {
    refuse(`tracing sampling rate must be less than ${samplesMax}`);
  }
  return {
    address: text("distributed-tracing-address"),
    serviceName: text("distributed-tracing-service-name"),
    instanceId: text("distributed-tracing-instance-id"),
    samplesPerMillion,
  };
}

/** Returns the backup flags without their prefix, or undefined if all are defaults. The backup checks them. */
export function readBackup(text: (name: string) => string): Record<string, string> | undefined {
  const values = Object.fromEntries(
    backupMemberFlags.map(({ name, initial }) => [name, text(memberFlagPrefix + name) || initial]),
  );
  return backupMemberFlags.every(({ name, initial }) => values[name] === initial)
    ? undefined
    : values;
}

export function readAudit(text: (name: string) => string): AuditOptions | undefined {
  const path = text("quorate-audit-log");
  if (path === "") return undefined;
  const positive = (name: string): number => {
    if (Number(text(name)) < 1) throw new Error(`--${name} must be at least 1`);
    return Number(text(name));
  };
  return {
    path,
    fileBytesMax: positive("quorate-audit-log-maxsize") * 1024 * 1024,
    backupsMax: positive("quorate-audit-log-maxbackup"),
  };
}

/** Reads --quorate-console. */
export function readConsole(text = ""): LoopbackAddress | "off" | undefined {
  if (text === "") return undefined;
  // YAML reads a bare off as false.
  if (/^(off|false)$/i.test(text)) return "off";
  const address = parseLoopbackAddress(text);
  if (address !== undefined) return address;
  throw new UsageError(
    `--quorate-console takes off or a loopback address such as 127.0.0.1:2378, not "${text}"`,
    1,
  );
}
