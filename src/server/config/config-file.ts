// --config-file: YAML or JSON that replaces all flags and variables (embed.ConfigFromFile). Most keys
// are flag names; some settings have sections, and some flags have no key. Types are JSON's, and
// durations are integer nanoseconds. Unknown keys are ignored. Errors match encoding/json's.
import { errnoTexts, errorText } from "../../base/index.ts";
import { readFileSync } from "node:fs";
import { fileOnly } from "./config-security.ts";
import { type FlagKind, flagTable } from "./flag-table.ts";
import { type FlagValues, UsageError } from "./flags.ts";
import { type OldSetting, oldSpecOf } from "./old-names.ts";
import { yamlText } from "./yaml-text.ts";

/** Go's field types, where they differ from the flag's kind. */
type GoType = FlagKind | "uint32" | "uint64" | "int64" | "[]string";
type Section = Readonly<Record<string, readonly [flag: string, type: GoType]>>;

const goTypes: Readonly<Record<string, GoType>> = {
  "snapshot-count": "uint64",
  "snapshot-catchup-entries": "uint64",
  "quota-backend-bytes": "int64",
  "max-concurrent-streams": "uint32",
  "cipher-suites": "[]string",
  "log-outputs": "[]string",
};

const securitySection = (prefix: string): Section => ({
  "cert-file": [`${prefix}cert-file`, "string"],
  "key-file": [`${prefix}key-file`, "string"],
  "client-cert-file": [`${prefix}client-cert-file`, "string"],
  "client-key-file": [`${prefix}client-key-file`, "string"],
  "client-cert-auth": [`${prefix}client-cert-auth`, "bool"],
  "trusted-ca-file": [`${prefix}trusted-ca-file`, "string"],
  "auto-tls": [`${prefix}auto-tls`, "bool"],
});

const sections: Readonly<Record<string, Section>> = {
  "client-transport-security": {
    ...securitySection(""),
    "allowed-cn": [fileOnly.clientAllowedCommonNames, "[]string"],
    "allowed-hostname": ["client-cert-allowed-hostname", "[]string"],
    "skip-client-san-verification": [fileOnly.clientSkipSanVerification, "bool"],
  },
  "peer-transport-security": {
    ...securitySection("peer-"),
    "allowed-cn": ["peer-cert-allowed-cn", "[]string"],
    "allowed-hostname": ["peer-cert-allowed-hostname", "[]string"],
    "skip-client-san-verification": ["peer-skip-client-san-verification", "bool"],
  },
  "socket-options": {
    "reuse-port": ["socket-reuse-port", "bool"],
    "reuse-address": ["socket-reuse-address", "bool"],
  },
  "discovery-config": { token: ["discovery-token", "string"] },
  "discovery-config.client": {
    endpoints: ["discovery-endpoints", "[]string"],
    "dial-timeout": ["discovery-dial-timeout", "duration"],
    "request-timeout": ["discovery-request-timeout", "duration"],
    "keepalive-time": ["discovery-keepalive-time", "duration"],
    "keepalive-timeout": ["discovery-keepalive-timeout", "duration"],
  },
  "discovery-config.client.secure": {
    cert: ["discovery-cert", "string"],
    key: ["discovery-key", "string"],
    cacert: ["discovery-cacert", "string"],
    "insecure-transport": ["discovery-insecure-transport", "bool"],
    "insecure-skip-tls-verify": ["discovery-insecure-skip-tls-verify", "bool"],
  },
  "discovery-config.client.auth": {
    username: ["discovery-user", "string"],
    password: ["discovery-password", "string"],
  },
};

/** Flags without a top-level key. A file sets them inside a section, or cannot set them. */
const unsaid = new Set([
  ...Object.values(sections).flatMap((section) => Object.values(section).map(([flag]) => flag)),
  "client-crl-file",
  "peer-crl-file",
  "raft-read-timeout",
  "raft-write-timeout",
  "discovery-fallback",
  "version",
  "config-file",
]);

/** The key that sets a flag in a file, with dots between its sections. Undefined if there is none. */
export function fileKeyOf(flag: string): string | undefined {
  for (const [path, section] of Object.entries(sections)) {
    const key = Object.keys(section).find((name) => section[name]![0] === flag);
    if (key !== undefined) return `${path}.${key}`;
  }
  return unsaid.has(flag) ? undefined : flag;
}

/** etcd parses these keys separately from the others. An empty string leaves their default. */
const configJsonKeys = new Set([
  "listen-peer-urls",
  "listen-client-urls",
  "listen-client-http-urls",
  "initial-advertise-peer-urls",
  "advertise-client-urls",
  "cors",
  "host-whitelist",
  "client-transport-security",
  "peer-transport-security",
  "feature-gates",
]);

const kindOf = (value: unknown): string =>
  value === null
    ? "null"
    : Array.isArray(value)
      ? "array"
      : typeof value === "bigint"
        ? "number"
        : typeof value === "boolean"
          ? "bool"
          : typeof value;

/** Reads the file; throws UsageError with exit code 1 and Go's text. */
export const readConfigFile = async (path: string): Promise<FlagValues> =>
  (await configFileReader(path))();

/** Returns a function that reads the file as it is then. */
export async function configFileReader(path: string): Promise<() => FlagValues> {
  const parse = await loadYamlParser();
  return () => valuesOf(parse(read(path)));
}

/** Reads a configuration from a file's text. */
export const readConfigText = async (text: string): Promise<FlagValues> =>
  valuesOf((await loadYamlParser())(text));

function valuesOf(root: unknown): FlagValues {
  if (typeof root !== "object" || root === null || Array.isArray(root)) {
    if (root === null) return new FileValues().values;
    throw unmarshalError(`${kindOf(root)} into Go value of type embed.configYAML`);
  }
  const file = new FileValues();
  file.readTop(root as Readonly<Record<string, unknown>>);
  return file.values;
}

class FileValues {
  readonly #text = new Map<string, string>();
  readonly #given = new Set<string>();
  readonly #old: OldSetting[] = [];

  constructor() {
    for (const spec of flagTable.values()) this.#text.set(spec.name, spec.initial);
  }

  get values(): FlagValues {
    return {
      text: this.#text,
      given: this.#given,
      old: this.#old,
      unknownVariables: [],
      usedVariables: [],
      help: false,
      isFile: true,
    };
  }

  /** Reads keys in JSON's order, so that the first error is the one Go reports. */
  readTop(root: Readonly<Record<string, unknown>>): void {
    for (const [key, value] of sorted(root)) {
      // A key without a value keeps its default, such as the --initial-cluster derived from the name.
      if (value !== null) this.#given.add(key);
      const name = key.toLowerCase();
      if (name in sections) {
        this.#readSection(name, value, name === "peer-transport-security" ? "peer-" : "");
        continue;
      }
      const old = value === null ? undefined : oldSpecOf(name);
      if (old !== undefined)
        this.#old.push({ name, source: "key", value: textOf(value, old.kind) });
      const spec = flagTable.get(name);
      if (spec === undefined || spec.ignored || unsaid.has(name)) continue;
      this.#set(name, value, goTypes[name] ?? spec.kind, fieldOf(name));
    }
    // A section that is empty because of lost indentation must not silently turn off peer TLS.
    if (root["peer-transport-security"] === null) {
      throw new UsageError("invalid peer-transport-security", 1);
    }
    if (this.#text.get("self-signed-cert-validity") === "0") {
      this.#text.set("self-signed-cert-validity", "1");
    }
  }

  #readSection(path: string, value: unknown, prefix: string): void {
    if (value === null) return;
    if (typeof value !== "object" || Array.isArray(value)) {
      const type = sectionTypes[path] ?? "struct";
      const field = path.includes(".") ? innerFieldOf(path) : fieldOf(path);
      throw unmarshalError(`${kindOf(value)} into Go struct field ${field} of type ${type}`);
    }
    for (const [key, inner] of sorted(value as Readonly<Record<string, unknown>>)) {
      if (prefix !== "") this.#given.add(prefix + key);
      const name = key.toLowerCase();
      const deeper = `${path}.${name}`;
      const entry = sections[path]?.[name];
      if (deeper in sections) this.#readSection(deeper, inner, "");
      else if (entry !== undefined) this.#set(entry[0], inner, entry[1], innerFieldOf(deeper));
    }
  }

  #set(flag: string, value: unknown, type: GoType, field: string): void {
    if (value === null) return;
    const text = textOf(value, type);
    if (text === undefined) {
      if (type === "[]string" && Array.isArray(value)) {
        const item: unknown = value.find((one) => typeof one !== "string");
        throw unmarshalError(`${kindOf(item)} into Go struct field ${field} of type string`);
      }
      const what = isNumber(value) && isNumeric(type) ? `number ${value}` : kindOf(value);
      const goType = flag === "v2-deprecation" ? v2DeprecationType : (typeNames[type] ?? type);
      throw unmarshalError(`${what} into Go struct field ${field} of type ${goType}`);
    }
    if (text === "" && configJsonKeys.has(flag)) this.#given.delete(flag);
    else this.#text.set(flag, text);
  }
}

const isNumber = (value: unknown): value is number | bigint =>
  typeof value === "bigint" || typeof value === "number";
const v2DeprecationType = "config.V2DeprecationEnum";
const typeNames: Readonly<Record<string, string>> = {
  duration: "time.Duration",
  urls: "string",
  strings: "string",
};
const isNumeric = (type: GoType): boolean =>
  type === "duration" || type.startsWith("uint") || type.startsWith("int");
const fieldOf = (path: string): string =>
  `configYAML.${configJsonKeys.has(path.replace(/\..*$/, "")) ? "configJSON" : "Config"}.${path}`;
const sectionTypes: Readonly<Record<string, string>> = {
  "client-transport-security": "embed.securityConfig",
  "peer-transport-security": "embed.securityConfig",
  "discovery-config.client": "clientv3.ConfigSpec",
};
const structs: Readonly<Record<string, string>> = {
  "client-transport-security": "securityConfig",
  "peer-transport-security": "securityConfig",
  "socket-options": "SocketOpts",
  "discovery-config": "DiscoveryConfig",
};
/** A field of a section: Go names the section's struct. */
const innerFieldOf = (path: string): string => {
  const [section = ""] = path.split(".");
  return fieldOf(path).replace("configYAML", structs[section] ?? "configYAML");
};
const sorted = (map: Readonly<Record<string, unknown>>): [string, unknown][] =>
  Object.entries(map).toSorted(([a], [b]) => (a < b ? -1 : a > b ? 1 : 0));
const unmarshalError = (what: string): UsageError =>
  new UsageError(`error unmarshaling JSON: while decoding JSON: json: cannot unmarshal ${what}`, 1);

const limits: Readonly<Record<string, readonly [bigint, bigint]>> = {
  uint: [0n, 2n ** 64n - 1n],
  uint64: [0n, 2n ** 64n - 1n],
  uint32: [0n, 2n ** 32n - 1n],
  int: [-(2n ** 63n), 2n ** 63n - 1n],
  int64: [-(2n ** 63n), 2n ** 63n - 1n],
  duration: [-(2n ** 63n), 2n ** 63n - 1n],
};

/** The value as flag text; undefined when the type does not fit. */
function textOf(value: unknown, type: GoType): string | undefined {
  const range = limits[type];
  if (range !== undefined) {
    // Go's conversion from YAML to JSON writes 1e2 as 100, so it counts as an integer.
    const isWhole = typeof value === "number" && Number.isInteger(value) && Math.abs(value) < 1e21;
    const whole = isWhole ? BigInt(value) : value;
    if (typeof whole !== "bigint" || whole < range[0] || whole > range[1]) return undefined;
    return type === "duration" ? `${whole}ns` : String(whole);
  }
  if (type === "bool") return typeof value === "boolean" ? String(value) : undefined;
  if (type !== "[]string") return typeof value === "string" ? value : undefined;
  const isList = Array.isArray(value) && value.every((item) => typeof item === "string");
  return isList ? value.join(",") : undefined;
}

/** Returns the file's text. Throws UsageError with Go's message. */
function read(path: string): string {
  let bytes: Uint8Array;
  try {
    bytes = readFileSync(path);
  } catch (error) {
    const { code = "", message } = error as NodeJS.ErrnoException;
    if (code === "EISDIR") throw new UsageError(`read ${path}: is a directory`, 1);
    throw new UsageError(`open ${path}: ${errnoTexts[code] ?? message}`, 1);
  }
  return converted(() => yamlText(bytes));
}

/** Loads the YAML parser only when a file is given. */
export async function loadYamlParser(): Promise<(text: string) => unknown> {
  const { yamlValue } = await import("./yaml-document.ts");
  return (text) => converted(() => yamlValue(text));
}

function converted<Value>(convert: () => Value): Value {
  try {
    return convert();
  } catch (error) {
    const why = errorText(error);
    throw new UsageError(`error converting YAML to JSON: ${why}`, 1);
  }
}
