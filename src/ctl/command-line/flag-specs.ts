// Builders for flag declarations.
import type { FlagSpec } from "./flag.ts";

type Rest = Partial<FlagSpec>;

export const bool = (name: string, usage: string, rest: Rest = {}): FlagSpec => ({
  name,
  kind: "bool",
  usage,
  ...rest,
});
export const string = (name: string, usage: string, rest: Rest = {}): FlagSpec => ({
  name,
  kind: "string",
  usage,
  ...rest,
});
export const strings = (name: string, usage: string, rest: Rest = {}): FlagSpec => ({
  name,
  kind: "stringSlice",
  usage,
  ...rest,
});
export const int64 = (name: string, usage: string, rest: Rest = {}): FlagSpec => ({
  name,
  kind: "int64",
  usage,
  ...rest,
});
export const duration = (
  name: string,
  usage: string,
  defaultMs: number,
  rest: Rest = {},
): FlagSpec => ({ name, kind: "duration", usage, default: defaultMs, ...rest });
