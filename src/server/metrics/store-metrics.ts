// The metrics of keys, watches, leases and the database's size.
import type { Histogram } from "../../base/index.ts";
import type { EtcdMember } from "../member/index.ts";
import type { MetricsRegistry } from "./registry.ts";

export function feedStore(registry: MetricsRegistry, member: EtcdMember): void {
  // Read the database at each scrape, because a leader's snapshot may replace it.
  const values: Readonly<Record<string, () => number>> = {
    etcd_mvcc_put_total: () => member.store.counts.puts,
    etcd_mvcc_delete_total: () => member.store.counts.deletes,
    etcd_mvcc_range_total: () => member.store.counts.ranges,
    etcd_mvcc_txn_total: () => member.store.counts.txns,
    etcd_debugging_mvcc_total_put_size_in_bytes: () => member.store.counts.putBytes,
    etcd_debugging_mvcc_keys_total: () => member.store.keyCount,
    etcd_debugging_mvcc_current_revision: () => member.store.currentRevision,
    etcd_debugging_mvcc_compact_revision: () => member.store.compactedRevision,
    etcd_debugging_mvcc_watch_stream_total: () => member.hub.counts.streams,
    etcd_debugging_mvcc_watcher_total: () => member.hub.counts.watchers,
    etcd_debugging_mvcc_slow_watcher_total: () => member.hub.counts.slowWatchers,
    etcd_debugging_mvcc_events_total: () => member.hub.counts.events,
    etcd_mvcc_db_total_size_in_bytes: () => member.backend.sizeBytes(),
    etcd_mvcc_db_total_size_in_use_in_bytes: () => member.backend.inUseBytes(),
    etcd_mvcc_db_open_read_transactions: () => member.backend.durable.openReaders,
    etcd_debugging_lease_granted_total: () => member.lessor.counts.granted,
    etcd_debugging_lease_renewed_total: () => member.lessor.counts.renewed,
    etcd_debugging_lease_revoked_total: () => member.lessor.counts.revoked,
    etcd_debugging_auth_revision: () => member.auth.revision,
    etcd_debugging_server_lease_expired_total: () => member.loop.meters.leasesExpired,
    etcd_debugging_mvcc_db_compaction_keys_total: () => member.database.compactedRecords,
    etcd_debugging_mvcc_db_compaction_last: () => member.compactions.lastSeconds,
  };
  for (const [name, read] of Object.entries(values)) registry.feedValue(name, read);
  const { compactions, loop } = member;
  const histograms: Readonly<Record<string, () => Histogram>> = {
    etcd_debugging_lease_ttl_total: () => member.lessor.counts.ttlSeconds,
    etcd_debugging_mvcc_db_compaction_pause_duration_milliseconds: () => compactions.pauses,
    etcd_debugging_mvcc_db_compaction_total_duration_milliseconds: () => compactions.totals,
    etcd_mvcc_hash_duration_seconds: () => loop.meters.hashSeconds,
    etcd_mvcc_hash_rev_duration_seconds: () => loop.meters.hashRevisionSeconds,
    etcd_disk_backend_snapshot_duration_seconds: () => loop.meters.snapshotSeconds,
  };
  for (const [name, read] of Object.entries(histograms)) registry.feedValue(name, read);
}
