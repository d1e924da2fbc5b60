// etcdserverpb.Maintenance: status, alarms, hashes and leadership transfer.
import { errors } from "../../core/errors/index.ts";
import type { KeyValueHash } from "../../core/mvcc/index.ts";
import {
  AlarmAction,
  decodeAlarmRequest,
  decodeHashKVRequest,
  decodeHashRequest,
  decodeMoveLeaderRequest,
  decodeStatusRequest,
  encodeHashKVResponse,
  encodeHashResponse,
  encodeMoveLeaderResponse,
  encodeStatusResponse,
  makeDowngradeInfo,
  makeHashKVResponse,
  makeHashResponse,
  makeMoveLeaderResponse,
  makeStatusResponse,
} from "../../core/proto/index.ts";
import type { MethodHandler, ServerCall } from "../../io/grpc/index.ts";
import { hashAt, hashBackend } from "../member/index.ts";
import { CallTurns } from "./call-turns.ts";
import { fail, headerOf, type RpcContext, unary } from "./context.ts";
import { downgrade } from "./downgrade.ts";
import { requireAdmin, requireUser } from "./identity.ts";
import { replying } from "./large-answer.ts";

/** Further hashes wait, so that these finish. */
const hashesMax = 2;

export const maintenanceMethods = (
  context: RpcContext,
  hashes = new CallTurns(hashesMax),
): [string, MethodHandler][] => [
  ["/etcdserverpb.Maintenance/Status", status(context)],
  ["/etcdserverpb.Maintenance/Alarm", alarm(context)],
  ["/etcdserverpb.Maintenance/Hash", hash(context, hashes)],
  ["/etcdserverpb.Maintenance/HashKV", hashKv(context, hashes)],
  ["/etcdserverpb.Maintenance/MoveLeader", moveLeader(context)],
  ["/etcdserverpb.Maintenance/Downgrade", downgrade(context)],
];

const status = (context: RpcContext): MethodHandler =>
  unary(context, decodeStatusRequest, (call) => {
    requireUser(context, call);
    const { server } = context;
    const { member, options } = server;
    const noLeader = member.lead === 0n ? [errors.noLeader().message] : [];
    const response = makeStatusResponse({
      header: headerOf(context),
      version: options.serverVersion,
      dbSize: server.backend.sizeBytes(),
      dbSizeInUse: server.backend.inUseBytes(),
      dbSizeQuota: options.quotaBackendBytes,
      leader: member.lead,
      raftIndex: member.committedIndex,
      raftTerm: member.term,
      raftAppliedIndex: member.appliedIndex,
      errors: [...noLeader, ...server.alarmTexts()],
      isLearner: server.cluster.member(server.memberId)?.isLearner ?? false,
      storageVersion: server.storageVersion ?? "",
      downgradeInfo: makeDowngradeInfo(server.downgradeInfo()),
    });
    call.reply(encodeStatusResponse(response));
  });

const alarm = (context: RpcContext): MethodHandler =>
  unary(context, decodeAlarmRequest, (call, { action }, bytes) => {
    const required = action === AlarmAction.GET ? requireUser : requireAdmin;
    const info = required(context, call);
    context.server.member.propose("alarm", bytes, replying(context, call), info);
  });

const moveLeader = (context: RpcContext): MethodHandler =>
  unary(context, decodeMoveLeaderRequest, (call, { targetID }) => {
    requireAdmin(context, call);
    context.server.duties.leadership.move(targetID, (error) => {
      if (error !== undefined) return fail(context, call, error);
      call.reply(encodeMoveLeaderResponse(makeMoveLeaderResponse()));
    });
  });

/** Runs a hash at its turn, in steps that share the time of large reads. */
function hashInTurn<Hash>(
  { pace, slices }: RpcContext,
  { hashes, call }: { readonly hashes: CallTurns; readonly call: ServerCall },
  answer: (hash: Hash) => void,
  run: (done: (hash: Hash) => void, caller: Parameters<typeof hashBackend>[2]) => void,
): void {
  hashes.take(call, "", (endTurn) => {
    call.onCancel = endTurn;
    const done = (hash: Hash): void => {
      answer(hash);
      endTurn();
    };
    run(done, {
      get ended() {
        return call.ended;
      },
      pace: (step) => pace.resume(() => step(1000 * slices.sliceMs), call),
    });
  });
}

const hash = (context: RpcContext, hashes: CallTurns): MethodHandler =>
  unary(context, decodeHashRequest, (call) => {
    requireAdmin(context, call);
    const { server } = context;
    const startMs = server.clock.nowMs();
    const answer = (sum: number | Error): void => {
      if (sum instanceof Error) return fail(context, call, sum);
      server.member.meters.hashSeconds.observe((server.clock.nowMs() - startMs) / 1000);
      call.reply(encodeHashResponse(makeHashResponse({ header: headerOf(context), hash: sum })));
    };
    hashInTurn(context, { hashes, call }, answer, (done, caller) =>
      hashBackend(server, done, caller),
    );
  });

const hashKv = (context: RpcContext, hashes: CallTurns): MethodHandler =>
  unary(context, decodeHashKVRequest, (call, { revision }) => {
    requireAdmin(context, call);
    const { server } = context;
    const startMs = server.clock.nowMs();
    const answer = (done: KeyValueHash | Error): void => {
      if (done instanceof Error) return fail(context, call, done);
      server.member.meters.hashRevisionSeconds.observe((server.clock.nowMs() - startMs) / 1000);
      const response = makeHashKVResponse({
        header: headerOf(context),
        hash: done.hash,
        compactRevision: done.compactRevision,
        hashRevision: done.revision,
      });
      call.reply(encodeHashKVResponse(response));
    };
    hashInTurn(context, { hashes, call }, answer, (done, caller) =>
      hashAt(server, revision, done, caller),
    );
  });
