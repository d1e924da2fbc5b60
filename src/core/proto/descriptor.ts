// Message descriptors, used for JSON, for printing, and for finding the oldest etcd that can read a
// log.

/** How a value is represented: `id64` is a bigint, `raw` is an encoded sub-message, and `enum` is a number. */
export type FieldKind =
  | "bytes"
  | "string"
  | "bool"
  | "enum"
  | "int32"
  | "uint32"
  | "int64"
  | "uint64"
  | "id64"
  | "message"
  | "raw";

export interface FieldDescriptor {
  /** The name in the .proto file: `range_end`. */
  readonly name: string;
  /** The name in protobuf's JSON mapping: `rangeEnd`. */
  readonly jsonName: string;
  /** The property in our interface; for a member of a oneof, its `case`. */
  readonly property: string;
  readonly number: number;
  readonly kind: FieldKind;
  /** The full name of the message or enum, or the name of the scalar type, such as `int64`. */
  readonly type: string;
  readonly repeated: boolean;
  /** The property of the oneof the field belongs to, or "". */
  readonly oneof: string;
  /** The etcd version that introduced it. */
  readonly since: string;
}

export interface MessageDescriptor {
  readonly fullName: string;
  readonly fields: readonly FieldDescriptor[];
  readonly make: () => object;
  readonly decode: (bytes: Uint8Array) => object;
  readonly encode: (message: never) => Uint8Array;
}

export interface EnumDescriptor {
  readonly values: Readonly<Record<string, number>>;
}

export interface MethodDescriptor {
  readonly name: string;
  /** The path in the HTTP/2 request: `/etcdserverpb.KV/Range`. */
  readonly path: string;
  readonly request: string;
  readonly response: string;
  readonly requestStream: boolean;
  readonly responseStream: boolean;
}

type FieldRest = Partial<Pick<FieldDescriptor, "repeated" | "oneof" | "since">>;

export function field(
  name: string,
  property: string,
  number: number,
  kind: FieldKind,
  type: string,
  rest: FieldRest = {},
): FieldDescriptor {
  const jsonName = name.replaceAll(/_(.)/g, (_, letter: string) => letter.toUpperCase());
  const { repeated = false, oneof = "", since = "3.0" } = rest;
  return { name, jsonName, property, number, kind, type, repeated, oneof, since };
}
