// Connects compactions to a member's options, its current database and its Raft loop.
import { EtcdError } from "../../../core/errors/index.ts";
import {
  AlarmType,
  encodeCompactionRequest,
  makeCompactionRequest,
} from "../../../core/proto/index.ts";
import type { Cancel, Failpoint } from "../../../io/host/index.ts";
import type { MemberState } from "../member-state.ts";
import { CompactionRunner, startAutoCompaction } from "./compaction.ts";

export function compactionRunnerOf(
  owner: MemberState,
  failpoint: Failpoint | undefined,
): CompactionRunner {
  const { options, clock, log, alarms } = owner;
  const backend = (): MemberState["backend"] => owner.backend;
  return new CompactionRunner(() => owner.store, clock, log, {
    failpoint,
    sleepMs: options.compactionSleepMs,
    batchLimit: options.compactionBatchLimit,
    thresholds: options.thresholds,
    backend,
    quota: () => ({
      bytes: options.quotaBackendBytes,
      host: backend(),
      thresholds: options.thresholds,
      isAlarmRaised: () => alarms.isRaised(AlarmType.NOSPACE),
    }),
  });
}

/** Starts the automatic compactions for --auto-compaction-retention, which only the leader proposes. */
export function compactByRetention(owner: MemberState): Cancel {
  return startAutoCompaction(owner.clock, owner.log, {
    ...owner.options.autoCompaction,
    currentRevision: () => owner.store.currentRevision,
    isLeader: () => owner.loop.isLeader,
    compact: (revision, done) => {
      const request = encodeCompactionRequest(makeCompactionRequest({ revision }));
      owner.loop.propose("upkeep", "compaction", request, (outcome) => {
        done(outcome instanceof EtcdError ? outcome.message : undefined);
      });
    },
  });
}
