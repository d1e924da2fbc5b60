// Makes requests to other members and interprets their responses (rafthttp util.go).
import { latin1FromBytes } from "../../base/index.ts";
import { minClusterVersion } from "../../release/index.ts";
import type { HeaderFields } from "../http/index.ts";
import type { PeerAnswer } from "./peer-asker.ts";
import type { TransportContext } from "./ports.ts";

export const raftPath = "/raft";
export const probingPath = "/raft/probing";
export const streamPath = "/raft/stream";
export const snapshotPath = "/raft/snapshot";

export const memberRemovedText = "the member has been permanently removed from the cluster";
export const incompatibleText = "incompatible version";
export const clusterMismatchText = "cluster ID mismatch";

/** Headers that identify this member. */
export function identityHeaders(context: TransportContext): Record<string, string> {
  const { options, localHex, clusterHex } = context;
  return {
    "X-Server-From": localHex,
    "X-Server-Version": options.serverVersion,
    "X-Min-Cluster-Version": minClusterVersion,
    "X-Etcd-Cluster-ID": clusterHex,
    "X-PeerURLs": options.urls.join(","),
    ...options.headers,
  };
}

export function postHeaders(context: TransportContext, contentType: string): HeaderFields {
  return { "Content-Type": contentType, ...identityHeaders(context) };
}

/** The responses to raft's own requests are short. */
export const answerBytesMax = 64 * 1024;

export class MemberRemovedError extends Error {
  override readonly name = "MemberRemovedError";

  constructor() {
    super(memberRemovedText);
  }
}

/** Returns the error that a response to POST /raft stands for, or undefined on success. */
export function postFailure(
  context: TransportContext,
  answer: PeerAnswer | Error,
  url: string,
  remoteHex: string,
): Error | undefined {
  if (answer instanceof Error) return answer;
  const { log } = context.options;
  const { status } = answer;
  const bodyText = latin1FromBytes(answer.body).replace(/\n$/, "");
  if (status === 204) return undefined;
  if (status === 403) return new MemberRemovedError();
  if (status !== 412) {
    return new Error(`unexpected http status ${status} (${bodyText}) while posting to "${url}"`);
  }
  if (bodyText === incompatibleText) {
    log.error("request sent was ignored by peer", { "remote-peer-id": remoteHex });
    return new Error(incompatibleText);
  }
  if (bodyText === clusterMismatchText) {
    log.error("request sent was ignored due to cluster ID mismatch", {
      "remote-peer-id": remoteHex,
      "remote-peer-cluster-id": answer.header("X-Etcd-Cluster-ID"),
      "local-member-cluster-id": context.clusterHex,
    });
    return new Error(clusterMismatchText);
  }
  return new Error(`unhandled error "${bodyText}" when precondition failed`);
}
