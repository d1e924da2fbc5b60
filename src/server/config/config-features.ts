// The flags of auth, tracing, backups, the autopilot, the audit log and the console.
import { memberFlagPrefix, policyFlags, storeFlags } from "../../backup/flags/index.ts";
import { type LoopbackAddress, parseDuration, parseLoopbackAddress } from "../../base/index.ts";
import { parseInitialCluster } from "../../io/initial-cluster/index.ts";
import type { AuditOptions } from "../audit/index.ts";
import type { AutopilotSettings } from "../autopilot/index.ts";
import type { TracingOptions } from "../tracing/index.ts";
import { type FlagValues, UsageError } from "./flags.ts";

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

/** The values by their short names, or undefined if all are defaults. They are checked where backups load. */
export function readBackup(text: (name: string) => string): Record<string, string> | undefined {
  const flags = [...storeFlags, ...policyFlags];
  const values = Object.fromEntries(
    flags.map(({ name, initial }) => [name, text(memberFlagPrefix + name) || initial]),
  );
  return flags.every(({ name, initial }) => values[name] === initial) ? undefined : values;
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

// --quorate-console.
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

// The flags of the autopilot.
/** Undefined without --quorate-autopilot. Throws for flags with which it cannot work. */
export function readAutopilot({ text, given }: FlagValues): AutopilotSettings | undefined {
  if (text.get("quorate-autopilot") !== "true") return undefined;
  // The default list names this member alone, which would remove all others.
  const list = given.has("initial-cluster") ? (text.get("initial-cluster") ?? "") : "";
  const members = parseInitialCluster(list);
  const urls = [...members.values()].flat();
  if (urls.length === 0) {
    throw new Error(
      "--quorate-autopilot needs --initial-cluster, with every member that there should be",
    );
  }
  if (new Set(urls).size < urls.length)
    throw new Error(`initial cluster ${list} has duplicate url`);
  // The cluster would take the default, localhost, for this member's new address.
  const advertise = "initial-advertise-peer-urls";
  if (!given.has(advertise) && String(members.get(text.get("name")!)) !== text.get(advertise)) {
    throw new Error(`--quorate-autopilot needs --${advertise} at every start`);
  }
  if (Number(text.get("max-learners")) < 1) {
    throw new Error(
      "--quorate-autopilot adds members as learners, so --max-learners must be at least 1",
    );
  }
  const deadAfterMs = parseDuration(text.get("quorate-autopilot-dead-after") ?? "") ?? 0;
  if (deadAfterMs <= 0) throw new Error("--quorate-autopilot-dead-after must be >0");
  const stopTimeoutMs = parseDuration(text.get("quorate-autopilot-stop-timeout") ?? "") ?? 0;
  if (stopTimeoutMs < 0) throw new Error("--quorate-autopilot-stop-timeout must be >=0");
  return {
    stopTimeoutMs,
    voters: Math.min(Number(text.get("quorate-autopilot-voters")), Number.MAX_SAFE_INTEGER),
    deadAfterMs,
    rejoins: text.get("quorate-autopilot-rejoin") === "true",
  };
}
