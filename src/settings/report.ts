// The format of a report, which docs/reference/render.md describes for users.
import { createHash } from "node:crypto";
import { encodeUtf8, escapeForTerminal, hasPrefix } from "../base/index.ts";
import { textOf } from "../io/text/index.ts";
import { type EnvironmentName, folderOf } from "./application-keys.ts";
import type { Source } from "./layers.ts";

/** A report's key is this prefix, the machine's name, a slash, and an ID that each process chooses. */
export const reportsPrefix = "_quorate/delivery/";
/** Limits the required fields. The optional ones may take as much again. */
const reportBytesMax = 8192;
const nameLengthMax = 128;
const allowHashesMax = 256;
const formatVersion = 1;
const prefixBytes = encodeUtf8(reportsPrefix);

/** The part of a report that stays the same while the process runs. */
export interface Renderer {
  readonly name: string;
  /** The host name and the absolute path tell apart renderers that have the same name. */
  readonly host: string;
  readonly file: string;
  readonly prefixes: readonly string[];
  /** The sources of the format raw are keys. A report must not name a key, so it has their hashes. */
  readonly keyHashes: readonly string[];
  /** These three decide which keys have the same name. Renderers of 0.7.0 do not report them. */
  readonly format?: string;
  readonly separator?: string;
  readonly keepsCase?: boolean;
  /** Only with `--allow`: the hash of each entry, or null in a stored report if there are too many. */
  readonly allowHashes?: readonly string[] | null | undefined;
  /** Only with `--allow`, which is compared with the names after this is put before them. */
  readonly envPrefix?: string;
}

/** Why a render left the file as it was. Delivery reports contain these codes, so they must not change. */
export const staleCodes = [
  "unreachable",
  "read-refused",
  "no-keys",
  "invalid-settings",
  "check-failed",
  "write-failed",
] as const;
export type StaleCode = (typeof staleCodes)[number];

/** What a machine in a canary group says about the group's canary. */
export interface CanaryReport {
  readonly group: string;
  /** The modification revision of the request, or 0 if none is known. Its ID would name keys. */
  readonly revision: number;
  /** docs/reference/render.md lists the states. A report of a later version may have another. */
  readonly state: string;
}

/** Returns true if the machine's program has the requested values, or may have them. */
export const hasTakenCanary = ({ state }: CanaryReport): boolean =>
  ["pending", "delivered", "skipped", "overridden"].includes(state);

export interface DeliveryState {
  /** All changes up to this revision are in the file, and its reload has succeeded. 0 if none is known to be. */
  readonly revision: number;
  /** The delivered content has been the same since this revision. */
  readonly contentRevision: number;
  /** The number of keys that each source had at `revision`. */
  readonly keyCounts?: readonly number[] | undefined;
  /** One of `staleCodes`. A report of a later version may have another code. */
  readonly stale: string | null;
  readonly reloadFailed: boolean;
  /** Only for a machine in a canary group. The other fields describe the stored keys, without the canary. */
  readonly canary?: CanaryReport | undefined;
}

export interface Report extends Renderer, DeliveryState {
  /** True in the last report of a process that was asked to stop. */
  readonly stopped: boolean;
}

/** What a program reports as its `file`, which no absolute path looks like. */
export const programFileOf = (sources: readonly Source[]): string =>
  `settings(${sources.map(({ key }) => key).join(", ")})`;

export const isProgram = ({ file }: Renderer): boolean => file.startsWith("settings(");

export const isFailing = ({ stale, reloadFailed }: DeliveryState): boolean =>
  stale !== null || reloadFailed;

export const hashOfKey = (key: Uint8Array | string): string =>
  createHash("sha256").update(key).digest("hex");

export const isReportKey = (key: Uint8Array): boolean => hasPrefix(key, prefixBytes);

export function rendererOf(
  place: Pick<Renderer, "name" | "host" | "file">,
  sources: readonly Source[],
): Renderer {
  const keysOf = (kind: Source["kind"]): string[] =>
    sources.filter((source) => source.kind === kind).map(({ key }) => key);
  return { ...place, prefixes: keysOf("prefix"), keyHashes: keysOf("key").map(hashOfKey) };
}

export function encodeReport(report: Report): string {
  const isTooLong = (report.allowHashes?.length ?? 0) > allowHashesMax;
  const allowHashes = isTooLong ? null : report.allowHashes;
  return JSON.stringify({ version: formatVersion, ...report, allowHashes });
}

export const nameRule = `It may have up to ${nameLengthMax} ASCII letters, digits and "_.:@-", with single slashes between them`;

export const isName = (name: string): boolean =>
  name.length <= nameLengthMax && /^[\w.:@-]+(?:\/[\w.:@-]+)*$/.test(name);

/** Returns the reason if this renderer must not write reports. `option` is what the user has given the name to. */
export function whyCannotReport(
  renderer: Renderer,
  sources: readonly Source[],
  option = "--report",
): string | undefined {
  if (!isName(renderer.name))
    return `${option} needs a name for this machine, such as web1 or prod/web1. ${nameRule}`;
  // The reports of others count too, because two renderers could trigger each other.
  const overlapping = sources.find(
    ({ kind, key }) =>
      key.startsWith(reportsPrefix) || (kind === "prefix" && reportsPrefix.startsWith(key)),
  );
  if (overlapping !== undefined)
    return (
      `${option} cannot be used with "${escapeForTerminal(overlapping.key)}", because reports are stored ` +
      `below ${reportsPrefix}. Each report would cause another update`
    );
  const longest = encodeReport({
    ...renderer,
    revision: Number.MAX_SAFE_INTEGER,
    contentRevision: Number.MAX_SAFE_INTEGER,
    stale: "invalid-settings",
    reloadFailed: false,
    stopped: false,
  });
  if (Buffer.byteLength(longest) > reportBytesMax)
    return "the report would be larger than 8 KiB. Use fewer or shorter prefixes";
  return undefined;
}

const isString = (value: unknown): value is string => typeof value === "string";
const isBoolean = (value: unknown): value is boolean => typeof value === "boolean";
const isSources = (value: unknown): boolean =>
  Array.isArray(value) && value.every((item) => isString(item) && item !== "");
const isCount = (value: unknown): boolean => Number.isSafeInteger(value) && Number(value) >= 0;

function isCanaryReport(value: unknown): boolean {
  const { group, revision, state } = Object(value) as Record<string, unknown>;
  return isString(group) && isName(group) && isCount(revision) && isString(state);
}

const fieldRules: Readonly<Record<keyof Report, (value: unknown) => boolean>> = {
  name: (value) => isString(value) && isName(value),
  host: isString,
  file: isString,
  prefixes: isSources,
  keyHashes: isSources,
  revision: isCount,
  contentRevision: isCount,
  stale: (value) => value === null || isString(value),
  reloadFailed: isBoolean,
  stopped: isBoolean,
  format: (value) => value === undefined || isString(value),
  separator: (value) => value === undefined || (isString(value) && value !== ""),
  keepsCase: (value) => value === undefined || isBoolean(value),
  allowHashes: (value) => value === undefined || value === null || isSources(value),
  canary: (value) => value === undefined || isCanaryReport(value),
  envPrefix: (value) => value === undefined || isString(value),
  keyCounts: (value) => value === undefined || (Array.isArray(value) && value.every(isCount)),
};

export const isReport = (fields: object): fields is Report =>
  Object.entries(fieldRules).every(([name, isValid]) => isValid(Reflect.get(fields, name)));

function parseObject(bytes: Uint8Array): Record<string, unknown> {
  try {
    return Object(JSON.parse(textOf(bytes) ?? "")) as Record<string, unknown>;
  } catch {
    return {};
  }
}

/** The fields of a stored key that decide whether it is a valid report. */
export interface StoredReport {
  readonly keyBytes: Uint8Array;
  readonly bytes: Uint8Array;
  readonly lease: bigint;
  readonly modRevision: number;
}

/** Returns undefined if the key is not a valid report. Fields that a later version adds are ignored. */
export function decodeReport(stored: StoredReport): Report | undefined {
  // A copy without a lease, such as an imported one, would stand for a running renderer forever.
  if (stored.lease === 0n || stored.bytes.length > 2 * reportBytesMax) return undefined;
  const report = parseObject(stored.bytes);
  if (report["version"] !== formatVersion || !isReport(report)) return undefined;
  // The name must match the key, because permissions protect only the key and anybody could write
  // any name.
  const folder = textOf(stored.keyBytes)?.replace(/\/[^/]+$/, "");
  if (folder !== reportsPrefix + report.name) return undefined;
  // Nobody can have delivered a revision before it existed.
  return report.revision < stored.modRevision ? report : undefined;
}

/** A machine of the environment needs readwrite on this prefix. */
export const statusesPrefixOf = (name: EnvironmentName): string => reportsPrefix + folderOf(name);
