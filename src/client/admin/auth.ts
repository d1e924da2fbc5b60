// Users, roles and what they may do.
import { makePermission, type Permission, PermissionType } from "../../core/proto/codecs/index.ts";
import type { Scope, Target } from "../keys.ts";
import type { Limits, Session } from "../session.ts";
import { methods } from "../wire/index.ts";

export type Access = "read" | "write" | "readwrite";

const accesses: Readonly<Record<Access, number>> = {
  read: PermissionType.READ,
  write: PermissionType.WRITE,
  readwrite: PermissionType.READWRITE,
};

/** Keys from `key` up to, not including, `rangeEnd`; only `key` where that is empty. */
export interface Granted {
  readonly access: Access;
  readonly key: Uint8Array;
  readonly rangeEnd: Uint8Array;
}

export class Auth {
  readonly #session: Session;
  readonly #scope: Scope;

  constructor(session: Session, scope: Scope) {
    this.#session = session;
    this.#scope = scope;
  }

  /** There must be a user `root` with the role `root`. */
  async enable(limits?: Limits): Promise<void> {
    await this.#session.call(methods.authEnable, {}, limits);
  }

  async disable(limits?: Limits): Promise<void> {
    await this.#session.call(methods.authDisable, {}, limits);
  }

  async isEnabled(limits?: Limits): Promise<boolean> {
    return (await this.#session.call(methods.authStatus, {}, limits)).enabled;
  }

  /** Returns a token for `connect({ token })`. */
  async authenticate(name: string, password: string, limits?: Limits): Promise<string> {
    return (await this.#session.call(methods.authenticate, { name, password }, limits)).token;
  }

  /** Without a password the user can only come with a certificate of that name. */
  async addUser(name: string, password?: string, limits?: Limits): Promise<void> {
    const options = { noPassword: password === undefined };
    await this.#session.call(methods.userAdd, { name, password: password ?? "", options }, limits);
  }

  async deleteUser(name: string, limits?: Limits): Promise<void> {
    await this.#session.call(methods.userDelete, { name }, limits);
  }

  async changePassword(name: string, password: string, limits?: Limits): Promise<void> {
    await this.#session.call(methods.userChangePassword, { name, password }, limits);
  }

  async users(limits?: Limits): Promise<string[]> {
    return (await this.#session.call(methods.userList, {}, limits)).users;
  }

  async rolesOf(user: string, limits?: Limits): Promise<string[]> {
    return (await this.#session.call(methods.userGet, { name: user }, limits)).roles;
  }

  async grantRole(user: string, role: string, limits?: Limits): Promise<void> {
    await this.#session.call(methods.userGrantRole, { user, role }, limits);
  }

  async revokeRole(user: string, role: string, limits?: Limits): Promise<void> {
    await this.#session.call(methods.userRevokeRole, { name: user, role }, limits);
  }

  async addRole(name: string, limits?: Limits): Promise<void> {
    await this.#session.call(methods.roleAdd, { name }, limits);
  }

  async deleteRole(name: string, limits?: Limits): Promise<void> {
    await this.#session.call(methods.roleDelete, { role: name }, limits);
  }

  async roles(limits?: Limits): Promise<string[]> {
    return (await this.#session.call(methods.roleList, {}, limits)).roles;
  }

  async permissionsOf(role: string, limits?: Limits): Promise<Granted[]> {
    const { perm } = await this.#session.call(methods.roleGet, { role }, limits);
    return perm.map(({ permType, key, rangeEnd }) => ({
      access: accessOf(permType),
      key,
      rangeEnd,
    }));
  }

  async allow(role: string, access: Access, target: Target, limits?: Limits): Promise<void> {
    const range = this.#scope.range(target);
    const perm: Permission = makePermission({ permType: accesses[access], ...range });
    await this.#session.call(methods.roleGrantPermission, { name: role, perm }, limits);
  }

  /** Takes back what `allow` gave for this very target. */
  async disallow(role: string, target: Target, limits?: Limits): Promise<void> {
    const range = this.#scope.range(target);
    await this.#session.call(methods.roleRevokePermission, { role, ...range }, limits);
  }
}

const accessOf = (type: number): Access =>
  type === PermissionType.READ ? "read" : type === PermissionType.WRITE ? "write" : "readwrite";
