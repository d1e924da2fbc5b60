// The role commands.
import { emptyBytes } from "../../../base/index.ts";
import { methods, openEnd, prefixEnd } from "../../../client/wire/index.ts";
import { type Permission, PermissionType } from "../../../core/proto/index.ts";
import { type Call, ExitError, noArguments, onlyArgument } from "../../../io/command-line/index.ts";
import { connect } from "../cluster/client.ts";
import { bytesOf } from "../../../terminal/input/index.ts";
import { doneView, revokedView, roleListView, roleView } from "../print/access.ts";

export async function add(call: Call): Promise<void> {
  const name = onlyArgument(call, "role add command requires role name as its argument");
  using client = await connect(call);
  const answer = await client.ask(methods.roleAdd, { name });
  client.show(doneView(`Role ${name} created`), answer);
}

export async function remove(call: Call): Promise<void> {
  const role = onlyArgument(call, "role delete command requires role name as its argument");
  using client = await connect(call);
  const answer = await client.ask(methods.roleDelete, { role });
  client.show(doneView(`Role ${role} deleted`), answer);
}

export async function get(call: Call): Promise<void> {
  const role = onlyArgument(call, "role get command requires role name as its argument");
  using client = await connect(call);
  client.show(roleView(role), await client.ask(methods.roleGet, { role }));
}

export async function list(call: Call): Promise<void> {
  noArguments(call, "role list command requires no arguments");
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
  client.show(doneView(`Role ${name} updated`), answer);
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

function permittedRange(
  { flags }: Call,
  [first = "", end]: readonly string[],
): Pick<Permission, "key" | "rangeEnd"> {
  const isPrefix = flags.bool("prefix");
  const isFromKey = flags.bool("from-key");
  if (isPrefix && isFromKey && (first === "" || end === undefined)) {
    throw new ExitError(128, "--from-key and --prefix flags are mutually exclusive");
  }
  // An empty key stands for the smallest possible key.
  if (first === "") return { key: openEnd, rangeEnd: isPrefix || isFromKey ? openEnd : emptyBytes };
  const key = bytesOf(first);
  if (end !== undefined && (isPrefix || isFromKey)) {
    const flag = isPrefix ? "prefix" : "from-key";
    throw new ExitError(128, `unexpected endkey argument with --${flag} flag`);
  }
  if (isPrefix) return { key, rangeEnd: prefixEnd(key) };
  if (isFromKey) return { key, rangeEnd: openEnd };
  return { key, rangeEnd: end === undefined ? emptyBytes : bytesOf(end) };
}
