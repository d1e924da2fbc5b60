// Which calls are recorded, and with which fields. Each field is named here, so no secret gets in by default.
import { id64Hex } from "../../../base/index.ts";
import { isReadOnlyTxn } from "../../../core/apply/index.ts";
import type { Lessor } from "../../../core/lease/index.ts";
import {
  deleteFields,
  type Fields,
  leaseFields,
  putChange,
  rangeFields,
  txnFields,
} from "./changes.ts";

import * as proto from "../../../core/proto/index.ts";

/**
 * The fields of a call's line, which may depend on its response. Undefined if the call only reads.
 */
export type Description = Fields | ((answer: Uint8Array | undefined) => Fields) | undefined;
export type Describe = (request: Uint8Array, lessor: Lessor) => Description;

const of =
  <Request>(
    decode: (bytes: Uint8Array) => Request,
    describe: (request: Request, lessor: Lessor) => Description,
  ): Describe =>
  (bytes, lessor) =>
    describe(decode(bytes), lessor);

const nameCharactersMax = 1024;
const cut = (text: string): string => text.slice(0, nameCharactersMax);

const nameIn = (names: Readonly<Record<string, number>>, value: number): string | number =>
  Object.keys(names).find((name) => names[name] === value) ?? value;

const nothing = (): Fields => ({});
const account = ({ name }: { name: string }): Fields => ({ account: cut(name) });
const role = (request: { role: string }): Fields => ({ role: cut(request.role) });
const target = ({ ID }: { ID: bigint }): Fields => ({ target: id64Hex(ID) });
const urls = ({ peerURLs }: { peerURLs: string[] }): Fields => ({
  peer_urls: cut(peerURLs.join()),
});

/** By the method's name. Locks and elections are recorded through the KV calls that they make. */
export const auditedMethods: Readonly<Record<string, Describe>> = {
  Put: of(proto.decodePutRequest, (put) => ({ changes: [putChange(put)] })),
  DeleteRange: of(
    proto.decodeDeleteRangeRequest,
    (range) => (answer) => deleteFields(range, answer),
  ),
  Txn: of(proto.decodeTxnRequest, (txn) =>
    isReadOnlyTxn(txn) ? undefined : (answer) => txnFields(txn, answer),
  ),
  Compact: of(proto.decodeCompactionRequest, ({ revision }) => ({ compact_revision: revision })),

  LeaseGrant: of(proto.decodeLeaseGrantRequest, (request) => (answer) => {
    const { ID, TTL } = answer === undefined ? request : proto.decodeLeaseGrantResponse(answer);
    return { lease: id64Hex(ID), ttl: TTL };
  }),
  LeaseRevoke: of(proto.decodeLeaseRevokeRequest, ({ ID }, lessor) => leaseFields(lessor, ID)),

  AuthEnable: nothing,
  AuthDisable: nothing,
  Authenticate: of(proto.decodeAuthenticateRequest, account),
  UserAdd: of(proto.decodeAuthUserAddRequest, account),
  UserDelete: of(proto.decodeAuthUserDeleteRequest, account),
  UserChangePassword: of(proto.decodeAuthUserChangePasswordRequest, account),
  UserGrantRole: of(proto.decodeAuthUserGrantRoleRequest, (grant) => ({
    account: cut(grant.user),
    ...role(grant),
  })),
  UserRevokeRole: of(proto.decodeAuthUserRevokeRoleRequest, (grant) => ({
    ...account(grant),
    ...role(grant),
  })),
  RoleAdd: of(proto.decodeAuthRoleAddRequest, ({ name }) => ({ role: cut(name) })),
  RoleDelete: of(proto.decodeAuthRoleDeleteRequest, role),
  RoleGrantPermission: of(proto.decodeAuthRoleGrantPermissionRequest, ({ name, perm }) => ({
    role: cut(name),
    ...(perm && { permission: nameIn(proto.PermissionType, perm.permType), ...rangeFields(perm) }),
  })),
  RoleRevokePermission: of(proto.decodeAuthRoleRevokePermissionRequest, (grant) => ({
    ...role(grant),
    ...rangeFields(grant),
  })),

  MemberAdd: of(proto.decodeMemberAddRequest, (member) => ({
    ...urls(member),
    learner: member.isLearner,
  })),
  MemberUpdate: of(proto.decodeMemberUpdateRequest, (member) => ({
    ...target(member),
    ...urls(member),
  })),
  MemberRemove: of(proto.decodeMemberRemoveRequest, target),
  MemberPromote: of(proto.decodeMemberPromoteRequest, target),

  Alarm: of(proto.decodeAlarmRequest, ({ action, alarm, memberID }) =>
    action === proto.AlarmAction.GET
      ? undefined
      : {
          action: nameIn(proto.AlarmAction, action),
          alarm: nameIn(proto.AlarmType, alarm),
          target: id64Hex(memberID),
        },
  ),
  Defragment: nothing,
  Snapshot: nothing,
  MoveLeader: of(proto.decodeMoveLeaderRequest, ({ targetID }) => target({ ID: targetID })),
  Downgrade: of(proto.decodeDowngradeRequest, ({ action, version }) => ({
    action: nameIn(proto.DowngradeAction, action),
    version: cut(version),
  })),
};
