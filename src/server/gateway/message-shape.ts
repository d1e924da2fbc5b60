// Precomputed data for the JSON writer: a message's fields by number, with their labels as bytes.
import {
  enumDescriptors,
  type FieldDescriptor,
  type MessageDescriptor,
  messageDescriptors,
} from "../../core/proto/index.ts";

/** How a value is printed. */
export const print = {
  message: 0,
  bytes: 1,
  string: 2,
  /** A decimal in quotes. */
  signed64: 3,
  unsigned64: 4,
  int32: 5,
  uint32: 6,
  bool: 7,
  enum: 8,
} as const;

export interface FieldShape {
  readonly number: number;
  readonly print: number;
  /**
   * The text before the field's first value: `"create_revision":"`, with the quotation mark of the
   * value.
   */
  readonly label: Uint8Array;
  /** The label when another field precedes it. */
  readonly nextLabel: Uint8Array;
  /** The text before the next value of a list. */
  readonly nextItem: Uint8Array;
  readonly repeated: boolean;
  /** A member of a oneof is printed even when it is zero. */
  readonly isChoice: boolean;
  /** Set for a message field. */
  shape: MessageShape | undefined;
  /** Set for an enum field: the quoted names of its values. */
  readonly names: ReadonlyMap<number, Uint8Array> | undefined;
  readonly type: string;
}

export interface MessageShape {
  /** By number; holes are unknown fields. */
  readonly fields: readonly (FieldShape | undefined)[];
}

const printedAs = ({ kind, type }: FieldDescriptor): number => {
  switch (kind) {
    case "message":
    case "raw":
      return print.message;
    case "int64":
    case "uint64":
    case "id64":
      return type === "uint64" ? print.unsigned64 : print.signed64;
    case "bytes":
    case "string":
    case "int32":
    case "uint32":
    case "bool":
    case "enum":
      return print[kind];
  }
};

/** Whether the label ends in a quote. Strings write their own, because they may need escaping. */
const isQuoted = (printed: number): boolean =>
  printed === print.bytes || printed === print.signed64 || printed === print.unsigned64;

const shapes = new Map<string, MessageShape>();

export function shapeOf(type: string): MessageShape {
  let shape = shapes.get(type);
  if (shape === undefined) {
    shape = makeShape(descriptorOf(type));
    shapes.set(type, shape);
  }
  return shape;
}

function makeShape(descriptor: MessageDescriptor): MessageShape {
  const fields: (FieldShape | undefined)[] = [];
  for (const field of descriptor.fields) {
    const printed = printedAs(field);
    const opener = isQuoted(printed) ? '"' : "";
    const label = `"${field.name}":${field.repeated ? "[" : ""}${opener}`;
    fields[field.number] = {
      number: field.number,
      print: printed,
      label: Buffer.from(label),
      nextLabel: Buffer.from(`,${label}`),
      nextItem: Buffer.from(`,${opener}`),
      repeated: field.repeated,
      isChoice: field.oneof !== "",
      // Messages can be recursive, so a field's shape is looked up on first use.
      shape: undefined,
      names: field.kind === "enum" ? namesOf(field.type) : undefined,
      type: field.type,
    };
  }
  return { fields: Array.from(fields) };
}

export function descriptorOf(type: string): MessageDescriptor {
  const descriptor = messageDescriptors[type];
  if (descriptor === undefined) throw new Error(`there is no message ${type}`);
  return descriptor;
}

function namesOf(type: string): ReadonlyMap<number, Uint8Array> {
  const values = Object.entries(enumDescriptors[type]?.values ?? {});
  // Where two names have one number the first is printed.
  return new Map(values.toReversed().map(([name, value]) => [value, Buffer.from(`"${name}"`)]));
}
