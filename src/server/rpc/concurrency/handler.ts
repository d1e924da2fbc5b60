import { Code, errorByMessage, errors, EtcdError } from "../../../core/errors/index.ts";
import type { MethodPath, RequestOf, ResponseBytes } from "../../../core/proto/index.ts";
import type { ServerCall } from "../../../io/grpc/index.ts";
import { fail, type RpcContext } from "../context.ts";
import type { LeaderStreams } from "../cluster/leader-streams.ts";
import type { OpenCalls } from "../open-calls.ts";
import type { RequestHandler } from "../service.ts";
import { InnerCalls, type Methods } from "./inner-calls.ts";
import { runScript, type Script } from "./script.ts";
import type { Caller } from "./steps.ts";

/** The context of the Lock and Election services, which also call the member's other services. */
export interface ConcurrencyContext extends RpcContext {
  readonly methods: Methods;
  readonly leaderStreams: LeaderStreams;
  readonly openCalls: OpenCalls;
}

export const callerOf = ({ methods, member }: ConcurrencyContext, call: ServerCall): Caller => ({
  call,
  inner: new InnerCalls(methods, call),
  isAuthEnabled: () => member.auth.isEnabled,
  soon: (fn) => member.clock.soon(fn),
});

/**
 * Converts an error to the form in which etcd's Lock and Election services return it. etcd's
 * in-process client loses the gRPC code of an etcd error, so clients see Unknown with the original
 * text. Other errors keep their code. So does "server stopped", because it tells the client to try
 * another member.
 */
export const withoutEtcdCode = (error: unknown): unknown =>
  error instanceof EtcdError &&
  error !== errors.stopped() &&
  errorByMessage(error.message) !== undefined
    ? new EtcdError(Code.Unknown, error.message)
    : error;

/** Creates a unary handler from a script that returns the response. */
export const scriptHandler = <Path extends MethodPath>(
  context: ConcurrencyContext,
  script: (
    caller: Caller,
    request: RequestOf<NoInfer<Path>>,
  ) => Script<ResponseBytes<NoInfer<Path>>>,
): RequestHandler<Path> => ({
  keepsRequest: true,
  handle: (call, request) => {
    context.openCalls.scriptBegan();
    const caller = callerOf(context, call);
    runScript(script(caller, request), (outcome) => {
      context.openCalls.scriptEnded();
      if ("error" in outcome) fail(context, call, withoutEtcdCode(outcome.error));
      else call.reply(outcome.result);
    });
  },
});
