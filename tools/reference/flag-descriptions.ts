import { readFileSync } from "node:fs";
import { parse } from "yaml";

interface Descriptions {
  readonly ignored: readonly string[];
  readonly flags: Readonly<Record<string, string>>;
  readonly gates: Readonly<Record<string, string>>;
}

const file = new URL("flag-descriptions.yaml", import.meta.url);

export const {
  ignored: ignoredFlags,
  flags: flagDescriptions,
  gates: gateDescriptions,
} = parse(readFileSync(file, "utf8")) as Descriptions;
