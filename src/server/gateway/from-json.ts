// Converts JSON to protobuf bytes, like protojson.Unmarshal with DiscardUnknown. It has the same order of
// checks and the same errors (encoding/protojson/decode.go). As in Go, fields are ordered by number and
// zero values are omitted.
import { runToEnd } from "../../base/index.ts";
import {
  enumDescriptors,
  type FieldDescriptor,
  type MessageDescriptor,
} from "../../core/proto/index.ts";
import { JsonTokens, type TokenKind } from "./json-tokens.ts";
import { descriptorOf } from "./message-shape.ts";
import { flatten, joined, lengthField, varint, varintField, type WirePart } from "./wire-tree.ts";
import { integerOf, integerRanges } from "./json-numbers.ts";

const utf8 = new TextEncoder();

/** Bytes of JSON parsed in one step. */
const stepBytes = 128 * 1024;

/** One JSON value as a message of the type; throws JsonError. */
export const fromJson = (type: string, json: Uint8Array): Uint8Array =>
  runToEnd(fromJsonInSteps(type, json));

/** Converts in steps, yielding every 1 to 2 ms. */
export function* fromJsonInSteps(type: string, json: Uint8Array): Generator<void, Uint8Array> {
  const tokens = new JsonTokens(json);
  tokens.pauseAt = stepBytes;
  const message = yield* readMessage(descriptorOf(type), tokens);
  return yield* flatten(message);
}

type Reading<Result> = Generator<void, Result>;

/** Fields under both names they have in JSON. */
const fieldsByName = new Map<MessageDescriptor, ReadonlyMap<string, FieldDescriptor>>();

function fieldsOf(descriptor: MessageDescriptor): ReadonlyMap<string, FieldDescriptor> {
  let fields = fieldsByName.get(descriptor);
  if (fields === undefined) {
    fields = new Map([
      ...descriptor.fields.map((field) => [field.name, field] as const),
      ...descriptor.fields.map((field) => [field.jsonName, field] as const),
    ]);
    fieldsByName.set(descriptor, fields);
  }
  return fields;
}

const snakeCase = (property: string): string =>
  property.replaceAll(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);

function* readMessage(descriptor: MessageDescriptor, tokens: JsonTokens): Reading<WirePart> {
  if (tokens.read() !== "{") throw tokens.unexpected();
  const fields = fieldsOf(descriptor);
  const found: { number: number; part: WirePart }[] = [];
  // Use an array: a message has few fields, so searching it is faster than building a set.
  const seen: number[] = [];
  let seenOneofs: Set<string> | undefined;
  while (tokens.read() !== "}") {
    const { start } = tokens;
    if (start >= tokens.pauseAt) {
      tokens.pauseAt = start + stepBytes;
      yield;
    }
    const field = fields.get(tokens.text());
    if (field === undefined) {
      tokens.skip();
      continue;
    }
    if (seen.includes(field.number)) throw tokens.error(start, `duplicate field ${tokens.raw}`);
    seen.push(field.number);
    if (tokens.peek() === "null") {
      tokens.read();
      continue;
    }
    if (field.oneof !== "") {
      seenOneofs ??= new Set();
      if (seenOneofs.has(field.oneof)) {
        const oneof = `${descriptor.fullName}.${snakeCase(field.oneof)}`;
        throw tokens.error(start, `error parsing ${tokens.raw}, oneof ${oneof} is already set`);
      }
      seenOneofs.add(field.oneof);
    }
    const part = yield* field.repeated ? readList(field, tokens) : readSingular(field, tokens);
    if (part !== undefined) found.push({ number: field.number, part });
  }
  if (found.length > 1) found.sort((a, b) => a.number - b.number);
  return joined(found.map(({ part }) => part));
}

const isMessage = ({ kind }: FieldDescriptor): boolean => kind === "message" || kind === "raw";

function* readSingular(field: FieldDescriptor, tokens: JsonTokens): Reading<WirePart | undefined> {
  if (isMessage(field)) {
    return lengthField(field.number, yield* readMessage(descriptorOf(field.type), tokens));
  }
  const token = tokens.read();
  const isLong = field.kind === "bytes" && token === "string" && tokens.isLong;
  const long = isLong ? yield* tokens.longBytes() : undefined;
  const value = long ?? validScalar(field, token, tokens);
  if (value === undefined) return undefined;
  const isZero = typeof value === "bigint" ? value === 0n : value.length === 0;
  if (isZero && field.oneof === "") return undefined;
  return scalarField(field.number, value);
}

const scalarField = (number: number, value: bigint | Uint8Array): WirePart =>
  typeof value === "bigint" ? varintField(number, value) : lengthField(number, value);

function* readList(field: FieldDescriptor, tokens: JsonTokens): Reading<WirePart | undefined> {
  if (tokens.read() !== "[") throw tokens.unexpected();
  const parts: WirePart[] = [];
  const packed: Uint8Array[] = [];
  while (tokens.peek() !== "]") {
    if (isMessage(field)) {
      parts.push(lengthField(field.number, yield* readMessage(descriptorOf(field.type), tokens)));
      continue;
    }
    const value = validScalar(field, tokens.read(), tokens);
    if (typeof value === "bigint") packed.push(varint(value));
    else if (value !== undefined) parts.push(lengthField(field.number, value));
  }
  tokens.read();
  if (packed.length > 0) parts.push(lengthField(field.number, joined(packed)));
  return parts.length === 0 ? undefined : joined(parts);
}

/** What protobuf calls the field's kind. */
const kindName = ({ kind, type }: FieldDescriptor): string => (kind === "enum" ? "enum" : type);

/**
 * Returns numbers, enums and booleans as bigints, and strings and bytes as octets. Undefined means
 * that the field is omitted.
 */
function validScalar(
  field: FieldDescriptor,
  token: TokenKind,
  tokens: JsonTokens,
): bigint | Uint8Array | undefined {
  const value = scalarOf(field, token, tokens);
  if (value !== "invalid") return value;
  const what = `invalid value for ${kindName(field)} field ${field.jsonName}: ${tokens.raw}`;
  throw tokens.error(tokens.start, what);
}

function scalarOf(
  field: FieldDescriptor,
  token: TokenKind,
  tokens: JsonTokens,
): bigint | Uint8Array | undefined | "invalid" {
  switch (field.kind) {
    case "bool":
      return token === "bool" ? BigInt(tokens.raw === "true") : "invalid";
    case "string":
      return token === "string" ? utf8.encode(tokens.text()) : "invalid";
    case "bytes":
      if (token !== "string") return "invalid";
      return bytesOf(tokens.text()) ?? "invalid";
    case "enum": {
      if (token === "number") return integerOf(tokens.raw, integerRanges["int32"]!) ?? "invalid";
      if (token !== "string") return "invalid";
      // With DiscardUnknown, an unknown enum name counts as no value.
      const name = tokens.text();
      const { values } = enumDescriptors[field.type]!;
      return Object.hasOwn(values, name) ? BigInt(values[name]!) : undefined;
    }
    case "message":
    case "raw":
      return "invalid";
    case "int32":
    case "uint32":
    case "int64":
    case "uint64":
    case "id64": {
      const range = integerRanges[field.type]!;
      if (token === "number") return integerOf(tokens.raw, range) ?? "invalid";
      if (token !== "string") return "invalid";
      const text = tokens.text();
      return text.trim() === text ? (integerOf(text, range) ?? "invalid") : "invalid";
    }
  }
}

/**
 * Standard or URL-safe base64, padded or not (protojson's unmarshalBytes with Go's decoder). Node's
 * decoder skips invalid characters, so its result is then too short.
 */
function bytesOf(text: string): Uint8Array | undefined {
  const isUrl = text.includes("-") || text.includes("_");
  if (isUrl && (text.includes("+") || text.includes("/"))) return undefined;
  const isPadded = text.length % 4 === 0;
  // Go's decoder skips line breaks.
  const isBroken = text.includes("\n") || text.includes("\r");
  const plain = isBroken ? text.replaceAll(/[\r\n]/g, "") : text;
  if (isPadded && plain.length % 4 !== 0) return undefined;
  const padding = isPadded ? paddingOf(plain) : 0;
  const length = plain.length - padding;
  if (length % 4 === 1) return undefined;
  const body = padding === 0 ? plain : plain.slice(0, length);
  const bytes = Buffer.from(body, "base64");
  return bytes.length === Math.floor((length * 3) / 4) ? bytes : undefined;
}

/** Counts the `=` characters at the end, up to two. */
function paddingOf(text: string): number {
  if (!text.endsWith("=")) return 0;
  return text.endsWith("==") ? 2 : 1;
}
