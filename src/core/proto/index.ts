// core/proto: all messages of etcd's API, peer protocol and files, as plain objects. Each message Foo
// has an interface with every field present, and makeFoo, decodeFoo, sizeFoo, writeFoo and encodeFoo.
// - Encoded bytes match those of etcd's Go code.
// - Decoders throw only MalformedError, and never read outside their range.
// - Decoded byte fields are views of the input.
// - The caller owns the result of encodeFoo, but its `.buffer` may be shared. Never transfer it.
// - The compiler refuses to decode or send the bytes of one message as another (`Encoded`).
// - Values are not validated: unknown enum numbers and empty keys are accepted.
export type {
  EnumDescriptor,
  FieldDescriptor,
  FieldKind,
  MessageDescriptor,
  MethodDescriptor,
} from "./descriptor.ts";
export { type LegacyRequest, legacyRequestOf, legacyText } from "./legacy-request.ts";
export * from "./descriptors.ts";
export type { Encoded } from "./encoded.ts";
export { MalformedError, TooDeepError } from "./malformed.ts";
export * from "./messages.ts";
export type * from "./method-types.ts";
export { exactWatchId, rawFields, watchIdField } from "./raw-fields.ts";
export * as wire from "./wire-read.ts";
