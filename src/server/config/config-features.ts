// Reads the flags of tracing, backups, the audit log and the console.
import { type BackupFlag, memberFlagPrefix, backupMemberFlags } from "../../backup/flags/index.ts";
import { errorText, parseLoopbackAddress } from "../../base/index.ts";
import {
  type ConsoleAddress,
  readSharing,
  type Sharing,
} from "../extensions/console-settings/index.ts";
import type { AuditOptions } from "../extensions/audit/index.ts";
import type { TracingOptions } from "../tracing/index.ts";
import { declared, type Flags } from "./flag-table.ts";
import { type FlagValues, UsageError } from "./flags.ts";

const samplesMax = 1_000_000;

/** Reads --enable-distributed-tracing and its related flags. Throws with etcd's text. */
export function readTracing(flags: Flags): TracingOptions | undefined {
  if (!flags.enableDistributedTracing) return undefined;
  const samplesPerMillion = flags.distributedTracingSamplingRate;
  const refuse = (why: string): never => {
    throw new Error(`distributed tracing configurition is not valid: (${why})`);
  };
  if (samplesPerMillion < 0) refuse("tracing sampling rate must be positive");
  if (samplesPerMillion > samplesMax) {
    refuse(`tracing sampling rate must be less than ${samplesMax}`);
  }
  return {
    address: flags.distributedTracingAddress,
    serviceName: flags.distributedTracingServiceName,
    instanceId: flags.distributedTracingInstanceId,
    samplesPerMillion,
  };
}

/** Returns the backup flags without their prefix, or undefined if they ask for no backup. The backup checks them. */
export function readBackup({ text, given }: FlagValues): Record<string, string> | undefined {
  const values = Object.fromEntries(
    backupMemberFlags.map(({ name, initial }) => [
      name,
      text.get(memberFlagPrefix + name) || initial,
    ]),
  );
  // Turning the guard off asks for no backup, but turning it on does.
  const isAsked = ({ name, initial }: BackupFlag): boolean =>
    name === "guard-bootstrap"
      ? given.has(memberFlagPrefix + name) && values[name] === "true"
      : values[name] !== initial;
  return backupMemberFlags.some(isAsked) ? values : undefined;
}

export function readAudit(flags: Flags): AuditOptions | undefined {
  const path = flags.auditLog;
  if (path === "") return undefined;
  const positive = (key: "auditLogMaxsize" | "auditLogMaxbackup"): number => {
    if (flags[key] < 1) throw new Error(`--${declared[key].name} must be at least 1`);
    return flags[key];
  };
  return {
    path,
    fileBytesMax: positive("auditLogMaxsize") * 1024 * 1024,
    backupsMax: positive("auditLogMaxbackup"),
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

function readSharedConsole(flags: Flags): ConsoleConfig | undefined {
  const given = {
    listen: flags.console,
    url: flags.consolePublicUrl,
    certFile: flags.consoleHttpsCert,
    keyFile: flags.consoleHttpsKey,
    proxies: flags.consoleTrustedProxy,
  };
  const files = {
    cert: flags.consoleCert,
    key: flags.consoleKey,
    cacert: flags.consoleCacert || flags.trustedCaFile,
  };
  try {
    const shared = readSharing(given, sharingFlags);
    return shared && { console: shared.address, sharedConsole: { sharing: shared.sharing, files } };
  } catch (error) {
    throw new UsageError(errorText(error), 1);
  }
}

export function readConsole(flags: Flags): ConsoleConfig {
  const listen = flags.console;
  // YAML reads a bare off as false.
  if (/^(off|false)$/i.test(listen)) return { console: "off" };
  const shared = readSharedConsole(flags);
  if (shared !== undefined) return shared;
  const address = parseLoopbackAddress(listen);
  if (listen === "" || address !== undefined) return { console: address };
  throw new UsageError(
    `--quorate-console must be "off" or a loopback address such as 127.0.0.1:2378, not "${listen}". ` +
      "To share the console at another address, set --quorate-console-public-url",
    1,
  );
}
