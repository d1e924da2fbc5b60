// Reads the settings of the system's resolver. They may change at any time, so nothing is kept.
import { readFileSync } from "node:fs";
import { namesToTry, searchRules } from "./resolv-conf.ts";

/** Reads one of the resolver's files in /etc. Returns "" if it is missing or may not be read. */
export function systemFile(path: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch {
    return "";
  }
}

/** Returns the fully qualified names that this machine tries for `name`, in order. */
export function searchedNames(name: string, variables?: NodeJS.ProcessEnv): string[] {
  const ownName = process.getBuiltinModule("node:os").hostname();
  return namesToTry(name, searchRules(systemFile("/etc/resolv.conf"), ownName, variables));
}
