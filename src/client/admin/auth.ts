// Users, roles and what they may do.
import { makePermission, PermissionType } from "../../core/proto/codecs/index.ts";
import type { Scope, Target } from "../keys.ts";
import type { CallOptions, Session } from "../session.ts";
import { methods } from "../wire/index.ts";

export type Access = "read" | "write" | "readwrite";

const accesses: Readonly<Record<Access, number>> = {
  read: PermissionType.READ,
  write: PermissionType.WRITE,
  readwrite: PermissionType.READWRITE,
};

/** Keys from `key` up to, not including, `rangeEnd`; only `key` where that is empty. */
export interface Permission {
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
  async enable(options?: CallOptions): Promise<void> {
    await this.#session.call(methods.authEnable, {}, options);
  }

  async disable(options?: CallOptions): Promise<void> {
    await this.#session.call(methods.authDisable, {}, options);
  }

  async isEnabled(options?: CallOptions): Promise<boolean> {
    return (await this.#session.call(methods.authStatus, {}, options)).enabled;
  }

  /** Returns a token for `connect({ token })`. */
  async authenticate(name: string, password: string, options?: CallOptions): Promise<string> {
    return (await this.#session.call(methods.authenticate, { name, password }, options)).token;
  }

  /** Without a password the user can only come with a certificate of that name. */
  async addUser(name: string, password?: string, options?: CallOptions): Promise<void> {
    const noPassword = password === undefined;
    const request = { name, password: password ?? "", options: { noPassword } };
    await this.#session.call(methods.userAdd, request, options);
  }

  async deleteUser(name: string, options?: CallOptions): Promise<void> {
    await this.#session.call(methods.userDelete, { name }, options);
  }

  async changePassword(name: string, password: string, options?: CallOptions): Promise<void> {
    await this.#session.call(methods.userChangePassword, { name, password }, options);
  }

  async users(options?: CallOptions): Promise<string[]> {
    return (await this.#session.call(methods.userList, {}, options)).users;
  }

  async rolesOf(user: string, options?: CallOptions): Promise<string[]> {
    return (await this.#session.call(methods.userGet, { name: user }, options)).roles;
  }

  async grantRole(user: string, role: string, options?: CallOptions): Promise<void> {
    await this.#session.call(methods.userGrantRole, { user, role }, options);
  }

  async revokeRole(user: string, role: string, options?: CallOptions): Promise<void> {
    await this.#session.call(methods.userRevokeRole, { name: user, role }, options);
  }

  async addRole(name: string, options?: CallOptions): Promise<void> {
    await this.#session.call(methods.roleAdd, { name }, options);
  }

  async deleteRole(name: string, options?: CallOptions): Promise<void> {
    await this.#session.call(methods.roleDelete, { role: name }, options);
  }

  async roles(options?: CallOptions): Promise<string[]> {
    return (await this.#session.call(methods.roleList, {}, options)).roles;
  }

  async permissionsOf(role: string, options?: CallOptions): Promise<Permission[]> {
    const { perm } = await this.#session.call(methods.roleGet, { role }, options);
    return perm.map(({ permType, key, rangeEnd }) => ({
      access: accessOf(permType),
      key,
      rangeEnd,
    }));
  }

  async allow(role: string, access: Access, target: Target, options?: CallOptions): Promise<void> {
    const range = this.#scope.range(target);
    const perm = makePermission({ permType: accesses[access], ...range });
    await this.#session.call(methods.roleGrantPermission, { name: role, perm }, options);
  }

  /** Takes back what `allow` gave for this very target. */
  async disallow(role: string, target: Target, options?: CallOptions): Promise<void> {
    const range = this.#scope.range(target);
    await this.#session.call(methods.roleRevokePermission, { role, ...range }, options);
  }
}

const accessOf = (type: number): Access =>
  type === PermissionType.READ ? "read" : type === PermissionType.WRITE ? "write" : "readwrite";
