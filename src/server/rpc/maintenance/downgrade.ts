// Maintenance.Downgrade: preparing a cluster for members one minor version older
// (EtcdServer.Downgrade, version.Manager).
import type { AuthInfo } from "../../../core/auth/index.ts";
import { errors, EtcdError } from "../../../core/errors/index.ts";
import {
  DowngradeAction,
  encodeDowngradeInfoSetRequest,
  encodeDowngradeResponse,
  makeDowngradeInfoSetRequest,
} from "../../../core/proto/index.ts";
import type { ServerCall } from "../../../io/grpc/index.ts";
import { endOfHold } from "../../../release/index.ts";
import { isOneMinorBelow, minorOf, minorText } from "../../member/index.ts";
import { fail, headerOf, type RpcContext } from "../context.ts";
import { requireAdmin } from "../auth/identity.ts";
import type { Handlers, MethodCall } from "../service.ts";

type Done = (error: EtcdError | undefined) => void;

export const downgrade =
  (context: RpcContext): Handlers<"etcdserverpb.Maintenance">["Downgrade"] =>
  (call, { action, version }) => {
    const info = requireAdmin(context, call);
    const reply = answeringVersion(context, call);
    switch (action) {
      case DowngradeAction.VALIDATE:
        return validate(context, targetOf(version), reply);
      case DowngradeAction.ENABLE:
        return enable(context, call, info, version, reply);
      case DowngradeAction.CANCEL:
        return version === endOfHold
          ? endHold(context, call, reply)
          : cancel(context, call, info, reply);
      default:
        throw errors.unknownMethod();
    }
  };

/**
 * Returns a callback that responds with the cluster's major and minor version, as every action
 * does.
 */
const answeringVersion =
  (context: RpcContext, call: MethodCall<"/etcdserverpb.Maintenance/Downgrade">): Done =>
  (error) => {
    if (call.ended) return;
    if (error !== undefined) return fail(context, call, error);
    const version = (context.member.cluster.version ?? "").replace(/\.\d+$/, "");
    const response = { header: headerOf(context), version };
    call.reply(encodeDowngradeResponse(response));
  };

/** `3.6` and `3.6.4` both mean 3.6.0. @throws wrongDowngradeVersionFormat */
function targetOf(version: string): string {
  for (const text of [version, `${version}.0`]) {
    if (minorOf(text) !== undefined) return minorText(text);
  }
  throw errors.wrongDowngradeVersionFormat();
}

function validate({ member }: RpcContext, target: string, done: Done): void {
  if (member.cluster.version === undefined) return done(errors.clusterVersionUnavailable());
  // The local downgrade state may be stale.
  member.loop.readIndex((error) => {
    if (error !== undefined) return done(error);
    const now = minorOf(member.cluster.version ?? "");
    if (now === undefined || !isOneMinorBelow(minorOf(target)!, now)) {
      return done(errors.invalidDowngradeTargetVersion());
    }
    done(member.downgradeInfo().enabled ? errors.downgradeInProcess() : undefined);
  });
}

function enable(
  context: RpcContext,
  call: ServerCall,
  info: AuthInfo | undefined,
  version: string,
  done: Done,
): void {
  const { log } = context.member;
  const refuse = (error: EtcdError): void => {
    log.warn("reject downgrade request", { error });
    done(error);
  };
  let target: string;
  try {
    target = targetOf(version);
  } catch (error) {
    return refuse(error as EtcdError);
  }
  validate(context, target, (refusal) => {
    if (refusal !== undefined) return refuse(refusal);
    propose(context, call, info, { enabled: true, ver: target }, (error) => {
      if (error === undefined) done(undefined);
      else refuse(error);
    });
  });
}

/** Like etcd, reports success even if there was nothing to cancel. Only the log shows the error. */
function cancel(
  context: RpcContext,
  call: ServerCall,
  info: AuthInfo | undefined,
  done: Done,
): void {
  const { member } = context;
  if (member.cluster.version === undefined) return done(errors.clusterVersionUnavailable());
  const over: Done = (error) => {
    if (error !== undefined) member.log.warn("failed to cancel downgrade", { error });
    done(undefined);
  };
  member.loop.readIndex((error) => {
    if (error !== undefined) return over(error);
    if (!member.downgradeInfo().enabled) return over(errors.noInflightDowngrade());
    propose(context, call, info, { enabled: false, ver: "" }, over);
  });
}

/**
 * Serves `quorate migrate confirm`. It waits for the read index, because the member list and the
 * downgrade state must be current.
 */
function endHold({ member }: RpcContext, call: ServerCall, done: Done): void {
  member.loop.readIndex((error) =>
    error ? done(error) : member.duties.versions.endHold(call, done),
  );
}

function propose(
  { member }: RpcContext,
  call: ServerCall,
  info: AuthInfo | undefined,
  set: { enabled: boolean; ver: string },
  done: Done,
): void {
  const request = encodeDowngradeInfoSetRequest(makeDowngradeInfoSetRequest(set));
  member.loop.propose(
    call,
    "downgradeInfoSet",
    request,
    (outcome) => done(outcome instanceof EtcdError ? outcome : undefined),
    info,
  );
}
