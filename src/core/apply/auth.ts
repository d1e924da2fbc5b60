// Applies requests about users, roles and auth itself (applierV3backend's Auth methods).
import type { AuthInfo, AuthStore } from "../auth/index.ts";
import {
  decodeAuthRoleAddRequest,
  decodeAuthRoleDeleteRequest,
  decodeAuthRoleGetRequest,
  decodeAuthRoleGrantPermissionRequest,
  decodeAuthRoleRevokePermissionRequest,
  decodeAuthUserAddRequest,
  decodeAuthUserChangePasswordRequest,
  decodeAuthUserDeleteRequest,
  decodeAuthUserGetRequest,
  decodeAuthUserGrantRoleRequest,
  decodeAuthUserRevokeRoleRequest,
  decodeInternalAuthenticateRequest,
  encodeAuthEnableResponse,
  encodeAuthenticateResponse,
  encodeAuthRoleGetResponse,
  encodeAuthRoleListResponse,
  encodeAuthStatusResponse,
  encodeAuthUserGetResponse,
  encodeAuthUserListResponse,
  type InternalRaftRequestRequestCase,
  type ResponseHeader,
} from "../proto/index.ts";

/** Encodes the whole response, when it is sent. */
export type Encode = (header: ResponseHeader) => Uint8Array;

/** An Auth request in a log entry. */
export interface AuthEntry {
  readonly value: Uint8Array;
  /** The user who proposed the request. */
  readonly info: AuthInfo | undefined;
  /** The last entry applied before this one. */
  readonly index: number;
}

type Handler = (auth: AuthStore, entry: AuthEntry) => Encode;

/**
 * Builds the handler for a change that needs an administrator, and whose response has only a
 * header.
 */
const change =
  <Request>(
    decode: (bytes: Uint8Array) => Request,
    run: (auth: AuthStore, request: Request) => void,
  ): Handler =>
  (auth, { value, info }) => {
    checkAdmin(auth, info);
    run(auth, decode(value));
    // All these response types have the same encoding, so one encoder serves them all.
    return (header) => encodeAuthEnableResponse({ header });
  };

function checkAdmin(auth: AuthStore, info: AuthInfo | undefined): void {
  const refusal = auth.adminRefusal(info);
  if (refusal !== undefined) throw refusal;
}

const nothing = (): undefined => undefined;

const handlers = {
  authEnable: change(nothing, (auth) => auth.enable()),
  authDisable: change(nothing, (auth) => auth.disable()),
  authStatus: (auth) => {
    const { isEnabled: enabled, revision: authRevision } = auth;
    return (header) => encodeAuthStatusResponse({ header, enabled, authRevision });
  },
  authenticate: (auth, { value, index }) => {
    const { name, simpleToken } = decodeInternalAuthenticateRequest(value);
    const token = auth.authenticate(name, simpleToken, index);
    return (header) => encodeAuthenticateResponse({ header, token: token() });
  },
  authUserAdd: change(decodeAuthUserAddRequest, (auth, request) => auth.addUser(request)),
  authUserDelete: change(decodeAuthUserDeleteRequest, (auth, { name }) => auth.deleteUser(name)),
  authUserChangePassword: change(decodeAuthUserChangePasswordRequest, (auth, request) =>
    auth.changePassword(request),
  ),
  authUserGrantRole: change(decodeAuthUserGrantRoleRequest, (auth, request) =>
    auth.grantRole(request),
  ),
  authUserRevokeRole: change(decodeAuthUserRevokeRoleRequest, (auth, request) =>
    auth.revokeRole(request),
  ),
  /** An administrator may see everybody's roles, others their own. */
  authUserGet: (auth, { value, info }) => {
    const { name } = decodeAuthUserGetRequest(value);
    const refusal = auth.adminRefusal(info);
    if (refusal !== undefined && name !== (info?.username ?? "")) throw refusal;
    const roles = [...auth.rolesOf(name)];
    return (header) => encodeAuthUserGetResponse({ header, roles });
  },
  authUserList: (auth, { info }) => {
    checkAdmin(auth, info);
    const users = auth.userNames();
    return (header) => encodeAuthUserListResponse({ header, users });
  },
  authRoleList: (auth, { info }) => {
    checkAdmin(auth, info);
    const roles = auth.roleNames();
    return (header) => encodeAuthRoleListResponse({ header, roles });
  },
  authRoleAdd: change(decodeAuthRoleAddRequest, (auth, { name }) => auth.addRole(name)),
  authRoleDelete: change(decodeAuthRoleDeleteRequest, (auth, { role }) => auth.deleteRole(role)),
  /** An administrator may see every role, others those they hold. */
  authRoleGet: (auth, { value, info }) => {
    const { role } = decodeAuthRoleGetRequest(value);
    const refusal = auth.adminRefusal(info);
    if (refusal !== undefined && !auth.hasRole(info?.username ?? "", role)) throw refusal;
    const perm = [...auth.permissionsOf(role)];
    return (header) => encodeAuthRoleGetResponse({ header, perm });
  },
  authRoleGrantPermission: change(decodeAuthRoleGrantPermissionRequest, (auth, request) =>
    auth.grantPermission(request),
  ),
  authRoleRevokePermission: change(decodeAuthRoleRevokePermissionRequest, (auth, request) =>
    auth.revokePermission(request),
  ),
} satisfies Partial<Record<InternalRaftRequestRequestCase, Handler>>;

export type AuthRequestCase = keyof typeof handlers;

/** Applies an Auth request. After an error nothing has changed. @throws the auth store's errors */
export const applyAuth = (auth: AuthStore, kind: AuthRequestCase, entry: AuthEntry): Encode =>
  (handlers[kind] as Handler)(auth, entry);
