// Prints an API message as Go marshals its struct: fields in order under their .proto names, without zero
// values, and enums as numbers.
import { id64Signed } from "../../../base/index.ts";
import {
  decodeKeyValue,
  type FieldDescriptor,
  messageDescriptors,
} from "../../../core/proto/index.ts";
import { base64Of, type GoJson } from "./go-json.ts";

type Message = Readonly<Record<string, unknown>>;

export function messageJson(fullName: string, message: object): { [name: string]: GoJson } {
  const json: { [name: string]: GoJson } = {};
  for (const field of messageDescriptors[fullName]?.fields ?? []) {
    if (field.oneof !== "") {
      json["Response"] = oneofJson(field.oneof, fullName, message as Message);
      continue;
    }
    const value = (message as Message)[field.property];
    if (!saysNothing(value)) json[field.name] = fieldJson(field, value);
  }
  return json;
}

const saysNothing = (value: unknown): boolean =>
  value === undefined ||
  value === 0 ||
  value === 0n ||
  value === false ||
  value === "" ||
  (typeof value === "object" && (value as { length?: number }).length === 0);

function fieldJson(field: FieldDescriptor, value: unknown): GoJson {
  if (field.repeated) {
    const one = { ...field, repeated: false };
    return (value as unknown[]).map((item) => fieldJson(one, item));
  }
  if (field.kind === "message") return messageJson(field.type, value as object);
  if (field.kind === "raw") {
    if (field.type === "mvccpb.KeyValue") return () => keyValueJson(value as Uint8Array);
    return messageJson(field.type, messageDescriptors[field.type]!.decode(value as Uint8Array));
  }
  // In Go, lease ids are signed. Member and cluster ids are unsigned.
  return field.type === "int64" && typeof value === "bigint"
    ? id64Signed(value)
    : (value as GoJson);
}

/** Gives the same text as `messageJson`, several times faster. Large outputs consist of these. */
function keyValueJson(bytes: Uint8Array): string {
  const { key, createRevision, modRevision, version, value, lease } = decodeKeyValue(bytes);
  let fields = "";
  if (key.length > 0) fields += `,"key":"${base64Of(key)}"`;
  if (createRevision !== 0) fields += `,"create_revision":${createRevision}`;
  if (modRevision !== 0) fields += `,"mod_revision":${modRevision}`;
  if (version !== 0) fields += `,"version":${version}`;
  if (value.length > 0) fields += `,"value":"${base64Of(value)}"`;
  if (lease !== 0n) fields += `,"lease":${id64Signed(lease)}`;
  return `{${fields.slice(1)}}`;
}

/** Prints the field of a oneof that is set, such as `{"response_range":{…}}`. */
function oneofJson(oneof: string, fullName: string, message: Message): GoJson {
  const chosen = message[oneof] as { readonly case: string; readonly value: object } | undefined;
  const field = messageDescriptors[fullName]?.fields.find(
    ({ property }) => property === chosen?.case,
  );
  if (chosen === undefined || field === undefined) return {};
  return { [field.name]: messageJson(field.type, chosen.value) };
}

export const messageBytes = (fullName: string, message: object): Uint8Array =>
  messageDescriptors[fullName]!.encode(message as never);
