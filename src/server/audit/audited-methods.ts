// Which calls are recorded, and with which fields. Each field is named here, so no secret gets in by default.
import { decodeUtf8, hexOf, type Id64, id64Hex } from "../../base/index.ts";
import { isReadOnlyTxn } from "../../core/apply/index.ts";
import type { Lessor } from "../../core/lease/index.ts";
import * as proto from "../../core/proto/index.ts";
import {
  decodeDeleteRangeResponse,
  decodeTxnResponse,
  type DeleteRangeRequest,
  type PutRequest,
  type TxnRequest,
  type TxnResponse,
} from "../../core/proto/index.ts";

/** The fields of a call's line, which may depend on its answer. Undefined if the call only reads. */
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

// The keys that a request changes, as fields of a line.
export type Fields = Readonly<Record<string, unknown>>;

const changesMax = 1024;
const keyBytesMax = 1024;

/** `name` for text, `name_hex` for other bytes, and `name_bytes` if they were cut. */
function bytesFields(name: string, bytes: Uint8Array): Fields {
  const kept = bytes.subarray(0, keyBytesMax);
  const text = decodeUtf8(kept);
  const field = text === undefined ? { [`${name}_hex`]: hexOf(kept) } : { [name]: text };
  return kept.length < bytes.length ? { ...field, [`${name}_bytes`]: bytes.length } : field;
}

const rangeFields = ({ key, rangeEnd }: Pick<DeleteRangeRequest, "key" | "rangeEnd">): Fields => ({
  ...bytesFields("key", key),
  ...(rangeEnd.length > 0 && bytesFields("range_end", rangeEnd)),
});

const putChange = ({ key, lease }: PutRequest): Fields => ({
  op: "put",
  ...bytesFields("key", key),
  lease: lease === 0n ? undefined : id64Hex(lease),
});

const deleteFields = (request: DeleteRangeRequest, answer?: Uint8Array): Fields => ({
  changes: [
    {
      op: "delete",
      ...rangeFields(request),
      deleted: answer && decodeDeleteRangeResponse(answer).deleted,
    },
  ],
});

function txnFields(request: TxnRequest, answer?: Uint8Array): Fields {
  const response = answer && decodeTxnResponse(answer);
  return { succeeded: response?.succeeded, ...listed(txnChanges(request, response)) };
}

/** Follows the branches that were taken. Without an answer it lists both, marked `conditional`. */
function* txnChanges(txn: TxnRequest, answer: TxnResponse | undefined): Generator<Fields> {
  const succeeded = txn.compare.length === 0 || answer?.succeeded;
  const taken = succeeded === true ? txn.success : txn.failure;
  const mark = succeeded === undefined && { conditional: true };
  for (const [at, { request }] of (mark ? [...txn.success, ...txn.failure] : taken).entries()) {
    const response = answer?.responses[at]?.response;
    if (request?.case === "requestPut") yield { ...putChange(request.value), ...mark };
    if (request?.case === "requestDeleteRange") {
      const deleted = response?.case === "responseDeleteRange" ? response.value.deleted : undefined;
      yield { op: "delete", ...rangeFields(request.value), deleted, ...mark };
    }
    if (request?.case === "requestTxn") {
      const inner = response?.case === "responseTxn" ? response.value : undefined;
      for (const change of txnChanges(request.value, inner)) yield { ...change, ...mark };
    }
  }
}

/** The keys that the lease holds now. */
export function leaseFields(lessor: Lessor, id: Id64): Fields {
  function* deletions(): Generator<Fields> {
    for (const key of lessor.eachKeyOf(id)) yield { op: "delete", ...bytesFields("key", key) };
  }
  return { lease: id64Hex(id), ...listed(deletions()) };
}

function listed(all: Iterable<Fields>): Fields {
  const changes: Fields[] = [];
  for (const change of all) {
    if (changes.length === changesMax) return { changes, more: true };
    changes.push(change);
  }
  return { changes };
}
