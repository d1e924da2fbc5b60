// Connects a running member to its metrics. Those of its identity, Raft and proposals are here.
import { enumName, id64Hex } from "../../base/index.ts";
import { AlarmType } from "../../core/proto/index.ts";
import type { KindSeconds, EtcdMember } from "../member/index.ts";
import { type ClientSources, feedClients } from "./client-metrics.ts";
import { gauge, type Sample } from "./family.ts";
import type { MetricsRegistry } from "./registry.ts";
import { feedStore } from "./store-metrics.ts";

export interface ServerSources extends ClientSources {
  readonly member: EtcdMember;
  /** Feature gates with their stage. */
  readonly gates: Readonly<Record<string, { readonly isOn: boolean; readonly stage: string }>>;
  readonly runtime: string;
  readonly build: readonly [version: string, commit: string];
}

export function feedServer(registry: MetricsRegistry, sources: ServerSources): void {
  feedMember(registry, sources);
  feedStore(registry, sources.member);
  feedClients(registry, sources);
}

function feedMember(registry: MetricsRegistry, sources: ServerSources): void {
  const { member, gates, runtime, build } = sources;
  const { loop, options } = member;
  const { meters } = loop;
  const id = id64Hex(member.memberId);
  const one = (label: string): readonly Sample[] => [{ labels: [label], value: 1 }];
  registry.feed("etcd_server_id", () => one(id));
  registry.feed("etcd_server_version", () => one(options.serverVersion));
  registry.feed("etcd_server_go_version", () => one(runtime));
  const labels = ["version", "commit"];
  registry.add([
    gauge("quorate_build_info", "Always 1. The labels give Quorate's version and commit.", {
      labels,
    }),
  ]);
  registry.feed("quorate_build_info", () => [{ labels: build, value: 1 }]);
  registry.feed("etcd_cluster_version", () => {
    const version = member.cluster.version?.replace(/\.\d+$/, "");
    return version === undefined ? [] : one(version);
  });
  registry.feed("etcd_server_feature_enabled", () =>
    Object.entries(gates).map(([name, { isOn, stage }]) => ({
      labels: [name, stage],
      value: Number(isOn),
    })),
  );
  registry.feed("etcd_debugging_server_alarms", () =>
    member.alarms.list(AlarmType.NONE).map(({ memberID, alarm }) => ({
      labels: [id64Hex(memberID), enumName(AlarmType, alarm)],
      value: 1,
    })),
  );
  registry.feed("etcd_network_known_peers", () =>
    member.cluster.members().map((peer) => ({ labels: [id, id64Hex(peer.id)], value: 1 })),
  );
  registry.feedValue("etcd_server_has_leader", () => loop.lead !== 0n);
  registry.feedValue("etcd_server_is_leader", () => loop.isLeader);
  registry.feedValue(
    "etcd_server_is_learner",
    () => member.cluster.member(member.memberId)?.isLearner ?? false,
  );
  registry.feedValue("etcd_server_leader_changes_seen_total", () => meters.leaderChangesSeen);
  registry.feedValue("etcd_server_proposals_applied_total", () => loop.appliedIndex);
  registry.feedValue("etcd_server_proposals_committed_total", () => loop.committedIndex);
  registry.feedValue("etcd_server_proposals_failed_total", () => meters.proposalsFailed);
  registry.feedValue("etcd_server_proposals_pending", () => loop.pendingProposals);
  registry.feedValue("etcd_server_read_indexes_failed_total", () => meters.reads.failed);
  registry.feedValue("etcd_server_slow_read_indexes_total", () => meters.reads.slow);
  registry.feedValue(
    "etcd_server_heartbeat_send_failures_total",
    () => member.peers?.lateHeartbeats ?? 0,
  );
  const { promotionCounts } = member.duties.membership;
  registry.feedValue("etcd_server_learner_promote_successes", () => promotionCounts.succeeded);
  registry.feed("etcd_server_learner_promote_failures", () =>
    [...promotionCounts.failed].map(([reason, value]) => ({ labels: [reason], value })),
  );
  registry.feedValue("etcd_server_quota_backend_bytes", () => options.quotaBackendBytes);
  registry.feedValue("etcd_server_slow_apply_total", () => meters.slowApplies);
  registry.feed("etcd_server_apply_duration_seconds", () =>
    kindSamples(meters.applySeconds, (kind, success) => ["v3", kind, success]),
  );
  registry.feed("etcd_server_request_duration_seconds", () =>
    kindSamples(meters.requestSeconds, (kind, success) => [kind, success]),
  );
  registry.feed("etcd_server_range_duration_seconds", () =>
    kindSamples(meters.rangeSeconds, (_, success) => [success]),
  );
}

function* kindSamples(
  seconds: KindSeconds,
  labels: (kind: string, success: string) => readonly string[],
): Iterable<Sample> {
  for (const [kind, value] of seconds.ok) yield { labels: labels(pascal(kind), "true"), value };
  for (const [kind, value] of seconds.failed) {
    yield { labels: labels(pascal(kind), "false"), value };
  }
}

const pascal = (kind: string): string => kind.charAt(0).toUpperCase() + kind.slice(1);
