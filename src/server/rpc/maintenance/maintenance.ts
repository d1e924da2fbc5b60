// etcdserverpb.Maintenance: status, alarms, hashes and leadership transfer.
import type { AuthInfo } from "../../../core/auth/index.ts";
import { errors, EtcdError } from "../../../core/errors/index.ts";
import type { KeyValueHash } from "../../../core/mvcc/index.ts";
import {
  AlarmAction,
  decodeAlarmRequest,
  decodeDowngradeRequest,
  decodeHashKVRequest,
  decodeHashRequest,
  decodeMoveLeaderRequest,
  decodeStatusRequest,
  DowngradeAction,
  encodeDowngradeInfoSetRequest,
  encodeDowngradeResponse,
  encodeHashKVResponse,
  encodeHashResponse,
  encodeMoveLeaderResponse,
  encodeStatusResponse,
  makeDowngradeInfo,
  makeDowngradeInfoSetRequest,
  makeMoveLeaderResponse,
} from "../../../core/proto/index.ts";
import type { MethodHandler, ServerCall } from "../../../io/grpc/index.ts";
import { type Job, stepMs } from "../../load/index.ts";
import { hashAt, hashBackend, isOneMinorBelow, minorOf, minorText } from "../../member/index.ts";
import { awaited } from "../waits.ts";
import { cancelledWith } from "../cancellation.ts";
import { fail, headerOf, type RpcContext, unary } from "../context.ts";
import { requireAdmin, requireUser } from "../auth/identity.ts";
import { replying } from "../large-answer.ts";

export const maintenanceMethods = (context: RpcContext): [string, MethodHandler][] => [
  ["/etcdserverpb.Maintenance/Status", status(context)],
  ["/etcdserverpb.Maintenance/Alarm", alarm(context)],
  ["/etcdserverpb.Maintenance/Hash", hash(context)],
  ["/etcdserverpb.Maintenance/HashKV", hashKv(context)],
  ["/etcdserverpb.Maintenance/MoveLeader", moveLeader(context)],
  ["/etcdserverpb.Maintenance/Downgrade", downgrade(context)],
];

const status = (context: RpcContext): MethodHandler =>
  unary(context, decodeStatusRequest, (call) => {
    requireUser(context, call);
    const { member } = context;
    const { loop, options } = member;
    const noLeader = loop.lead === 0n ? [errors.noLeader().message] : [];
    const response = {
      header: headerOf(context),
      version: options.serverVersion,
      dbSize: member.backend.sizeBytes(),
      dbSizeInUse: member.backend.inUseBytes(),
      dbSizeQuota: options.quotaBackendBytes,
      leader: loop.lead,
      raftIndex: loop.committedIndex,
      raftTerm: loop.term,
      raftAppliedIndex: loop.appliedIndex,
      errors: [...noLeader, ...member.alarmTexts()],
      isLearner: member.cluster.member(member.memberId)?.isLearner ?? false,
      storageVersion: member.storageVersion ?? "",
      downgradeInfo: makeDowngradeInfo(member.downgradeInfo()),
    };
    call.reply(encodeStatusResponse(response));
  });

const alarm = (context: RpcContext): MethodHandler =>
  unary(context, decodeAlarmRequest, (call, { action }, bytes) => {
    const required = action === AlarmAction.GET ? requireUser : requireAdmin;
    const info = required(context, call);
    context.member.loop.propose(
      "alarm",
      bytes,
      replying(context, call),
      info,
      cancelledWith(context, call),
    );
  });

const moveLeader = (context: RpcContext): MethodHandler =>
  unary(context, decodeMoveLeaderRequest, (call, { targetID }) => {
    requireAdmin(context, call);
    context.member.duties.leadership.move(targetID, (error) => {
      if (error !== undefined) return fail(context, call, error);
      call.reply(encodeMoveLeaderResponse(makeMoveLeaderResponse()));
    });
  });

/** Runs a hash at its turn. */
function* hashing<Hash>(
  { scheduler }: RpcContext,
  call: ServerCall,
  answer: (hash: Hash) => void,
  run: (done: (hash: Hash) => void, caller: Parameters<typeof hashBackend>[2]) => void,
): Job {
  const permit = yield* scheduler.hashes.acquire(call, 1);
  const caller = {
    get ended() {
      return call.ended;
    },
    pace: (step: (budgetUs: number) => void) => scheduler.later(call, () => step(1000 * stepMs)),
  };
  try {
    answer(yield* awaited<Hash>((done) => run(done, caller)));
  } finally {
    permit.release();
  }
}

const hash = (context: RpcContext): MethodHandler =>
  unary(context, decodeHashRequest, (call) => {
    requireAdmin(context, call);
    const { member } = context;
    const startMs = member.clock.nowMs();
    const answer = (sum: number | Error): void => {
      if (sum instanceof Error) return fail(context, call, sum);
      member.loop.meters.hashSeconds.observe((member.clock.nowMs() - startMs) / 1000);
      call.reply(encodeHashResponse({ header: headerOf(context), hash: sum }));
    };
    const job = hashing(context, call, answer, (done, caller) => hashBackend(member, done, caller));
    context.scheduler.start(call, job);
  });

const hashKv = (context: RpcContext): MethodHandler =>
  unary(context, decodeHashKVRequest, (call, { revision }) => {
    requireAdmin(context, call);
    const { member } = context;
    const startMs = member.clock.nowMs();
    const answer = (done: KeyValueHash | Error): void => {
      if (done instanceof Error) return fail(context, call, done);
      member.loop.meters.hashRevisionSeconds.observe((member.clock.nowMs() - startMs) / 1000);
      const response = {
        header: headerOf(context),
        hash: done.hash,
        compactRevision: done.compactRevision,
        hashRevision: done.revision,
      };
      call.reply(encodeHashKVResponse(response));
    };
    const job = hashing(context, call, answer, (done, caller) =>
      hashAt(member, revision, done, caller),
    );
    context.scheduler.start(call, job);
  });

// Maintenance.Downgrade: preparing a cluster for members one minor version older
// (EtcdServer.Downgrade, version.Manager).
type Done = (error: EtcdError | undefined) => void;

const downgrade = (context: RpcContext): MethodHandler =>
  unary(context, decodeDowngradeRequest, (call, { action, version }) => {
    const info = requireAdmin(context, call);
    const reply = answeringVersion(context, call);
    switch (action) {
      case DowngradeAction.VALIDATE:
        return validate(context, targetOf(version), reply);
      case DowngradeAction.ENABLE:
        return enable(context, info, version, reply);
      case DowngradeAction.CANCEL:
        return cancel(context, info, reply);
      default:
        throw errors.unknownMethod();
    }
  });

/** Every action is answered with the cluster's major and minor version. */
const answeringVersion =
  (context: RpcContext, call: ServerCall): Done =>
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
    propose(context, info, { enabled: true, ver: target }, (error) => {
      if (error === undefined) done(undefined);
      else refuse(error);
    });
  });
}

/** Like etcd, reports success even if there was nothing to cancel. Only the log shows the error. */
function cancel(context: RpcContext, info: AuthInfo | undefined, done: Done): void {
  const { member } = context;
  if (member.cluster.version === undefined) return done(errors.clusterVersionUnavailable());
  const over: Done = (error) => {
    if (error !== undefined) member.log.warn("failed to cancel downgrade", { error });
    done(undefined);
  };
  member.loop.readIndex((error) => {
    if (error !== undefined) return over(error);
    if (!member.downgradeInfo().enabled) return over(errors.noInflightDowngrade());
    propose(context, info, { enabled: false, ver: "" }, over);
  });
}

function propose(
  { member }: RpcContext,
  info: AuthInfo | undefined,
  set: { enabled: boolean; ver: string },
  done: Done,
): void {
  const request = encodeDowngradeInfoSetRequest(makeDowngradeInfoSetRequest(set));
  member.loop.propose(
    "downgradeInfoSet",
    request,
    (outcome) => done(outcome instanceof EtcdError ? outcome : undefined),
    info,
  );
}
