// The role commands.
import { methods, openEnd, prefixEnd } from "../../../client/wire/index.ts";
import { PermissionType } from "../../../core/proto/index.ts";
import { type Call, ExitError } from "../../command-line/index.ts";
import { connect } from "../cluster/client.ts";
import { bytesOf } from "../input/argument-bytes.ts";
import { doneView, revokedView, roleListView, roleView } from "../print/access.ts";
import { onlyArgument } from "./lease.ts";

export async function add(call: Call): Promise<void> {
  const name = onlyArgument(call, "role add command requires role name as its argument");
  using client = await connect(call);
  const answer = await client.ask(methods.roleAdd, { name });
  client.show(doneView("etcdserverpb.AuthRoleAddResponse", `Role ${name} created`), answer);
}

export async function remove(call: Call): Promise<void> {
  const role = onlyArgument(call, "role delete command requires role name as its argument");
  using client = await connect(call);
  const answer = await client.ask(methods.roleDelete, { role });
  client.show(doneView("etcdserverpb.AuthRoleDeleteResponse", `Role ${role} deleted`), answer);
}

export async function get(call: Call): Promise<void> {
  const role = onlyArgument(call, "role get command requires role name as its argument");
  using client = await connect(call);
  client.show(roleView(role), await client.ask(methods.roleGet, { role }));
}

export async function list(call: Call): Promise<void> {
  if (call.arguments.length > 0) {
    throw new ExitError(128, "role list command requires no arguments");
  }
  using client = await connect(call);
  client.show(roleListView, await client.ask(methods.roleList, {}));
}

const types: Readonly<Record<string, number>> = {
  READ: PermissionType.READ,
  WRITE: PermissionType.WRITE,
  READWRITE: PermissionType.READWRITE,
};

export async function grantPermission(call: Call): Promise<void> {
  const [name, type, ...keys] = call.arguments;
  if (name === undefined || type === undefined || keys.length === 0) {
    throw new ExitError(
      128,
      "role grant command requires role name, permission type, and key [endkey] as its argument",
    );
  }
  const permType = types[type.toUpperCase()];
  if (permType === undefined) throw new ExitError(128, `invalid permission type: ${type}`);
  const perm = { permType, ...permittedRange(call, keys) };
  using client = await connect(call);
  const answer = await client.ask(methods.roleGrantPermission, { name, perm });
  const confirmation = `Role ${name} updated`;
  client.show(doneView("etcdserverpb.AuthRoleGrantPermissionResponse", confirmation), answer);
}

export async function revokePermission(call: Call): Promise<void> {
  const [role, ...keys] = call.arguments;
  if (role === undefined || keys.length === 0) {
    throw new ExitError(
      128,
      "role revoke-permission command requires role name and key [endkey] as its argument",
    );
  }
  const range = permittedRange(call, keys);
  using client = await connect(call);
  const answer = await client.ask(methods.roleRevokePermission, { role, ...range });
  const key = bytesOf(keys[0]!);
  client.show(revokedView({ key, rangeEnd: range.rangeEnd }, role), answer);
}

interface PermittedRange {
  readonly key: Uint8Array;
  readonly rangeEnd: Uint8Array;
}

function permittedRange({ flags }: Call, [first = "", end]: readonly string[]): PermittedRange {
  const isPrefix = flags.bool("prefix");
  const isFromKey = flags.bool("from-key");
  const nothing = new Uint8Array(0);
  if (isPrefix && isFromKey && (first === "" || end === undefined)) {
    throw new ExitError(128, "--from-key and --prefix flags are mutually exclusive");
  }
  // An empty key stands for the smallest possible key.
  if (first === "") return { key: openEnd, rangeEnd: isPrefix || isFromKey ? openEnd : nothing };
  const key = bytesOf(first);
  if (end !== undefined && (isPrefix || isFromKey)) {
    const flag = isPrefix ? "prefix" : "from-key";
    throw new ExitError(128, `unexpected endkey argument with --${flag} flag`);
  }
  if (isPrefix) return { key, rangeEnd: prefixEnd(key) };
  if (isFromKey) return { key, rangeEnd: openEnd };
  return { key, rangeEnd: end === undefined ? nothing : bytesOf(end) };
}
