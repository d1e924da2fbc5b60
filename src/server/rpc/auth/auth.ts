// etcdserverpb.Auth: logging in, users and roles. All of it goes through the log, reads too.
import { EtcdError } from "../../../core/errors/index.ts";
import {
  type AuthenticateRequest,
  decodeAuthDisableRequest,
  decodeAuthEnableRequest,
  decodeAuthenticateRequest,
  decodeAuthRoleAddRequest,
  decodeAuthRoleDeleteRequest,
  decodeAuthRoleGetRequest,
  decodeAuthRoleGrantPermissionRequest,
  decodeAuthRoleListRequest,
  decodeAuthRoleRevokePermissionRequest,
  decodeAuthStatusRequest,
  decodeAuthUserAddRequest,
  decodeAuthUserChangePasswordRequest,
  decodeAuthUserDeleteRequest,
  decodeAuthUserGetRequest,
  decodeAuthUserGrantRoleRequest,
  decodeAuthUserListRequest,
  decodeAuthUserRevokeRoleRequest,
  type InternalRaftRequestRequestCase,
} from "../../../core/proto/index.ts";
import type { MethodHandler, ServerCall } from "../../../io/grpc/index.ts";
import type { Job } from "../../load/index.ts";
import type { Settled } from "../../member/index.ts";
import { cancelledWith } from "../cancellation.ts";
import { fail, type RpcContext, unary } from "../context.ts";
import { awaited } from "../waits.ts";
import { identify } from "./identity.ts";
import { replying } from "../large-answer.ts";

type Row = [
  method: string,
  kind: InternalRaftRequestRequestCase,
  decode: (bytes: Uint8Array) => unknown,
];

/** Methods whose request bytes become the log entry. */
const rows: readonly Row[] = [
  ["AuthEnable", "authEnable", decodeAuthEnableRequest],
  ["AuthDisable", "authDisable", decodeAuthDisableRequest],
  ["AuthStatus", "authStatus", decodeAuthStatusRequest],
  ["UserGet", "authUserGet", decodeAuthUserGetRequest],
  ["UserList", "authUserList", decodeAuthUserListRequest],
  ["UserDelete", "authUserDelete", decodeAuthUserDeleteRequest],
  ["UserGrantRole", "authUserGrantRole", decodeAuthUserGrantRoleRequest],
  ["UserRevokeRole", "authUserRevokeRole", decodeAuthUserRevokeRoleRequest],
  ["RoleAdd", "authRoleAdd", decodeAuthRoleAddRequest],
  ["RoleGet", "authRoleGet", decodeAuthRoleGetRequest],
  ["RoleList", "authRoleList", decodeAuthRoleListRequest],
  ["RoleDelete", "authRoleDelete", decodeAuthRoleDeleteRequest],
  ["RoleGrantPermission", "authRoleGrantPermission", decodeAuthRoleGrantPermissionRequest],
  ["RoleRevokePermission", "authRoleRevokePermission", decodeAuthRoleRevokePermissionRequest],
];

export function authMethods(context: RpcContext): [string, MethodHandler][] {
  const { loop, authenticator } = context.member;
  const methods = rows.map(([method, kind, decode]): [string, MethodHandler] => [
    `/etcdserverpb.Auth/${method}`,
    unary(context, decode, (call, _request, bytes) => {
      loop.propose(
        kind,
        bytes,
        replying(context, call),
        identify(context, call),
        cancelledWith(context, call),
      );
    }),
  ]);
  return [
    ...methods,
    [
      "/etcdserverpb.Auth/Authenticate",
      unary(context, decodeAuthenticateRequest, (call, request) => {
        context.scheduler.start(call, loggingIn(context, call, request));
      }),
    ],
    [
      "/etcdserverpb.Auth/UserAdd",
      unary(context, decodeAuthUserAddRequest, (call, request) => {
        if (!request.options?.noPassword) authenticator.checkLength(request.password);
        authenticator.addUser(
          request,
          identify(context, call),
          settling(context, call),
          cancelledWith(context, call),
        );
      }),
    ],
    [
      "/etcdserverpb.Auth/UserChangePassword",
      unary(context, decodeAuthUserChangePasswordRequest, (call, request) => {
        authenticator.checkLength(request.password);
        authenticator.changePassword(
          request,
          identify(context, call),
          settling(context, call),
          cancelledWith(context, call),
        );
      }),
    ],
  ];
}

function* loggingIn(context: RpcContext, call: ServerCall, request: AuthenticateRequest): Job {
  const { loop, authenticator } = context.member;
  // The read comes before the queue, so that without a quorum all logins fail together.
  const error = yield* awaited<Error | undefined>((done) => loop.readIndex(done));
  if (error !== undefined) throw error;
  const permit = yield* context.logins.acquire(call);
  // bcrypt goes on even if the client leaves.
  authenticator.logIn(request, settling(context, call), () => permit.release());
}

/** Like `replying`, but also handles errors from before the proposal. */
function settling(context: RpcContext, call: ServerCall): (outcome: Settled | Error) => void {
  const reply = replying(context, call);
  return (outcome) => {
    if (!(outcome instanceof Error) || outcome instanceof EtcdError) return reply(outcome);
    if (!call.ended) fail(context, call, outcome);
  };
}
