// Runs --quorate-history-retention in a member, and reports how far back its history reaches.
import { join } from "node:path";
import { EtcdError } from "../../../core/errors/index.ts";
import {
  AlarmType,
  encodeCompactionRequest,
  makeCompactionRequest,
} from "../../../core/proto/index.ts";
import type { Disk } from "../../../io/host/index.ts";
import { memoryLimitBytes } from "../../../io/host/node/index.ts";
import type { Config } from "../../config/index.ts";
import type { EtcdMember } from "../../member/index.ts";
import { addHistoryMetrics, type MetricsRegistry } from "../../metrics/index.ts";
import {
  HistoryRetention,
  type RetainedStore,
  type RevisionTimeline,
} from "../../extensions/revision-times/index.ts";

const checkMs = 100;
/** The index may take this share of the memory limit. Calls, caches and the heap need the rest. */
const indexMemoryShare = 0.5;
/** About what one put or deletion takes in the database besides its key and value, and in the index. */
const recordBytes = 64;
const indexEntryBytes = 32;

interface Deps {
  readonly config: Config;
  readonly member: EtcdMember;
  readonly timeline: RevisionTimeline;
  readonly booted: { readonly clusterId: bigint };
  readonly host: { readonly disk: Disk };
  readonly metrics: { readonly registry: MetricsRegistry };
}

export interface RunningRetention {
  /** Starts no further compaction. */
  stop(): void;
  close(): Promise<void>;
}

export function retainHistory(deps: Deps): RunningRetention {
  const { config, member, timeline, booted, host, metrics } = deps;
  const { clock, log } = member;
  const retentionMs = config.historyRetentionMs;
  const path = join(config.dataDirectory, "member", "db.ages");
  const retention =
    retentionMs > 0 && member.options.isObserver !== true
      ? new HistoryRetention({
          retentionMs,
          store: storeOf(member),
          timeline,
          path,
          clusterId: booted.clusterId,
          clock,
          disk: host.disk,
          log,
        })
      : undefined;
  addHistoryMetrics(metrics.registry, {
    retentionMs,
    earlyCompactions: () => retention?.earlyCompactions ?? 0,
    reachMs() {
      // Revision 1 is the empty store, and has no time.
      const oldest = Math.max(2, member.store.compactedRevision);
      const [span] = timeline.between(oldest, oldest, 1);
      return span === undefined ? 0 : Math.max(0, clock.wallMs() - span.latestMs);
    },
  });
  const stop = retention && member.loop.ticker.every(checkMs, () => retention.check());
  return { stop: () => stop?.(), close: async () => await retention?.close() };
}

function storeOf(member: EtcdMember): RetainedStore {
  const quota = member.options.quotaBackendBytes;
  const quotaBytes = quota > 0 ? quota : Infinity;
  const indexBytes = memoryLimitBytes() * indexMemoryShare;
  return {
    get currentRevision() {
      return member.store.currentRevision;
    },
    get compactedRevision() {
      return member.store.compactedRevision;
    },
    get mayCompact() {
      const { store, alarms, loop } = member;
      return (
        store.pendingCompactions === 0 && loop.lead !== 0n && !alarms.isRaised(AlarmType.CORRUPT)
      );
    },
    get usedShare() {
      const { backend, store } = member;
      // An unmeasured database size counts as 0, so that no history is discarded on a guess. The
      // index can always be measured.
      const inUseBytes = backend.durable.measuredInUseBytes ?? 0;
      return Math.max(inUseBytes / quotaBytes, store.index.memoryBytes / indexBytes);
    },
    get writtenShare() {
      const { puts, deletes, putBytes } = member.store.counts;
      const changes = puts + deletes;
      return Math.max(
        (putBytes + changes * recordBytes) / quotaBytes,
        (changes * indexEntryBytes) / indexBytes,
      );
    },
    measure: (done) => member.backend.durable.commit(done),
    compact(revision, done) {
      const request = encodeCompactionRequest(makeCompactionRequest({ revision }));
      const settle = (outcome: unknown): void =>
        done(outcome instanceof EtcdError ? outcome.message : undefined);
      member.loop.propose("upkeep", "compaction", request, settle, member.auth.rootInfo());
    },
  };
}
