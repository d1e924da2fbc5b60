// Gives imported values the types that their applications' schemas ask for, and says so.
import type { Etcd } from "../../../client/index.ts";
import {
  type Application,
  readAllowedTypes,
  readApplications,
  retypedNotes,
  withSchemaTypes,
} from "../../../configuration/applications/index.ts";
import { readPermissions, type WantedKey } from "../../../configuration/history/index.ts";
import { type CombinedFiles, settingsOnly } from "../../../configuration/transfer/index.ts";
import { type ClusterAccess, userNameOf } from "../../../connection/index.ts";
import type { Call } from "../../../io/command-line/index.ts";
import type { AllowedTypes } from "../../../settings/index.ts";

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

export function typedKeysOf(
  call: Call,
  combined: CombinedFiles,
  allowedTypes: AllowedTypes,
): readonly WantedKey[] {
  const { writes, retyped } = withSchemaTypes(combined.keys, settingsOnly(combined, allowedTypes));
  for (const note of retypedNotes(retyped)) call.err(`${note}\n`);
  return writes;
}
