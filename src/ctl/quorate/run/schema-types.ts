// Gives imported values the types that their applications' schemas ask for, and says so.
// It also refuses names that those applications would not split into the file's levels.
import { escapeForTerminal } from "../../../base/index.ts";
import type { Etcd } from "../../../client/index.ts";
import {
  type Application,
  readAllowedTypes,
  readApplications,
  readersOf,
  retypedNotes,
  withSchemaTypes,
} from "../../../configuration/applications/index.ts";
import { readPermissions, type WantedKey } from "../../../configuration/history/index.ts";
import { type CombinedFiles, settingsOnly } from "../../../configuration/transfer/index.ts";
import { type ClusterAccess, userNameOf } from "../../../connection/index.ts";
import { type Call, ExitError } from "../../../io/command-line/index.ts";
import { type AllowedTypes, pathOf, quotedKey } from "../../../settings/index.ts";

export async function readTyping(
  etcd: Etcd,
  access: ClusterAccess,
  prefix: Uint8Array,
): Promise<{ applications: readonly Application[]; allowedTypes: AllowedTypes }> {
  const permissions = await readPermissions(etcd, await userNameOf(access));
  const { applications } = await readApplications(etcd, { permissions });
  const allowedTypes = await readAllowedTypes(etcd, applications, prefix, { permissions });
  return { applications, allowedTypes };
}

/** With another separator than the application's, its machines would get `db|host` as one name. */
export function checkSeparator(
  applications: readonly Application[],
  { settings }: CombinedFiles,
  separator: string,
): void {
  const others = applications.filter(
    ({ definition }) =>
      definition.separator !== separator && ["json", "yaml"].includes(definition.format),
  );
  for (const entry of settings) {
    if (entry.path.length === 1 || !["nested", "toml"].includes(entry.file.format)) continue;
    for (const { application, prefix } of readersOf(others, entry.key)) {
      const name = String(Buffer.from(entry.key)).slice(prefix.length);
      if (pathOf(name, separator).length === 1) continue;
      const [reader, own] = [application.name, application.definition.separator].map((text) =>
        escapeForTerminal(text),
      );
      throw new ExitError(
        1,
        `nothing was imported, because the application ${reader} has the separator "${own}", ` +
          `so its machines would not get ${quotedKey(entry)} as it is nested in the file. ` +
          "Pass that separator as --separator, or add --override-check if the program expects such names",
      );
    }
  }
}

export function typedKeysOf(
  call: Call,
  combined: CombinedFiles,
  allowedTypes: AllowedTypes,
): readonly WantedKey[] {
  const { writes, retyped } = withSchemaTypes(combined.keys, settingsOnly(combined, allowedTypes));
  for (const note of retypedNotes(retyped)) call.err(`${note}\n`);
  return writes;
}
