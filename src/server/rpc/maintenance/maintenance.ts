// etcdserverpb.Maintenance: status, alarms, hashes and leadership transfer.
import { errors } from "../../../core/errors/index.ts";
import type { KeyValueHash } from "../../../core/mvcc/index.ts";
import {
  AlarmAction,
  encodeHashKVResponse,
  encodeHashResponse,
  encodeMoveLeaderResponse,
  encodeStatusResponse,
  makeDowngradeInfo,
  makeMoveLeaderResponse,
} from "../../../core/proto/index.ts";
import type { ServerCall } from "../../../io/grpc/index.ts";
import { type Job, stepMs } from "../../load/index.ts";
import { hashAt, hashBackend } from "../../member/index.ts";
import { awaited } from "../waits.ts";
import { fail, headerOf, type RpcContext } from "../context.ts";
import { requireAdmin, requireUser } from "../auth/identity.ts";
import { replying } from "../large-answer.ts";
import type { Handlers } from "../service.ts";
import { downgrade } from "./downgrade.ts";

type Maintenance = Omit<Handlers<"etcdserverpb.Maintenance">, "Defragment" | "Snapshot">;

export const maintenanceHandlers = (context: RpcContext): Maintenance => ({
  Status: status(context),
  Alarm: alarm(context),
  Hash: hash(context),
  HashKV: hashKv(context),
  MoveLeader: moveLeader(context),
  Downgrade: downgrade(context),
});

const status =
  (context: RpcContext): Maintenance["Status"] =>
  (call) => {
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
  };

const alarm =
  (context: RpcContext): Maintenance["Alarm"] =>
  (call, { action }, bytes) => {
    const required = action === AlarmAction.GET ? requireUser : requireAdmin;
    const info = required(context, call);
    context.member.loop.propose(call, "alarm", bytes, replying(context, call), info);
  };

const moveLeader =
  (context: RpcContext): Maintenance["MoveLeader"] =>
  (call, { targetID }) => {
    requireAdmin(context, call);
    context.member.duties.leadership.move(targetID, (error) => {
      if (error !== undefined) return fail(context, call, error);
      call.reply(encodeMoveLeaderResponse(makeMoveLeaderResponse()));
    });
  };

/** Runs a hash when the scheduler allows it. */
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

const hash =
  (context: RpcContext): Maintenance["Hash"] =>
  (call) => {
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
  };

const hashKv =
  (context: RpcContext): Maintenance["HashKV"] =>
  (call, { revision }) => {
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
  };
