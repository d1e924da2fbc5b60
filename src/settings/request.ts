// The stored form of requests and decisions, which docs/reference/requests.md describes. It is a released
// format: a later release may add a field that this one can safely ignore, and otherwise needs a new version.
import { textOf } from "../io/text/index.ts";

const version = 1;
export const textLengthMax = 1000;
/** etcd allows 128 operations in a transaction, and an approval also deletes the request and writes the decision. */
export const keysMax = 126;

/** Who did something, when and why, according to the writer of the key. */
export interface Statement {
  /** Empty if the connection has no user name. */
  readonly by: string;
  readonly time: string;
  readonly reason: string;
  /** The writer confirmed a value that did not fit its application's schema. */
  readonly overridesSchema?: true;
}

interface ReplacedKey {
  readonly key: Uint8Array;
  /** The modification revision that the change replaces, or 0 for a new key. */
  readonly replaces: number;
}

export interface ChangeRequest extends Statement {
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
}

/** Why a value is not a valid record. The text quotes nothing from the value. */
export interface Invalid {
  readonly problem: string;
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
  changes,
}: ChangeRequest): Uint8Array {
  const listed = changes.map((change) => ({
    ...keyFields(change),
    ...(change.value === undefined ? { delete: true } : bytesField("value", change.value)),
  }));
  return Buffer.from(
    JSON.stringify({ version, by, time, reason, overridesSchema, changes: listed }),
  );
}

export function encodeDecision({
  outcome,
  by,
  time,
  reason,
  overridesSchema,
  request,
  changes,
}: Decision): Uint8Array {
  const fields = {
    version,
    outcome,
    by,
    time,
    reason,
    overridesSchema,
    request,
    changes: changes.map(keyFields),
  };
  return Buffer.from(JSON.stringify(fields));
}

type Fields = Readonly<Record<string, unknown>>;

class FormatError extends Error {}

function fieldsOf(value: unknown, what: string): Fields {
  if (typeof value === "object" && value !== null && !Array.isArray(value)) return value as Fields;
  throw new FormatError(`${what} is not a JSON object`);
}

function readText(fields: Fields, name: string): string {
  const text = fields[name];
  if (typeof text === "string" && text.length <= textLengthMax) return text;
  throw new FormatError(`"${name}" is not a text of at most ${textLengthMax} characters`);
}

export function readRevision(fields: Fields, name: string): number {
  const revision = fields[name];
  if (typeof revision === "number" && Number.isSafeInteger(revision) && revision >= 0)
    return revision;
  throw new FormatError(`"${name}" is not a revision`);
}

export function readBytes(fields: Fields, name: string, subject = "a change"): Uint8Array {
  const text = fields[name];
  const base64 = fields[`${name}Base64`];
  if (typeof text === "string" && base64 === undefined) return Buffer.from(text);
  if (typeof base64 === "string" && text === undefined) {
    const bytes = Buffer.from(base64, "base64");
    if (bytes.toString("base64") === base64) return bytes;
  }
  throw new FormatError(`${subject} needs either a text in "${name}" or base64 in "${name}Base64"`);
}

export const isUtcTime = (time: string): boolean =>
  /^\d{4}-\d\d-\d\dT[\d:.]+Z$/.test(time) && !Number.isNaN(Date.parse(time));

function readStatement(fields: Fields): Statement {
  const time = readText(fields, "time");
  if (!isUtcTime(time)) throw new FormatError('"time" is not a time in UTC');
  return {
    by: readText(fields, "by"),
    time,
    reason: readText(fields, "reason"),
    ...(fields["overridesSchema"] === true && { overridesSchema: true }),
  };
}

function readChanges({ changes }: Fields): Fields[] {
  if (!Array.isArray(changes) || changes.length > keysMax)
    throw new FormatError(`"changes" is not a list of at most ${keysMax} changes`);
  return changes.map((change) => fieldsOf(change, "a change"));
}

const readKey = (change: Fields): ReplacedKey => ({
  key: readBytes(change, "key"),
  replaces: readRevision(change, "replaces"),
});

/** A deletion is explicit, so that a misspelt field cannot delete a key. */
function readValue(change: Fields): Uint8Array | undefined {
  if (change["delete"] !== true) return readBytes(change, "value");
  if ("value" in change || "valueBase64" in change) throw new FormatError("a deletion has a value");
  return undefined;
}

export function parseRecord<Parsed>(
  bytes: Uint8Array,
  read: (fields: Fields) => Parsed,
): Parsed | Invalid {
  try {
    const fields = fieldsOf(JSON.parse(textOf(bytes) ?? ""), "its value");
    if (fields["version"] === version) return read(fields);
    return { problem: `its format is not version ${version}, so it may need a later release` };
  } catch (error) {
    if (error instanceof SyntaxError) return { problem: "its value is not JSON" };
    if (error instanceof FormatError) return { problem: error.message };
    throw error;
  }
}

export const parseRequest = (bytes: Uint8Array): ChangeRequest | Invalid =>
  parseRecord(bytes, (fields) => ({
    ...readStatement(fields),
    changes: readChanges(fields).map((change) => ({
      ...readKey(change),
      value: readValue(change),
    })),
  }));

const readDecidedRequest = (fields: Fields): DecidedRequest => ({
  ...readStatement(fields),
  revision: readRevision(fields, "revision"),
  author: "author" in fields ? readText(fields, "author") : undefined,
});

export const parseDecision = (bytes: Uint8Array): Decision | Invalid =>
  parseRecord(bytes, (fields): Decision => {
    const { outcome, request } = fields;
    if (outcome !== "applied" && outcome !== "rejected")
      throw new FormatError('"outcome" is neither "applied" nor "rejected"');
    return {
      ...readStatement(fields),
      outcome,
      changes: readChanges(fields).map(readKey),
      request:
        request === undefined ? undefined : readDecidedRequest(fieldsOf(request, '"request"')),
    };
  });
