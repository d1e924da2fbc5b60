// Converts protobuf messages to JSON as etcd's gateway does: field names from the .proto files, zero
// values omitted, and 64-bit numbers as strings. It omits the random spaces that Go's protojson adds.
import { escapeHtml, id64Signed } from "../../base/index.ts";
import {
  enumDescriptors,
  type FieldDescriptor,
  type MessageDescriptor,
} from "../../core/proto/index.ts";
import { JsonBytes } from "../../io/json-bytes/index.ts";
import { JsonWriter } from "./json-writer.ts";
import { descriptorOf } from "./message-shape.ts";

type Fields = Readonly<Record<string, unknown>>;

const bytesExpected = 64 * 1024;
/** One writer serves all messages that are converted in a single step. */
let writer: JsonWriter | undefined;

/** Converts an encoded message to JSON. With `isLine`, it is escaped as a line of a stream. */
export function toJson(type: string, bytes: Uint8Array, isLine = false): string {
  writer ??= new JsonWriter(new JsonBytes(bytesExpected));
  writer.begin(type, bytes.length, isLine);
  writer.push(bytes);
  const { json, isOdd } = writer;
  const text = json.takeText();
  if (!isOdd) return text;
  const decoded = decodedToJson(type, bytes);
  return isLine ? escapeHtml(decoded) : decoded;
}

/** Converts through a decoded object, for messages whose fields are out of order. */
export function decodedToJson(type: string, bytes: Uint8Array): string {
  const descriptor = descriptorOf(type);
  return messageJson(descriptor, descriptor.decode(bytes) as Fields);
}

function messageJson(descriptor: MessageDescriptor, message: Fields): string {
  const fields: string[] = [];
  for (const field of descriptor.fields) {
    const value = valueOf(field, message);
    if (value === undefined || (field.oneof === "" && isZero(field, value))) continue;
    fields.push(`"${field.name}":${fieldJson(field, value)}`);
  }
  return `{${fields.join(",")}}`;
}

function valueOf(field: FieldDescriptor, message: Fields): unknown {
  if (field.oneof === "") return message[field.property];
  const chosen = message[field.oneof] as { case: string; value: unknown } | undefined;
  return chosen?.case === field.property ? chosen.value : undefined;
}

/** Sub-messages are either there or undefined; empty bytes, lists and texts have no length. */
function isZero({ kind, repeated }: FieldDescriptor, value: unknown): boolean {
  if (kind === "raw" && !repeated) return false;
  if (value === 0 || value === 0n || value === false) return true;
  return (
    (typeof value === "string" || value instanceof Uint8Array || Array.isArray(value)) &&
    value.length === 0
  );
}

function fieldJson(field: FieldDescriptor, value: unknown): string {
  if (!field.repeated) return scalarJson(field, value);
  return `[${(value as readonly unknown[]).map((item) => scalarJson(field, item)).join(",")}]`;
}

function scalarJson(field: FieldDescriptor, value: unknown): string {
  switch (field.kind) {
    case "message":
      return messageJson(descriptorOf(field.type), value as Fields);
    case "raw":
      return decodedToJson(field.type, value as Uint8Array);
    case "bytes": {
      const { buffer, byteOffset, byteLength } = value as Uint8Array;
      return `"${Buffer.from(buffer, byteOffset, byteLength).toString("base64")}"`;
    }
    case "string":
      return JSON.stringify(value);
    case "enum":
      return enumJson(field.type, value as number);
    case "int64":
    case "uint64":
    case "id64":
      return `"${wholeText(value as number | bigint, field.type)}"`;
    case "bool":
    case "int32":
    case "uint32":
      return String(value);
  }
}

/** Numbers beyond the safe integer range were decoded as ±Infinity. */
function wholeText(value: number | bigint, type: string): string {
  if (value === Infinity) return type === "uint64" ? "18446744073709551615" : "9223372036854775807";
  if (value === -Infinity) return "-9223372036854775808";
  return String(typeof value === "bigint" && type === "int64" ? id64Signed(value) : value);
}

function enumJson(type: string, number: number): string {
  const values = enumDescriptors[type]?.values ?? {};
  const name = Object.keys(values).find((key) => values[key] === number);
  return name === undefined ? String(number) : `"${name}"`;
}
