// etcdserverpb.Cluster: lists and changes the members.
import { EtcdError, errors } from "../../../core/errors/index.ts";
import {
  encodeMemberAddResponse,
  encodeMemberListResponse,
  encodeMemberPromoteResponse,
  encodeMemberRemoveResponse,
  encodeMemberUpdateResponse,
  type Encoded,
  makeMember,
  makeMemberAddResponse,
  type Member as MemberMessage,
  type MethodPath,
  type ResponseBytes,
  type ResponseHeader,
} from "../../../core/proto/index.ts";
import type { Member } from "../../../core/membership/index.ts";
import { peerUrls } from "../../../base/index.ts";
import { fail, headerOf, type RpcContext } from "../context.ts";
import { requireAdmin, requireUser, tokenOf } from "../auth/identity.ts";
import { replyBytes } from "../large-answer.ts";
import type { Handlers, MethodCall } from "../service.ts";

type Cluster = Handlers<"etcdserverpb.Cluster">;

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

const listingOf = (context: RpcContext, members: readonly Member[]): MemberListing => ({
  header: headerOf(context, 0),
  members: members.map(messageOf),
});

/** Returns a callback that responds with the member list after a change, or with the error. */
const changing =
  <Path extends MethodPath>(
    context: RpcContext,
    call: MethodCall<Path>,
    encode: (listing: MemberListing) => ResponseBytes<NoInfer<Path>>,
  ) =>
  (outcome: readonly Member[] | EtcdError): void => {
    if (call.ended) return;
    if (outcome instanceof EtcdError) return call.end(outcome);
    replyBytes(context, call, encode(listingOf(context, outcome)));
  };

export const clusterHandlers = (context: RpcContext): Cluster => ({
  MemberList: list(context),
  MemberAdd: add(context),
  MemberRemove: remove(context),
  MemberUpdate: update(context),
  MemberPromote: promote(context),
});

const list =
  (context: RpcContext): Cluster["MemberList"] =>
  (call, { linearizable }) => {
    const { member } = context;
    const answer = (): void => {
      requireUser(context, call);
      replyBytes(
        context,
        call,
        encodeMemberListResponse(listingOf(context, member.cluster.members())),
      );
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
  };

const add =
  (context: RpcContext): Cluster["MemberAdd"] =>
  (call, { peerURLs, isLearner }) => {
    // As in etcd's ClusterServer.MemberAdd, the URLs are validated before the caller's permissions.
    const urls = peerUrls(peerURLs);
    if (urls === undefined) throw errors.memberBadURLs();
    requireAdmin(context, call);
    context.member.duties.membership.vet({ kind: "add", isLearner });
    context.member.duties.membership.add(call, urls, { isLearner }, (outcome, added) => {
      const encode = (answer: MemberListing): Encoded<"etcdserverpb.MemberAddResponse"> =>
        encodeMemberAddResponse(makeMemberAddResponse({ ...answer, member: messageOf(added) }));
      changing(context, call, encode)(outcome);
    });
  };

const remove =
  (context: RpcContext): Cluster["MemberRemove"] =>
  (call, { ID }) => {
    requireAdmin(context, call);
    context.member.duties.membership.vet({ kind: "remove", id: ID });
    context.member.duties.membership.remove(
      call,
      ID,
      changing(context, call, encodeMemberRemoveResponse),
    );
  };

const update =
  (context: RpcContext): Cluster["MemberUpdate"] =>
  (call, { ID, peerURLs }) => {
    requireAdmin(context, call);
    // etcd does not check the URLs, and all its members panic when they apply invalid ones.
    if (peerUrls(peerURLs) === undefined) throw errors.memberBadURLs();
    context.member.duties.membership.vet({ kind: "update", id: ID, peerUrls: peerURLs });
    context.member.duties.membership.update(
      call,
      ID,
      peerURLs,
      changing(context, call, encodeMemberUpdateResponse),
    );
  };

const promote =
  (context: RpcContext): Cluster["MemberPromote"] =>
  (call, { ID }) => {
    requireAdmin(context, call);
    const { membership } = context.member.duties;
    membership.vet({ kind: "promote", id: ID });
    membership.promote(
      call,
      ID,
      { token: tokenOf(call) },
      changing(context, call, encodeMemberPromoteResponse),
    );
  };
