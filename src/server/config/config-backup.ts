// The flags of backups. Their values are checked where backups are loaded.
import { memberFlagPrefix, storeFlags, policyFlags } from "../../backup/flags/index.ts";

/** The values by their short names. Undefined when every flag has its default. */
export function readBackup(text: (name: string) => string): Record<string, string> | undefined {
  const flags = [...storeFlags, ...policyFlags];
  const values = Object.fromEntries(
    flags.map(({ name, initial }) => [name, text(memberFlagPrefix + name) || initial]),
  );
  return flags.every(({ name, initial }) => values[name] === initial) ? undefined : values;
}
