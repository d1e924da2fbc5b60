// The types that are derived from a method's path, such as `/etcdserverpb.KV/Range`.
import type { MessageTypes, MethodTypes } from "./descriptors.ts";
import type { Encoded } from "./encoded.ts";

export type MessageName = keyof MessageTypes;
export type MethodPath = keyof MethodTypes;
export type MethodKind = MethodTypes[MethodPath]["kind"];

/** The paths of the methods of one kind. */
export type PathOfKind<Kind extends MethodKind> = {
  [Path in MethodPath]: MethodTypes[Path]["kind"] extends Kind ? Path : never;
}[MethodPath];

/** A full name, such as `etcdserverpb.KV`. */
export type ServiceName = MethodTypes[MethodPath]["service"];

/** The paths of one service's methods, by their names. */
export type MethodsOf<Service extends ServiceName> = {
  [Path in MethodPath as Path extends `/${Service}/${infer Name}` ? Name : never]: Path;
};

export type RequestOf<Path extends MethodPath> = MessageTypes[MethodTypes[Path]["request"]];
export type ResponseOf<Path extends MethodPath> = MessageTypes[MethodTypes[Path]["response"]];
export type RequestBytes<Path extends MethodPath> = Encoded<MethodTypes[Path]["request"]>;
export type ResponseBytes<Path extends MethodPath> = Encoded<MethodTypes[Path]["response"]>;
