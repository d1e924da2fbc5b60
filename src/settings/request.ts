// The stored form of requests and decisions, which docs/reference/requests.md describes. It is a released
// format: a later release may add a field that this one can safely ignore, and otherwise needs a new version.
import * as v from "valibot";
import { textOf } from "../io/text/index.ts";
import { type Invalid, isObject, jsonOf } from "./stored-json.ts";

export type { Invalid };

export const textLengthMax = 1000;
export const keysMax = 10_000;
/** Version 2 differs only in this limit. A reader of version 1 cannot apply more changes at once. */
const version1KeysMax = 126;

/** A request without changes, which only updates the record of `apply`. */
const recordOnlyVersion = 3;

const versionOf = (changes: readonly unknown[]): 1 | 2 =>
  changes.length <= version1KeysMax ? 1 : 2;

/** How the canary of an approved request had ended, from the worst to the best. `running` is green without a completed hold. */
export const canaryEndings = ["failed", "unconfirmed", "skipped", "running", "passed"] as const;
export type CanaryEnding = (typeof canaryEndings)[number];

/** Who did something, when and why, according to the writer of the key. */
export interface Statement {
  /** Empty if the connection has no user name. */
  readonly by: string;
  readonly time: string;
  readonly reason: string;
  /** The writer confirmed a value that did not fit its application's schema. */
  readonly overridesSchema?: true;
  /** The writer approved a request although its canary had failed. */
  readonly overridesCanary?: true;
  readonly canary?: CanaryEnding | undefined;
}

interface ReplacedKey {
  readonly key: Uint8Array;
  /** The modification revision that the change replaces, or 0 for a new key. */
  readonly replaces: number;
}

/** The run of `quorate apply` that made a request. */
export interface RequestSource {
  readonly app: string;
  /** The environment, or the shared prefix. */
  readonly env: string;
  /** The paths from its working directory. */
  readonly files: readonly string[];
}

export interface ChangeRequest extends Statement {
  readonly source?: RequestSource | undefined;
  /** The entries that the approval merges into the record of `apply`, in that record's format. */
  readonly record?: Uint8Array | undefined;
  /** The keys that differ on purpose, and that the requester means to get another environment's value. */
  readonly named?: readonly string[] | undefined;
  /** An undefined value deletes the key. */
  readonly changes: readonly (ReplacedKey & { readonly value: Uint8Array | undefined })[];
}

interface DecidedRequest extends Statement {
  readonly revision: number;
  /** Its writer according to the record of authors, at the time of the decision. */
  readonly author?: string | undefined;
}

export interface Decision extends Statement {
  readonly outcome: "applied" | "rejected";
  readonly changes: readonly ReplacedKey[];
  /** Undefined for a direct change, and for a request that could not be read. */
  readonly request?: DecidedRequest | undefined;
  /** Set for an undo. A partial one leaves out some keys of the revision. */
  readonly undoes?:
    | { readonly revision: number; readonly isPartial?: true | undefined }
    | undefined;
}

export function bytesField(name: string, bytes: Uint8Array): Record<string, string> {
  const text = textOf(bytes);
  if (text !== undefined) return { [name]: text };
  return { [`${name}Base64`]: Buffer.from(bytes).toString("base64") };
}

const keyFields = ({ key, replaces }: ReplacedKey): object => ({
  ...bytesField("key", key),
  replaces,
});

export function encodeRequest({
  by,
  time,
  reason,
  overridesSchema,
  source,
  record,
  named = [],
  changes,
}: ChangeRequest): Uint8Array {
  const listed = changes.map((change) => ({
    ...keyFields(change),
    ...(change.value === undefined ? { delete: true } : bytesField("value", change.value)),
  }));
  const fields = {
    version: changes.length === 0 ? recordOnlyVersion : versionOf(changes),
    by,
    time,
    reason,
    overridesSchema,
    source,
    ...(record && bytesField("record", record)),
    ...(named.length > 0 && { named }),
    changes: listed,
  };
  return Buffer.from(JSON.stringify(fields));
}

export function encodeDecision({
  outcome,
  by,
  time,
  reason,
  overridesSchema,
  overridesCanary,
  canary,
  request,
  undoes,
  changes,
}: Decision): Uint8Array {
  const fields = {
    version: versionOf(changes),
    outcome,
    by,
    time,
    reason,
    overridesSchema,
    overridesCanary,
    canary,
    request,
    undoes,
    changes: changes.map(keyFields),
  };
  return Buffer.from(JSON.stringify(fields));
}

export const isUtcTime = (time: string): boolean =>
  /^\d{4}-\d\d-\d\dT[\d:.]+Z$/.test(time) && !Number.isNaN(Date.parse(time));

const isBase64 = (text: string): boolean => Buffer.from(text, "base64").toString("base64") === text;

const text = v.pipe(v.string(), v.maxLength(textLengthMax));
const revision = v.pipe(v.number(), v.safeInteger(), v.minValue(0));
const utf8 = v.pipe(
  v.string(),
  v.transform((value): Uint8Array => Buffer.from(value)),
);
const base64 = v.pipe(
  v.string(),
  v.check(isBase64),
  v.transform((value): Uint8Array => Buffer.from(value, "base64")),
);

/** The parts of a record's shape. Bytes are in a field `NAME` as `utf8`, or in `NAMEBase64` as `base64`. */
export const recordFields = { text, revision, utf8, base64 };

const hasOne = (...values: readonly unknown[]): boolean =>
  values.filter((value) => value !== undefined).length === 1;

const needsBytes = (name: string): string =>
  `a change needs either a text in "${name}" or base64 in "${name}Base64"`;

const statementEntries = {
  time: v.pipe(text, v.check(isUtcTime)),
  by: text,
  reason: text,
  overridesSchema: v.optional(v.unknown()),
};

const statementOf = ({
  by,
  time,
  reason,
  overridesSchema,
}: Omit<Statement, "overridesSchema"> & { readonly overridesSchema?: unknown }): Statement => ({
  by,
  time,
  reason,
  ...(overridesSchema === true && { overridesSchema }),
});

const keyEntries = { key: v.optional(utf8), keyBase64: v.optional(base64), replaces: revision };

const decidedChange = v.pipe(
  v.object(keyEntries),
  v.check(({ key, keyBase64 }) => hasOne(key, keyBase64), needsBytes("key")),
  v.transform(({ key, keyBase64, replaces }) => ({ key: (key ?? keyBase64)!, replaces })),
);

/** A deletion is explicit, so that a misspelt field cannot delete a key. */
const requestedChange = v.pipe(
  v.object({
    ...keyEntries,
    value: v.optional(utf8),
    valueBase64: v.optional(base64),
    delete: v.optional(v.unknown()),
  }),
  v.check(({ key, keyBase64 }) => hasOne(key, keyBase64), needsBytes("key")),
  v.check(
    (change) => change.delete === true || hasOne(change.value, change.valueBase64),
    needsBytes("value"),
  ),
  v.check(
    (change) => change.delete !== true || (change.value ?? change.valueBase64) === undefined,
    "a deletion has a value",
  ),
  v.transform(({ key, keyBase64, replaces, value, valueBase64 }) => ({
    key: (key ?? keyBase64)!,
    replaces,
    value: value ?? valueBase64,
  })),
);

/** The length is checked before the items. */
const listOf = <Item extends v.GenericSchema>(item: Item) =>
  v.pipe(v.array(v.unknown()), v.maxLength(keysMax), v.array(item));

const version = v.picklist([1, 2]);
const fitsVersion = (record: { version: number; changes: readonly unknown[] }): boolean =>
  record.version >= versionOf(record.changes);
const needsVersion2 = `it has more than ${version1KeysMax} changes, which needs version 2`;

/** It only helps to find the request again, so a wrong one is ignored. */
const sourceShape = v.fallback(
  v.optional(v.object({ app: v.string(), env: v.string(), files: v.array(v.string()) })),
  undefined,
);

const requestShape = v.pipe(
  v.object({
    version: v.picklist([1, 2, recordOnlyVersion]),
    ...statementEntries,
    source: sourceShape,
    record: v.optional(utf8),
    recordBase64: v.optional(base64),
    named: v.fallback(v.optional(v.array(v.string())), undefined),
    changes: listOf(requestedChange),
  }),
  v.check((record) => fitsVersion(record), needsVersion2),
  v.transform((record): ChangeRequest => ({
    ...statementOf(record),
    ...(record.source && { source: record.source }),
    ...((record.record ?? record.recordBase64) && { record: record.record ?? record.recordBase64 }),
    ...(record.named && { named: record.named }),
    changes: record.changes,
  })),
);

const decidedRequest = v.pipe(
  v.object({ ...statementEntries, revision, author: v.optional(text) }),
  v.transform((record): DecidedRequest => ({
    ...statementOf(record),
    revision: record.revision,
    author: record.author,
  })),
);

const decisionShape = v.pipe(
  v.object({
    version,
    outcome: v.picklist(["applied", "rejected"]),
    ...statementEntries,
    changes: listOf(decidedChange),
    request: v.optional(decidedRequest),
    undoes: v.optional(v.object({ revision, isPartial: v.optional(v.literal(true)) })),
    overridesCanary: v.optional(v.unknown()),
    canary: v.fallback(v.optional(v.picklist(canaryEndings)), undefined),
  }),
  v.check((record) => fitsVersion(record), needsVersion2),
  v.transform(
    ({ outcome, changes, request, undoes, overridesCanary, canary, ...statement }): Decision => ({
      ...statementOf(statement),
      ...(overridesCanary === true && { overridesCanary }),
      ...(canary && { canary }),
      ...(undoes && { undoes }),
      outcome,
      changes,
      request,
    }),
  ),
);

const shortText = `a text of at most ${textLengthMax} characters`;
const expected: Readonly<Record<string, string>> = {
  by: shortText,
  reason: shortText,
  author: shortText,
  time: "a time in UTC",
  outcome: '"applied" or "rejected"',
  changes: `a list of at most ${keysMax} changes`,
  request: "valid",
  undoes: "valid",
  isPartial: "true",
  revision: "a revision",
  replaces: "a revision",
  key: "a text",
  value: "a text",
  record: "a text",
};

/** The library's own messages quote the value, so only those of our checks of a whole object are used. */
function problemOf({ type, path, message }: v.BaseIssue<unknown>): string {
  const field = path?.at(-1)?.key;
  if (field === "version")
    return "its format has an unknown version, so it may need a later release";
  if (typeof field === "string") return `"${field}" is not ${expected[field] ?? "base64"}`;
  return type === "check" ? message : "a change is not a JSON object";
}

export function parseRecord<Parsed>(
  bytes: Uint8Array,
  shape: v.GenericSchema<unknown, Parsed>,
): Parsed | Invalid {
  const json = jsonOf(textOf(bytes) ?? "");
  if (json === undefined) return { problem: "its value is not JSON" };
  if (!isObject(json)) return { problem: "its value is not a JSON object" };
  const result = v.safeParse(shape, json, { abortEarly: true });
  return result.success ? result.output : { problem: problemOf(result.issues[0]) };
}

export const parseRequest = (bytes: Uint8Array): ChangeRequest | Invalid =>
  parseRecord(bytes, requestShape);

export const parseDecision = (bytes: Uint8Array): Decision | Invalid =>
  parseRecord(bytes, decisionShape);
