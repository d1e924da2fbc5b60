// etcdserverpb.Cluster: lists and changes the members.
import { EtcdError, errors } from "../../../core/errors/index.ts";
import {
  decodeMemberAddRequest,
  decodeMemberListRequest,
  decodeMemberPromoteRequest,
  decodeMemberRemoveRequest,
  decodeMemberUpdateRequest,
  encodeMemberAddResponse,
  encodeMemberListResponse,
  makeMember,
  makeMemberAddResponse,
  type Member as MemberMessage,
  type ResponseHeader,
} from "../../../core/proto/index.ts";
import type { Member } from "../../../core/membership/index.ts";
import type { MethodHandler, ServerCall } from "../../../io/grpc/index.ts";
import { peerUrls } from "../../../base/index.ts";
import { cancelledWith } from "../cancellation.ts";
import { fail, headerOf, type RpcContext, unary } from "../context.ts";
import { requireAdmin, requireUser, tokenOf } from "../auth/identity.ts";
import { replyBytes } from "../large-answer.ts";

const messageOf = (member: Member): MemberMessage =>
  makeMember({
    ID: member.id,
    name: member.name,
    peerURLs: [...member.peerUrls],
    clientURLs: [...member.clientUrls],
    isLearner: member.isLearner,
  });

/** The common part of this service's responses. They carry no revision (etcdserver/api/v3rpc/member.go). */
interface MemberListing {
  readonly header: ResponseHeader;
  readonly members: MemberMessage[];
}

/** The responses of MemberList, MemberRemove, MemberUpdate and MemberPromote have the same fields. */
const encodeListing: (answer: MemberListing) => Uint8Array = encodeMemberListResponse;

const listingOf = (context: RpcContext, members: readonly Member[]): MemberListing => ({
  header: headerOf(context, 0),
  members: members.map(messageOf),
});

/** Answers a call with the member list after a change, or with the error. */
const changing =
  (context: RpcContext, call: ServerCall, encode = encodeListing) =>
  (outcome: readonly Member[] | EtcdError): void => {
    if (call.ended) return;
    if (outcome instanceof EtcdError) return call.end(outcome);
    replyBytes(context, call, encode(listingOf(context, outcome)));
  };

export const clusterMethods = (context: RpcContext): [string, MethodHandler][] => [
  ["/etcdserverpb.Cluster/MemberList", list(context)],
  ["/etcdserverpb.Cluster/MemberAdd", add(context)],
  ["/etcdserverpb.Cluster/MemberRemove", remove(context)],
  ["/etcdserverpb.Cluster/MemberUpdate", update(context)],
  ["/etcdserverpb.Cluster/MemberPromote", promote(context)],
];

const list = (context: RpcContext): MethodHandler =>
  unary(context, decodeMemberListRequest, (call, { linearizable }) => {
    const { member } = context;
    const answer = (): void => {
      requireUser(context, call);
      replyBytes(context, call, encodeListing(listingOf(context, member.cluster.members())));
    };
    if (!linearizable) return answer();
    member.loop.readIndex((error) => {
      try {
        if (error !== undefined) throw error;
        answer();
      } catch (refusal) {
        fail(context, call, refusal);
      }
    });
  });

const add = (context: RpcContext): MethodHandler =>
  unary(context, decodeMemberAddRequest, (call, { peerURLs, isLearner }) => {
    // The URLs are checked before the caller, as in ClusterServer.MemberAdd.
    const urls = peerUrls(peerURLs);
    if (urls === undefined) throw errors.memberBadURLs();
    requireAdmin(context, call);
    context.member.duties.membership.vet({ kind: "add", isLearner });
    context.member.duties.membership.add(
      urls,
      { isLearner },
      (outcome, added) => {
        const encode = (answer: MemberListing): Uint8Array =>
          encodeMemberAddResponse(makeMemberAddResponse({ ...answer, member: messageOf(added) }));
        changing(context, call, encode)(outcome);
      },
      cancelledWith(context, call),
    );
  });

const remove = (context: RpcContext): MethodHandler =>
  unary(context, decodeMemberRemoveRequest, (call, { ID }) => {
    requireAdmin(context, call);
    context.member.duties.membership.vet({ kind: "remove", id: ID });
    context.member.duties.membership.remove(
      ID,
      changing(context, call),
      cancelledWith(context, call),
    );
  });

const update = (context: RpcContext): MethodHandler =>
  unary(context, decodeMemberUpdateRequest, (call, { ID, peerURLs }) => {
    requireAdmin(context, call);
    // etcd does not check the URLs, and all its members panic when they apply invalid ones.
    if (peerUrls(peerURLs) === undefined) throw errors.memberBadURLs();
    context.member.duties.membership.vet({ kind: "update", id: ID, peerUrls: peerURLs });
    context.member.duties.membership.update(
      ID,
      peerURLs,
      changing(context, call),
      cancelledWith(context, call),
    );
  });

const promote = (context: RpcContext): MethodHandler =>
  unary(context, decodeMemberPromoteRequest, (call, { ID }) => {
    requireAdmin(context, call);
    const { membership } = context.member.duties;
    membership.vet({ kind: "promote", id: ID });
    membership.promote(ID, { token: tokenOf(call) }, changing(context, call));
  });
