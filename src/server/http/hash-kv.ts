// GET /members/hashkv: this member's hash at a revision, for peers that compare (etcdserver/corrupt.go).
import { decodeUtf8, id64Hex } from "../../base/index.ts";
import { hashAt, type EtcdMember } from "../member/index.ts";
import { type Handler, onlyGet, replyError, replyJson } from "./reply.ts";
import { readBody } from "./request-body.ts";

/** The size limit of the request, which holds only a revision. */
const bodyBytesMax = 64 * 1024;

export const hashKv = (member: EtcdMember): Handler =>
  onlyGet((request, response) => {
    // etcd's corruption checks ask learners too, and skip only a member that gives no hash.
    if (member.options.isObserver === true)
      return replyError(response, 503, "this member is only an observer");
    const cluster = request.headers["x-etcd-cluster-id"] ?? "";
    if (cluster !== "" && cluster !== id64Hex(member.clusterId)) {
      return replyError(response, 412, "cluster ID mismatch");
    }
    readBody(request, bodyBytesMax, (body) => {
      if (typeof body === "string") return replyError(response, 400, "error reading body");
      answer(member, response, decodeUtf8(body) ?? "");
    });
  });

function answer(member: EtcdMember, response: Parameters<Handler>[1], body: string): void {
  const { log } = member;
  const revision = revisionOf(body);
  if (revision instanceof Error) {
    log.warn("failed to unmarshal request", { error: revision });
    return replyError(response, 400, "error unmarshalling request");
  }
  const { currentRevision } = member.store;
  hashAt(member, revision, (hash) => {
    if (hash instanceof Error) {
      const error = hash.message.replace(/^etcdserver: /, "");
      log.warn("failed to get hashKV", { "requested-revision": revision, error });
      return replyError(response, 400, error);
    }
    response.setHeader("X-Etcd-Cluster-ID", id64Hex(member.clusterId));
    // Go leaves out what is zero.
    const fields = {
      header: { revision: currentRevision },
      hash: hash.hash || undefined,
      compact_revision: hash.compactRevision || undefined,
      hash_revision: hash.revision || undefined,
    };
    replyJson(response, JSON.stringify(fields));
  });
}

function revisionOf(body: string): number | Error {
  try {
    const { revision = 0 } = JSON.parse(body) as { revision?: unknown };
    return Number.isSafeInteger(revision) ? (revision as number) : new Error("not a revision");
  } catch (error) {
    return error as Error;
  }
}
