// --quorate-root-password-file: gives root its password and enables auth, before any client is served.
import { readFileSync, statSync } from "node:fs";
import { errorText } from "../../../base/index.ts";
import {
  encodeAuthRoleAddRequest,
  encodeAuthUserDeleteRequest,
  encodeAuthUserGrantRoleRequest,
  makeAuthUserAddRequest,
  makeAuthUserChangePasswordRequest,
} from "../../../core/proto/index.ts";
import type { EtcdMember, Settled } from "../../member/index.ts";

const root = "root";
/** The limit of bcrypt. */
const passwordBytesMax = 72;
const retryMs = 500;

/**
 * The password in the file, without a final line break. Undefined when no file is named.
 * @throws when the file cannot be read, or does not hold one password.
 */
export function readRootPassword(
  path: string,
  setting = "--quorate-root-password-file",
): string | undefined {
  if (path === "") return undefined;
  try {
    if (!statSync(path).isFile()) throw new Error(`${path} is not a file`);
    const text = new TextDecoder("utf-8", { fatal: true }).decode(readFileSync(path));
    return checkedPassword(text.replace(/\r?\n$/, ""), path);
  } catch (error) {
    throw new Error(`${setting}: ${errorText(error)}`, { cause: error });
  }
}

/**
 * Validates a password. `source` names the file or variable that it came from.
 * @throws if it is empty, has several lines, or is too long for bcrypt.
 */
export function checkedPassword(password: string, source: string): string {
  if (password === "" || password.includes("\n") || Buffer.byteLength(password) > passwordBytesMax)
    throw new Error(`${source} must contain one line of 1 to ${passwordBytesMax} bytes`);
  return password;
}

/**
 * Calls `ready` when auth is enabled, or at once without a password. A cluster that has auth keeps its
 * password. Several members may do this together, and one that is killed midway begins again.
 */
export function enableAuth(
  member: EtcdMember,
  password: string | undefined,
  ready: () => void,
): void {
  if (password === undefined) return ready();
  if (member.auth.isEnabled) warnUnlessRoots(member, password);
  const steps = stepsOf(member, password);
  const take = (at: number): void => {
    if (member.loop.isStopped) return;
    if (member.auth.isEnabled) return ready();
    // If all steps have run and auth is still off, somebody has disabled it again, so start over.
    steps[at % steps.length]!((outcome) => {
      if (!(outcome instanceof Error) || member.auth.isEnabled) return take(at + 1);
      if (outcome.message.endsWith("name already exists")) return take(at + 1);
      member.log.warn("failed to enable authentication; trying again", { error: outcome });
      member.clock.after(retryMs, () => take(0));
    });
  };
  take(0);
}

/**
 * Warns if the file does not contain root's password. Whoever changed the file probably expects the
 * password to have changed too.
 */
function warnUnlessRoots({ authenticator, log }: EtcdMember, password: string): void {
  authenticator.hasPassword(root, password, (matches) => {
    if (matches !== false) return;
    log.warn("the root password does not match --quorate-root-password-file", {
      advice:
        "the file is used only while authentication is off; change the password with etcdctl user passwd root",
    });
  });
}

/**
 * Returns a function that reports whether auth is on and root's password differs from the one in
 * the file. Unauthenticated requests can trigger it, so it runs bcrypt only when the file or the
 * auth revision has changed.
 */
export function watchRootPassword(path: string): (member: EtcdMember) => Promise<boolean> {
  let last: { key: string; differs: Promise<boolean> } | undefined;
  return async ({ auth, authenticator }) => {
    let password: string | undefined;
    try {
      password = readRootPassword(path);
    } catch {
      // start-files.ts reports a file that cannot be read.
    }
    if (password === undefined || !auth.isEnabled) return false;
    const key = `${auth.revision} ${password}`;
    if (last?.key !== key) {
      const { promise: differs, resolve } = Promise.withResolvers<boolean>();
      last = { key, differs };
      authenticator.hasPassword(root, password, (matches) => {
        if (matches instanceof Error) last = undefined;
        resolve(matches === false);
      });
      return await differs;
    }
    return await last.differs;
  };
}

type Step = (settle: (outcome: Settled | Error | undefined) => void) => void;

function stepsOf({ auth, authenticator, loop }: EtcdMember, password: string): Step[] {
  const user = { name: root, password };
  const role = encodeAuthRoleAddRequest({ name: root });
  const grant = encodeAuthUserGrantRoleRequest({ user: root, role: root });
  const deletion = encodeAuthUserDeleteRequest({ name: root });
  return [
    // A user that was made without a password cannot be given one.
    (settle) =>
      auth.passwordOf(root)?.isGiven === false
        ? loop.propose("upkeep", "authUserDelete", deletion, settle)
        : settle(undefined),
    (settle) => authenticator.addUser("upkeep", makeAuthUserAddRequest(user), undefined, settle),
    // While auth was off, anybody could have made a root with another password.
    (settle) =>
      authenticator.changePassword(
        "upkeep",
        makeAuthUserChangePasswordRequest(user),
        undefined,
        settle,
      ),
    (settle) => loop.propose("upkeep", "authRoleAdd", role, settle),
    (settle) => loop.propose("upkeep", "authUserGrantRole", grant, settle),
    (settle) => loop.propose("upkeep", "authEnable", new Uint8Array(0), settle),
  ];
}
