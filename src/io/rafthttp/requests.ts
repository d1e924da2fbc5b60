// Makes requests to other members and interprets their responses (rafthttp util.go).
import { latin1FromBytes } from "../../base/index.ts";
import { minClusterVersion } from "../../release/index.ts";
import type { HeaderFields, PeerAnswerHead, PeerCall, PeerCallRequest } from "../http/index.ts";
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
  };
}

export function postHeaders(context: TransportContext, contentType: string): HeaderFields {
  return { "Content-Type": contentType, ...identityHeaders(context) };
}

/** A response with a short body. */
export interface Answer {
  readonly head: PeerAnswerHead;
  readonly body: string;
}

export type Answered = (error: Error | undefined, answer: Answer | undefined) => void;

const answerBytesMax = 64 * 1024;

/**
 * Makes a request that has a short response, and calls `done` once, asynchronously. A timeout of
 * Infinity means none. After `abort` on the returned call, `done` is not called.
 */
export function ask(
  context: TransportContext,
  request: PeerCallRequest,
  timeoutMs: number,
  done: Answered,
  onDrain: () => void = () => {},
): PeerCall {
  const { clock, dialer } = context.options;
  let head: PeerAnswerHead | undefined;
  let body = "";
  const finish = (error: Error | undefined): void => {
    cancel();
    if (error === undefined) done(undefined, { head: head!, body });
    else done(error, undefined);
  };
  const call = dialer.open(request, {
    onHead: (arrived) => {
      head = arrived;
    },
    onBytes: (bytes) => {
      if (body.length + bytes.length <= answerBytesMax) body += latin1FromBytes(bytes);
      else {
        call.abort();
        finish(new Error("answer too large"));
      }
    },
    onEnd: () => finish(undefined),
    onError: finish,
    onDrain,
  });
  const tooLate = (): void => {
    call.abort();
    finish(new Error("i/o timeout"));
  };
  const cancel = timeoutMs === Infinity ? () => {} : clock.after(timeoutMs, tooLate);
  return {
    write: (bytes) => call.write(bytes),
    end: () => call.end(),
    abort: () => {
      cancel();
      call.abort();
    },
  };
}

export class MemberRemovedError extends Error {
  override readonly name = "MemberRemovedError";

  constructor() {
    super(memberRemovedText);
  }
}

/** Returns the error that a response to POST /raft stands for, or undefined on success. */
export function postFailure(
  context: TransportContext,
  answer: Answer,
  url: string,
  remoteHex: string,
): Error | undefined {
  const { log } = context.options;
  const { status } = answer.head;
  const bodyText = answer.body.replace(/\n$/, "");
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
      "remote-peer-cluster-id": answer.head.header("X-Etcd-Cluster-ID"),
      "local-member-cluster-id": context.clusterHex,
    });
    return new Error(clusterMismatchText);
  }
  return new Error(`unhandled error "${bodyText}" when precondition failed`);
}
