// The user commands.
import { methods } from "../../../client/wire/index.ts";
import { type Call, ExitError, noArguments, onlyArgument } from "../../../io/command-line/index.ts";
import { connect } from "../cluster/client.ts";
import { askNewPassword, readPassword } from "../../../terminal/input/index.ts";
import { doneView, roleView, userListView, userView } from "../print/access.ts";

/**
 * Takes the password from `--new-user-password`, or else `name:password`, or else a prompt or standard
 * input.
 */
async function newUser(call: Call, given: string): Promise<{ name: string; password: string }> {
  const { flags } = call;
  if (flags.bool("no-password")) return { name: given, password: "" };
  const fromFlag = flags.string("new-user-password");
  if (fromFlag !== "") return { name: given, password: fromFlag };
  const colon = given.indexOf(":");
  if (colon === 0) throw new ExitError(128, "empty user name is not allowed");
  if (colon > 0) return { name: given.slice(0, colon), password: given.slice(colon + 1) };
  return { name: given, password: await passwordFor(call, given) };
}

const passwordFor = (call: Call, name: string): Promise<string> =>
  call.flags.bool("interactive") ? askNewPassword(call, name) : readPassword(call);

export async function add(call: Call): Promise<void> {
  const given = onlyArgument(call, "user add command requires user name as its argument");
  const { name, password } = await newUser(call, given);
  using client = await connect(call);
  const options = { noPassword: call.flags.bool("no-password") };
  const answer = await client.ask(methods.userAdd, { name, password, options });
  client.show(doneView(`User ${name} created`), answer);
}

export async function remove(call: Call): Promise<void> {
  const name = onlyArgument(call, "user delete command requires user name as its argument");
  using client = await connect(call);
  const answer = await client.ask(methods.userDelete, { name });
  client.show(doneView(`User ${name} deleted`), answer);
}

export async function get(call: Call): Promise<void> {
  const name = onlyArgument(call, "user get command requires user name as its argument");
  using client = await connect(call);
  const answer = await client.ask(methods.userGet, { name });
  if (!call.flags.bool("detail")) return client.show(userView(name), answer);
  call.out(`User: ${name}\n`);
  for (const role of answer.roles) {
    call.out("\n");
    client.show(roleView(role), await client.ask(methods.roleGet, { role }));
  }
}

export async function list(call: Call): Promise<void> {
  noArguments(call, "user list command requires no arguments");
  using client = await connect(call);
  client.show(userListView, await client.ask(methods.userList, {}));
}

export async function changePassword(call: Call): Promise<void> {
  const name = onlyArgument(call, "user passwd command requires user name as its argument");
  const password = await passwordFor(call, name);
  using client = await connect(call);
  const answer = await client.ask(methods.userChangePassword, { name, password });
  client.show(doneView("Password updated"), answer);
}

function userAndRole(call: Call, failureText: string): { user: string; role: string } {
  const [user, role, ...more] = call.arguments;
  if (user !== undefined && role !== undefined && more.length === 0) return { user, role };
  throw new ExitError(128, failureText);
}

export async function grantRole(call: Call): Promise<void> {
  const { user, role } = userAndRole(
    call,
    "user grant command requires user name and role name as its argument",
  );
  using client = await connect(call);
  const answer = await client.ask(methods.userGrantRole, { user, role });
  client.show(doneView(`Role ${role} is granted to user ${user}`), answer);
}

export async function revokeRole(call: Call): Promise<void> {
  const { user, role } = userAndRole(
    call,
    "user revoke-role requires user name and role name as its argument",
  );
  using client = await connect(call);
  const answer = await client.ask(methods.userRevokeRole, { name: user, role });
  client.show(doneView(`Role ${role} is revoked from user ${user}`), answer);
}
