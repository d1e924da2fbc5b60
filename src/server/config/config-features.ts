// Reads the flags of auth, tracing, backups, the audit log and the console.
import { memberFlagPrefix, backupMemberFlags } from "../../backup/flags/index.ts";
import { errorText, parseLoopbackAddress } from "../../base/index.ts";
import { type ConsoleAddress, readSharing, type Sharing } from "../console-settings/index.ts";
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

export interface ConsoleConfig {
  /** If undefined, the program that starts the member decides whether it has a console. */
  readonly console: ConsoleAddress | "off" | undefined;
  readonly sharedConsole?: {
    readonly sharing: Sharing;
    /** The files with which the console connects to members. */
    readonly files: Readonly<Record<"cert" | "key" | "cacert", string>>;
  };
}

const sharingFlags = {
  listen: "--quorate-console",
  url: "--quorate-console-public-url",
  certFile: "--quorate-console-https-cert",
  keyFile: "--quorate-console-https-key",
  proxies: "--quorate-console-trusted-proxy",
};

function readSharedConsole(text: (name: string) => string): ConsoleConfig | undefined {
  const own = (name: string): string => text(`quorate-console-${name}`);
  const given = {
    listen: text("quorate-console"),
    url: own("public-url"),
    certFile: own("https-cert"),
    keyFile: own("https-key"),
    proxies: own("trusted-proxy"),
  };
  const files = {
    cert: own("cert"),
    key: own("key"),
    cacert: own("cacert") || text("trusted-ca-file"),
  };
  try {
    const shared = readSharing(given, sharingFlags);
    return shared && { console: shared.address, sharedConsole: { sharing: shared.sharing, files } };
  } catch (error) {
    throw new UsageError(errorText(error), 1);
  }
}

export function readConsole(text: (name: string) => string): ConsoleConfig {
  const listen = text("quorate-console");
  // YAML reads a bare off as false.
  if (/^(off|false)$/i.test(listen)) return { console: "off" };
  const shared = readSharedConsole(text);
  if (shared !== undefined) return shared;
  const address = parseLoopbackAddress(listen);
  if (listen === "" || address !== undefined) return { console: address };
  throw new UsageError(
    `--quorate-console takes off or a loopback address such as 127.0.0.1:2378, not "${listen}". ` +
      "--quorate-console-public-url shares the console at another address",
    1,
  );
}
