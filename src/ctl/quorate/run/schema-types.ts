// Gives imported values the types that their applications' schemas ask for, and says so.
import { groupBy, latin1FromBytes } from "../../../base/index.ts";
import type { Etcd } from "../../../client/index.ts";
import {
  readAllowedTypes,
  readApplications,
  withSchemaTypes,
} from "../../../configuration/applications/index.ts";
import { keyList, readPermissions, type WantedKey } from "../../../configuration/history/index.ts";
import type { CombinedFiles } from "../../../configuration/transfer/index.ts";
import { type ClusterAccess, userNameOf } from "../../../connection/index.ts";
import type { Call } from "../../../io/command-line/index.ts";
import { type AllowedTypes, typeNames } from "../../../settings/index.ts";

export async function allowedTypesBelow(
  etcd: Etcd,
  access: ClusterAccess,
  prefix: Uint8Array,
): Promise<AllowedTypes> {
  const permissions = await readPermissions(etcd, await userNameOf(access));
  const { applications } = await readApplications(etcd, { permissions });
  return readAllowedTypes(etcd, applications, prefix, { permissions });
}

/** Records, such as an export, are written exactly as they are. */
export function typedKeysOf(
  call: Call,
  { keys, settings }: CombinedFiles,
  allowedTypes: AllowedTypes,
): readonly WantedKey[] {
  const names = new Set(settings.map(({ key }) => latin1FromBytes(key)));
  const { writes, retyped } = withSchemaTypes(keys, (key, inner) =>
    names.has(latin1FromBytes(key)) ? allowedTypes(key, inner) : undefined,
  );
  const groups = groupBy(
    retyped,
    ({ from, to }) => `${typeNames[to]} instead of ${typeNames[from]}`,
  );
  for (const [change, affected] of groups)
    call.err(`the schema makes these values ${change}: ${keyList(affected)}\n`);
  return writes;
}
