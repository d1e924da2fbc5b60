// Peer endpoints for the member list, the downgrade state and promoting a learner
// (etcdserver/api/etcdhttp/peer.go). Only the leader knows a learner's progress. One more endpoint,
// which etcd lacks, tells a member with a full disk whether this one has space.
import { id64Hex } from "../../base/index.ts";
import { EtcdError, errors } from "../../core/errors/index.ts";
import { type Member, memberJson } from "../../core/membership/index.ts";
import type { IncomingMessage, ServerResponse } from "../../io/http/index.ts";
import { type EtcdMember, type OwningCall, spacePeerPath } from "../member/index.ts";
import { type Handler, onlyGet, replyError, replyJson } from "./reply.ts";

const promotePath = "/members/promote/";

export const clusterRoutes = (member: EtcdMember): [string, Handler][] => [
  ["/members", onlyGet(members(member))],
  ["/downgrade/enabled", onlyGet(downgradeEnabled(member))],
  [promotePath, promote(member)],
  [spacePeerPath, onlyGet(space(member))],
];

/** Returns the route for a URL, without a trailing member id. */
export const routeOf = (url: string): string => (url.startsWith(promotePath) ? promotePath : url);

function tellCluster(member: EtcdMember, response: ServerResponse): void {
  response.setHeader("X-Etcd-Cluster-ID", id64Hex(member.clusterId));
}

const membersText = (all: readonly Member[]): string =>
  `[${all.map((member) => memberJson(member)).join(",")}]\n`;

const members =
  (member: EtcdMember): Handler =>
  (_request, response) => {
    tellCluster(member, response);
    replyJson(response, membersText(member.cluster.members()));
  };

const space =
  (member: EtcdMember): Handler =>
  (_request, response) => {
    tellCluster(member, response);
    response.setHeader("Content-Type", "text/plain");
    response.end(member.fullDisk.ownSpace());
  };

const downgradeEnabled =
  (member: EtcdMember): Handler =>
  (_request, response) => {
    tellCluster(member, response);
    let isDone = false;
    const end = (problem: string | undefined): void => {
      if (isDone) return;
      isDone = true;
      cancel();
      if (problem !== undefined) {
        return replyError(response, 500, `failed linearized read: ${problem}`);
      }
      response.setHeader("Content-Type", "text/plain");
      response.end(String(member.downgradeInfo().enabled));
    };
    // The read may first wait for an earlier round to fail, so limit the total time.
    const { requestTimeoutMs } = member.loop.settings;
    const cancel = member.clock.after(requestTimeoutMs, () => end("context deadline exceeded"));
    member.loop.readIndex((error) => end(error?.message));
  };

/** Returns the client's token that another member forwarded, with or without `Bearer`. */
const tokenOf = ({ headers }: IncomingMessage): string | undefined =>
  headers.authorization?.replace(/^Bearer /, "") || undefined;

/** The error if this token may not change the cluster, or undefined. */
function adminRefusal(member: EtcdMember, token: string | undefined): EtcdError | undefined {
  const { auth, credentials } = member;
  if (!auth.isEnabled) return undefined;
  const user = token === undefined ? undefined : credentials.providerTokens?.userOf(token);
  if (typeof user === "string")
    return auth.adminRefusal({ username: user, revision: auth.revision });
  if (user !== undefined) return user;
  const info = token === undefined ? undefined : auth.tokens.infoOf(token, auth.revision);
  if (token !== undefined && info === undefined) return errors.invalidAuthToken();
  return auth.adminRefusal(info);
}

const promote =
  (member: EtcdMember): Handler =>
  (request, response) => {
    if (request.method !== "POST") {
      response.setHeader("Allow", "POST");
      return replyError(response, 405, "Method Not Allowed");
    }
    tellCluster(member, response);
    const idText = (request.url ?? "").slice(promotePath.length).replace(/\?.*$/, "");
    if (!/^\d{1,20}$/.test(idText) || BigInt(idText) >= 1n << 64n) {
      return replyError(response, 404, `member ${idText} not found in cluster`);
    }
    const id = BigInt(idText);
    const refused = (error: EtcdError): void => {
      const fields = { "member-id": id64Hex(id), error };
      member.log.warn("failed to promote a member", fields);
      const refusal = refusals.get(error);
      if (refusal !== undefined) return replyError(response, ...refusal);
      // Only this response of the peer port is wrapped in httptypes.HTTPError.
      response.statusCode = 500;
      replyJson(response, '{"message":"Internal Server Error"}');
    };
    const token = tokenOf(request);
    const proceed = (tokenRefusal?: EtcdError): void => {
      const refusal = tokenRefusal ?? adminRefusal(member, token);
      if (refusal !== undefined) return refused(refusal);
      member.duties.membership.promote(callOf(response), id, { token }, (outcome) => {
        if (outcome instanceof EtcdError) refused(outcome);
        else replyJson(response, membersText(outcome));
      });
    };
    const { providerTokens } = member.credentials;
    if (token === undefined || providerTokens === undefined || !member.auth.isEnabled)
      return proceed();
    const peer = { address: request.socket.remoteAddress ?? "" };
    void providerTokens.verify(token, { peer, ended: false }).then(proceed);
  };

/** The follower that forwards a promotion closes its request when its own client leaves. */
const callOf = (response: ServerResponse): OwningCall => ({
  get ended() {
    return response.destroyed;
  },
  onEnd: (listener) => void response.once("close", () => listener(undefined, "reset")),
});

/** The texts of etcd's membership errors, which differ from their gRPC forms. */
const refusals = new Map<EtcdError, [number, string]>([
  [errors.memberNotFound(), [404, "membership: ID not found"]],
  [errors.memberNotLearner(), [412, "membership: can only promote a learner member"]],
  [errors.learnerNotReady(), [412, errors.learnerNotReady().message]],
]);
