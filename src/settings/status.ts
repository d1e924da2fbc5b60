// The format of a status, which docs/reference/machines.md describes for users.
import { createHash } from "node:crypto";
import * as v from "valibot";
import { encodeUtf8, escapeForTerminal, hasPrefix } from "../base/index.ts";
import { type EnvironmentName, folderOf } from "./application-keys.ts";
import type { Source } from "./layers.ts";
import { parseObject } from "./stored-json.ts";

export const reportsPrefix = "_quorate/delivery/";
const statusBytesMax = 64 * 1024;
const sourcesBytesMax = 8192;
const nameLengthMax = 128;
const allowHashesMax = 256;
const version = 2;
const prefixBytes = encodeUtf8(reportsPrefix);

/** A machine of the environment needs readwrite on this prefix. */
export const statusesPrefixOf = (name: EnvironmentName): string => reportsPrefix + folderOf(name);

export const isReportKey = (key: Uint8Array): boolean => hasPrefix(key, prefixBytes);

/** Why a machine has kept what it had. Statuses contain these codes, so they must not change. */
export const staleCodes = [
  "unreachable",
  "read-refused",
  "no-definition",
  "no-keys",
  "invalid-settings",
  "check-failed",
  "write-failed",
  // These two are only the states of a canary.
  "went-back",
  "held",
] as const;
export type StaleCode = (typeof staleCodes)[number];

export const nameRule = `It may have up to ${nameLengthMax} ASCII letters, digits and "_.:@-", with single slashes between them`;

export const isName = (name: string): boolean =>
  name.length <= nameLengthMax && /^[\w.:@-]+(?:\/[\w.:@-]+)*$/.test(name);

/** The name of a machine that was given none. */
export const nameOfHost = (host: string): string =>
  host.replaceAll(/[^\w.:@-]/g, "-").slice(0, nameLengthMax) || "localhost";

const count = v.pipe(v.number(), v.safeInteger(), v.minValue(0));
const name = v.pipe(v.string(), v.check(isName));
const texts = v.pipe(v.array(v.string()), v.readonly());

const identityShape = v.object({
  /** A file outlasts its process, and a program's object does not. */
  kind: v.picklist(["file", "program"]),
  name,
  /** The host name and the file tell apart processes that have the same name. */
  host: v.string(),
  file: v.string(),
});

const readingShape = v.object({
  prefixes: texts,
  /** The sources of the format raw are keys. A status must not name a key, so it has their hashes. */
  keyHashes: texts,
  /** These three decide which keys have the same name. */
  format: v.string(),
  separator: v.pipe(v.string(), v.nonEmpty()),
  keepsCase: v.boolean(),
  /** Only with `--allow`: the hash of each entry, or null in a stored status if there are too many. */
  allowHashes: v.nullish(texts),
  envPrefix: v.optional(v.string()),
  /** With these, a review can render as the machine does. Only a machine with variables has them. */
  refusesExpansion: v.optional(v.boolean()),
  /** The hash of each name in `--allow-runtime`. */
  runtimeHashes: v.optional(texts),
  /** The variables go into a program's environment, which accepts more values than a file. */
  isEnvironment: v.optional(v.boolean()),
});

const canaryShape = v.object({
  group: v.optional(name),
  /** The modification revision of the request that the process last found, or 0. Its ID would name keys. */
  revision: count,
  /** What came of that request. A later version may have other states. */
  state: v.string(),
  /** The revision of the request whose values the program has, or may have. Otherwise 0. */
  holds: count,
});

/** How far a machine has come with the newest settings. Statuses contain these codes, so they must not change. */
const rolloutSteps = [
  "waiting",
  "queued",
  "trying",
  "starting",
  "healthy",
  "unhealthy",
  "went-back",
  "still-down",
  "held",
  "no-turn",
  "needs-restart",
] as const;
export type RolloutStep = (typeof rolloutSteps)[number];

const rolloutShape = v.object({
  /** A step of a later version counts as waiting. */
  step: v.fallback(v.picklist(rolloutSteps), "waiting"),
  /** The read that the step is about. It tells a failure of the current settings from an earlier one. */
  revision: count,
  keyCounts: v.pipe(v.array(count), v.readonly()),
  /** The modification revision of the attempt that holds the settings back. */
  attempt: v.optional(count),
});

const stateShape = v.object({
  ...readingShape.entries,
  /** All changes up to this revision are in the file, and its reload has succeeded. 0 if none is known to be. */
  revision: count,
  /** The delivered content has been the same since this revision. */
  contentRevision: count,
  /** The number of keys that each source had at `revision`. */
  keyCounts: v.pipe(v.array(count), v.readonly()),
  /** One of `staleCodes`. A later version may have other codes. */
  stale: v.nullable(v.string()),
  reloadFailed: v.boolean(),
  /** Only if the process can take a canary. The other fields describe the stored keys. */
  canary: v.optional(canaryShape),
  /** Only if the process checks its program's health, or has started a program that lacks a change. */
  rollout: v.optional(rolloutShape),
});

const statusShape = v.object({
  ...identityShape.entries,
  ...stateShape.entries,
  /** The ID of the cluster whose revisions these are. */
  cluster: v.string(),
  /** True in the last status of a process that was asked to stop. */
  stopped: v.boolean(),
  /** True in the last status of `run` if its program has failed, and nobody had asked it to stop. */
  exited: v.optional(v.boolean()),
});

/** Who a process is. */
export type Identity = Readonly<v.InferOutput<typeof identityShape>>;
/** What a process reads, and how. */
export type Reading = Readonly<v.InferOutput<typeof readingShape>>;
export type CanaryReport = Readonly<v.InferOutput<typeof canaryShape>>;
export type RolloutReport = Readonly<v.InferOutput<typeof rolloutShape>>;
export type DeliveryState = Readonly<v.InferOutput<typeof stateShape>>;
export type Status = Readonly<v.InferOutput<typeof statusShape>>;

/** Returns true if the process means to have the requested values. */
export const hasTakenCanary = ({ state }: Pick<CanaryReport, "state">): boolean =>
  ["pending", "delivered", "skipped", "overridden"].includes(state);

export const hashOfKey = (key: Uint8Array | string): string =>
  createHash("sha256").update(key).digest("hex");

export function reportedSourcesOf(
  sources: readonly Source[],
): Pick<Reading, "prefixes" | "keyHashes"> {
  const keysOf = (kind: Source["kind"]): string[] =>
    sources.filter((source) => source.kind === kind).map(({ key }) => key);
  return { prefixes: keysOf("prefix"), keyHashes: keysOf("key").map(hashOfKey) };
}

export function encodeStatus(status: Status): string {
  const isTooLong = (status.allowHashes?.length ?? 0) > allowHashesMax;
  return JSON.stringify({ version, ...status, allowHashes: isTooLong ? null : status.allowHashes });
}

/** Returns undefined if it is not a valid status. Fields that a later version adds are ignored. */
export function parseStatus(bytes: Uint8Array): Status | undefined {
  if (bytes.length > statusBytesMax) return undefined;
  const parsed = parseObject(bytes);
  if ("problem" in parsed || parsed.fields["version"] !== version) return undefined;
  const result = v.safeParse(statusShape, parsed.fields, { abortEarly: true });
  return result.success ? result.output : undefined;
}

const sourcesShape = v.pick(readingShape, ["prefixes", "keyHashes"]);

/** What a status of another version says that its process reads, if it says so in the same way. */
export function parseReportedSources(
  bytes: Uint8Array,
): Pick<Reading, "prefixes" | "keyHashes"> | undefined {
  const parsed = bytes.length > statusBytesMax ? undefined : parseObject(bytes);
  const result = v.safeParse(sourcesShape, parsed && "fields" in parsed && parsed.fields);
  return result.success ? result.output : undefined;
}

/** Returns the reason if this machine must not write a status. `option` is what the user has given the name to. */
export function whyCannotReport(
  machine: string,
  sources: readonly Source[],
  option: string,
): string | undefined {
  if (!isName(machine))
    return `${option} needs a name for this machine, such as web1 or prod/web1. ${nameRule}`;
  // The statuses of others count too, because two machines could trigger each other.
  const overlapping = sources.find(
    ({ kind, key }) =>
      key.startsWith(reportsPrefix) || (kind === "prefix" && reportsPrefix.startsWith(key)),
  );
  if (overlapping !== undefined)
    return (
      `${option} cannot be used with "${escapeForTerminal(overlapping.key)}", because reports are stored ` +
      `below ${reportsPrefix}. Each report would cause another update`
    );
  if (Buffer.byteLength(JSON.stringify(reportedSourcesOf(sources))) > sourcesBytesMax)
    return "the report would be larger than 8 KiB. Use fewer or shorter prefixes";
  return undefined;
}
