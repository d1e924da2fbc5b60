// The context that all services share, and helpers to build a response header or fail a call.
import { errorText, InvariantError } from "../../base/index.ts";
import { Code, EtcdError } from "../../core/errors/index.ts";
import {
  MalformedError,
  makeResponseHeader,
  type ResponseHeader,
  serviceDescriptors,
} from "../../core/proto/index.ts";
import { ByteAccount } from "../../io/byte-account/index.ts";
import type { ServerCall } from "../../io/grpc/index.ts";
import { LoginQueue, Scheduler } from "../extensions/load/index.ts";
import type { EtcdMember } from "../member/index.ts";

export interface ServerContext {
  readonly member: EtcdMember;
}

export interface RpcContext extends ServerContext {
  readonly scheduler: Scheduler;
  readonly logins: LoginQueue;
  readonly account: ByteAccount;
}

export const contextOf = (
  member: EtcdMember,
  account = new ByteAccount({ clock: member.clock }),
): RpcContext => ({
  member,
  account,
  logins: new LoginQueue({
    nowMs: () => member.clock.nowMs(),
    // Two per thread, so that each thread has its next password ready.
    limit: 2 * member.authenticator.threads,
    requestTimeoutMs: member.loop.settings.requestTimeoutMs,
  }),
  scheduler: new Scheduler({
    clock: member.clock,
    isNearBacklog: () => member.isNearBacklog,
    commitRoundTripMs: () => member.peers?.commitRoundTripMs ?? 0,
    fail: (call, error) => fail({ member }, call, error),
  }),
});

/** Returns a response header with the given revision, or by default the store's current revision. */
export const headerOf = ({ member }: ServerContext, revision?: number): ResponseHeader =>
  makeResponseHeader({
    clusterId: member.clusterId,
    memberId: member.memberId,
    revision: revision ?? member.store.currentRevision,
    raftTerm: member.loop.term,
  });

/**
 * Fails the call. An etcd error keeps its status, and a malformed request gets Internal. Any other
 * error is logged and sent as Unknown.
 * @throws InvariantError, which is rethrown because a failed assertion must stop the member
 */
export function fail(context: ServerContext, call: ServerCall, error: unknown): void {
  if (error instanceof EtcdError) return call.end(error);
  // Assertions are expected to fail after a stop, which closes the files under unfinished reads.
  if (error instanceof InvariantError && !context.member.loop.isStopped) throw error;
  if (error instanceof MalformedError) {
    const what = isStreaming(call.path)
      ? "failed to unmarshal the received message"
      : "error unmarshalling request";
    const message = `grpc: ${what}: ${error.message}`;
    return call.end({ code: Code.Internal, message });
  }
  context.member.log.error("a request failed unexpectedly", { path: call.path, error });
  call.end({ code: Code.Unknown, message: errorText(error) });
}

/** grpc-go's error text differs between streaming and unary methods. */
const isStreaming = (path: string): boolean =>
  Object.values(serviceDescriptors)
    .flat()
    .some((method) => method.path === path && (method.requestStream || method.responseStream));
