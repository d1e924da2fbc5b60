// Prints an API message as Go marshals its struct: fields in order under their .proto names, without zero
// values, and enums as numbers.
import { id64Signed } from "../../../base/index.ts";
import { type FieldDescriptor, messageDescriptors } from "../../../core/proto/index.ts";
import type { GoJson } from "../../../terminal/go-output/index.ts";
import { listJson, writeKeyValue } from "./key-value-json.ts";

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
  if (field.kind === "raw" && field.type === "mvccpb.KeyValue") {
    if (field.repeated) return listJson(value as Uint8Array[], writeKeyValue);
    return (json) => writeKeyValue(json, value as Uint8Array);
  }
  if (field.repeated) {
    const one = { ...field, repeated: false };
    return (value as unknown[]).map((item) => fieldJson(one, item));
  }
  if (field.kind === "message") return messageJson(field.type, value as object);
  if (field.kind === "raw") {
    return messageJson(field.type, messageDescriptors[field.type]!.decode(value as Uint8Array));
  }
  // In Go, lease ids are signed. Member and cluster ids are unsigned.
  return field.type === "int64" && typeof value === "bigint"
    ? id64Signed(value)
    : (value as GoJson);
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
