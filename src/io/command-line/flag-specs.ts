// Builders for flag declarations.
import type { FlagSpec } from "./flag.ts";

type Rest = Partial<FlagSpec>;

const builder =
  (kind: FlagSpec["kind"]) =>
  (name: string, usage: string, rest: Rest = {}): FlagSpec => ({ name, kind, usage, ...rest });

export const bool = builder("bool");
export const string = builder("string");
export const strings = builder("stringSlice");
export const int = builder("int");
export const int64 = builder("int64");
export const uint64 = builder("uint64");

export const duration = (name: string, usage: string, defaultMs: number): FlagSpec =>
  builder("duration")(name, usage, { default: defaultMs });
