// Compares /metrics with etcd's: every name, type and label, and the metrics that alerts use.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { projectRoot } from "../support/project-root.ts";
import { etcdFamilies } from "../../src/server/metrics/index.ts";
import { ServerProcess, type Kind } from "./server-process.ts";
import { versionsDecided } from "./progress.ts";

const servers = {} as Record<Kind, ServerProcess>;

before(async () => {
  const kinds: Kind[] = ["etcd", "quorate"];
  const flags = ["--metrics=extensive"];
  const started = await Promise.all(kinds.map((kind) => ServerProcess.start({ kind, flags })));
  for (const server of started) servers[server.kind] = server;
  for (const kind of kinds) {
    await versionsDecided(servers[kind].endpoint);
    for (const [path, body] of [
      ["kv/put", '{"key":"YQ==","value":"YQ=="}'],
      ["kv/put", '{"key":"Yg==","value":"YQ=="}'],
      ["kv/put", "{}"],
      ["kv/range", '{"key":"YQ=="}'],
      ["kv/deleterange", '{"key":"YQ=="}'],
      ["kv/txn", '{"success":[{"request_put":{"key":"YQ=="}},{"request_put":{"key":"Yw=="}}]}'],
      ["lease/grant", '{"TTL":100,"ID":5}'],
      ["lease/revoke", '{"ID":5}'],
      ["kv/compaction", '{"revision":3}'],
      ["lease/keepalive", '{"ID":5}'],
      ["maintenance/alarm", '{"action":1,"memberID":9,"alarm":1}'],
    ]) {
      await get(kind, `/v3/${path}`, { method: "POST", body: body! });
    }
    for (const path of ["/health", "/readyz", "/livez", "/metrics"]) await get(kind, path);
  }
});
after(async () => {
  await Promise.all(Object.values(servers).map((server) => server.dispose()));
});

async function get(kind: Kind, path: string, init: RequestInit = {}): Promise<string> {
  const url = `http://${servers[kind].endpoint}${path}`;
  const response = await fetch(url, { signal: AbortSignal.timeout(30_000), ...init });
  return response.text();
}

interface Seen {
  readonly kind: string;
  /** Each combination of label names among its samples. */
  readonly labels: Set<string>;
  readonly buckets: Set<string>;
}

const sampleLine = /^([a-zA-Z_:][\w:]*)(?:\{(.*)\})? (\S+)$/;

function read(text: string): { families: Map<string, Seen>; samples: Map<string, number> } {
  const families = new Map<string, Seen>();
  const samples = new Map<string, number>();
  let current: Seen | undefined;
  for (const line of text.trimEnd().split("\n")) {
    const [, name = "", kind = ""] = /^# TYPE (\S+) (\S+)$/.exec(line) ?? [];
    if (name !== "") {
      current = { kind, labels: new Set(), buckets: new Set() };
      families.set(name, current);
    }
    if (line.startsWith("#")) continue;
    const [, sample = "", pairs = "", value = ""] = sampleLine.exec(line) ?? assert.fail(line);
    const labels = [...pairs.matchAll(/(\w+)="((?:[^"\\]|\\.)*)"/g)];
    const names = labels.map(([, label]) => label!).filter((label) => label !== "le");
    current!.labels.add(names.join(","));
    const le = labels.find(([, label]) => label === "le");
    if (le !== undefined) current!.buckets.add(le[2]!);
    samples.set(
      pairs === "" ? sample : `${sample}{${pairs}}`,
      Number(value.replace("+Inf", "Infinity")),
    );
  }
  return { families, samples };
}

test("every metric of etcd is there, of the same kind, with the same labels and buckets", async () => {
  const theirs = read(await get("etcd", "/metrics")).families;
  const ours = read(await get("quorate", "/metrics")).families;
  const missing = [...theirs.keys()].filter((name) => !ours.has(name));
  assert.deepEqual(missing, []);
  for (const [name, { kind, labels, buckets }] of theirs) {
    const own = ours.get(name)!;
    assert.equal(own.kind, kind, name);
    assert.deepEqual([...own.labels].toSorted(), [...labels].toSorted(), name);
    assert.deepEqual([...own.buckets], [...buckets], name);
  }
  const more = [...ours.keys()].filter((name) => !theirs.has(name));
  assert.deepEqual(more, [
    "quorate_alarms",
    "quorate_build_info",
    "quorate_catch_ups_total",
    "quorate_compaction_kept_bytes",
    "quorate_compaction_waiting",
    "quorate_disk_free_bytes",
    "quorate_disk_full",
    "quorate_event_loop_active_seconds_total",
    "quorate_event_loop_busy_seconds",
    "quorate_event_loop_delay_seconds",
    "quorate_gc_pause_seconds",
    "quorate_history_early_compactions_total",
    "quorate_history_reach_seconds",
    "quorate_history_retention_seconds",
    "quorate_limits_file_rejected",
    "quorate_rejected_files",
    "quorate_repair_damaged_files",
    "quorate_repair_last_timestamp_seconds",
    "quorate_repair_stage",
    "quorate_repairs_total",
    "quorate_request_memory_bytes",
    "quorate_request_memory_resets_total",
    "quorate_tls_handshakes_total",
    "quorate_tls_peer_failures_total",
    "quorate_traffic_client_bytes_per_second",
    "quorate_traffic_client_calls_per_second",
    "quorate_traffic_client_cpu_cores",
    "quorate_traffic_overloaded",
    "quorate_traffic_wait_seconds_total",
  ]);
});

test("the same requests give the same counts", async () => {
  const theirs = read(await get("etcd", "/metrics")).samples;
  const ours = read(await get("quorate", "/metrics")).samples;
  const compared = [
    /^etcd_mvcc_(put|delete|range|txn)_total$/,
    /^etcd_debugging_mvcc_(keys_total|current_revision|compact_revision|total_put_size_in_bytes)$/,
    /^etcd_debugging_lease_(granted|revoked|renewed)_total$/,
    /^etcd_debugging_lease_ttl_total_(sum|count)$/,
    /^etcd_server_(has_leader|is_leader|is_learner|leader_changes_seen_total|health_\w+)$/,
    /^etcd_server_(quota_backend_bytes|proposals_pending|proposals_failed_total)$/,
    /^etcd_server_(version|feature_enabled|client_requests_total|healthcheck\w*)\{/,
    /^etcd_server_(apply|request)_duration_seconds_count/,
    /^etcd_cluster_version\{/,
    /^grpc_server_\w+\{.*"(Put|DeleteRange|Txn|Compact|LeaseGrant|LeaseRevoke|LeaseKeepAlive)"/,
    /^promhttp_metric_handler_requests_in_flight$/,
  ];
  let count = 0;
  for (const [name, value] of theirs) {
    if (!compared.some((pattern) => pattern.test(name)) || name.includes("_bucket")) continue;
    if (/handling_seconds_sum/.test(name)) continue;
    assert.equal(ours.get(name), value, name);
    count++;
  }
  assert.ok(count > 200, `${count} compared`);
});

test("previous values of puts, deletions and watch events count as ranges, as in etcd", async () => {
  const counted = async (kind: Kind): Promise<number> => {
    const post = (path: string, body: string): Promise<string> =>
      get(kind, `/v3/${path}`, { method: "POST", body });
    const ranges = async (): Promise<number> =>
      read(await get(kind, "/metrics")).samples.get("etcd_mvcc_range_total")!;
    await post("maintenance/alarm", '{"action":2,"memberID":9,"alarm":1}');
    const before = await ranges();
    const body = '{"create_request":{"key":"cA==","prev_kv":true}}';
    const watch = await fetch(`http://${servers[kind].endpoint}/v3/watch`, {
      method: "POST",
      body,
    });
    const reader = watch.body!.pipeThrough(new TextDecoderStream()).getReader();
    let heard = (await reader.read()).value!;
    for (let round = 0; round < 3; round++) await post("kv/put", '{"key":"cA==","prev_kv":true}');
    await post("kv/deleterange", '{"key":"cA==","prev_kv":true}');
    while (!heard.includes("DELETE")) heard += (await reader.read()).value!;
    await reader.cancel();
    return (await ranges()) - before;
  };
  assert.deepEqual([await counted("quorate"), await counted("etcd")], [7, 7]);
});

test("a read that starts over in steps, or fails, counts as many ranges and transactions as in etcd", async () => {
  const base64 = (text: string): string => Buffer.from(text).toString("base64");
  const all = { key: base64("long/"), range_end: base64("long0") };
  const exists = { ...all, target: "VERSION", result: "GREATER", version: 0 };
  const absent = { key: base64("long/0"), target: "VERSION", version: 0 };
  const future = { key: base64("long/0"), revision: 1e9 };
  const twice = [{ request_range: all }, { request_range: all }];
  const put = { request_put: { key: base64("beside") } };
  const requests: Record<string, [path: string, body: object]> = {
    "long range": ["range", all],
    "future range": ["range", future],
    "short txn": ["txn", { compare: [exists, absent, exists], success: twice }],
    "long txn": ["txn", { compare: [exists], success: twice }],
    "future txn": ["txn", { compare: [exists], success: [{ request_range: future }] }],
    "writing txn": ["txn", { compare: [exists], success: [put] }],
    "txn with two comparisons": ["txn", { compare: [exists, exists], success: [put] }],
    "long writing txn": ["txn", { compare: [exists], success: [put, ...twice] }],
  };
  const counted = async (kind: Kind): Promise<Record<string, number[]>> => {
    const post = (path: string, body: object): Promise<string> =>
      get(kind, `/v3/kv/${path}`, { method: "POST", body: JSON.stringify(body) });
    const totals = async (): Promise<number[]> => {
      const { samples } = read(await get(kind, "/metrics"));
      return ["etcd_mvcc_range_total", "etcd_mvcc_txn_total"].map((name) => samples.get(name)!);
    };
    const value = base64("v".repeat(600_000));
    for (let at = 0; at < 4; at++) await post("put", { key: base64(`long/${at}`), value });
    const counts: Record<string, number[]> = {};
    for (const [name, request] of Object.entries(requests)) {
      const before = await totals();
      await post(...request);
      counts[name] = (await totals()).map((total, at) => total - before[at]!);
    }
    return counts;
  };
  const theirs = await counted("etcd");
  assert.deepEqual(theirs["long txn"], [3, 1]);
  assert.deepEqual(await counted("quorate"), theirs);
});

/**
 * The metrics in etcd's alerts and Grafana dashboards (contrib/mixin, and grafana.json in its
 * documentation).
 */
const readByOperators = `
  etcd_cluster_version etcd_server_version etcd_server_id
  etcd_server_has_leader etcd_server_is_leader etcd_server_leader_changes_seen_total
  etcd_server_proposals_failed_total etcd_server_proposals_pending
  etcd_server_proposals_committed_total etcd_server_proposals_applied_total
  etcd_server_slow_apply_total etcd_server_slow_read_indexes_total
  etcd_server_read_indexes_failed_total etcd_server_heartbeat_send_failures_total
  etcd_server_quota_backend_bytes etcd_mvcc_db_total_size_in_bytes
  etcd_mvcc_db_total_size_in_use_in_bytes etcd_mvcc_put_total etcd_mvcc_delete_total
  etcd_mvcc_range_total etcd_mvcc_txn_total etcd_debugging_mvcc_keys_total
  etcd_debugging_mvcc_watcher_total etcd_debugging_mvcc_watch_stream_total
  etcd_debugging_mvcc_slow_watcher_total etcd_debugging_mvcc_events_total
  etcd_debugging_mvcc_pending_events_total
  etcd_debugging_mvcc_db_compaction_total_duration_milliseconds_bucket
  etcd_debugging_snap_save_total_duration_seconds_sum
  etcd_debugging_store_expires_total etcd_debugging_store_watchers
  etcd_disk_wal_fsync_duration_seconds_bucket etcd_disk_wal_fsync_duration_seconds_sum
  etcd_disk_backend_commit_duration_seconds_bucket etcd_disk_backend_commit_duration_seconds_sum
  etcd_disk_backend_defrag_duration_seconds_bucket
  etcd_disk_backend_snapshot_duration_seconds_bucket
  etcd_network_client_grpc_received_bytes_total etcd_network_client_grpc_sent_bytes_total
  grpc_server_started_total grpc_server_handled_total grpc_server_msg_received_total
  grpc_server_msg_sent_total grpc_server_handling_seconds_bucket
  process_resident_memory_bytes process_virtual_memory_bytes process_cpu_seconds_total
  process_open_fds process_max_fds process_start_time_seconds os_fd_used os_fd_limit
  go_info go_goroutines go_threads go_gc_duration_seconds go_gc_duration_seconds_count
  go_memstats_alloc_bytes go_memstats_alloc_bytes_total go_memstats_heap_inuse_bytes
  go_memstats_stack_inuse_bytes go_memstats_sys_bytes go_memstats_next_gc_bytes
`;

const namesOf = (samples: ReadonlyMap<string, number>): Set<string> =>
  new Set([...samples.keys()].map((sample) => sample.replace(/\{.*/s, "")));

test("what etcd's alerts and dashboards read has values", async () => {
  const { samples } = read(await get("quorate", "/metrics"));
  const names = namesOf(samples);
  const wanted = readByOperators.trim().split(/\s+/);
  assert.deepEqual(
    wanted.filter((name) => !names.has(name)),
    [],
  );
  assert.ok(samples.get("etcd_disk_wal_fsync_duration_seconds_count")! > 0);
  assert.ok(samples.get("process_resident_memory_bytes")! > 1e6);
});

test("every metric in our dashboard exists", async () => {
  const { families } = read(await get("quorate", "/metrics"));
  // A single member has no samples about peers.
  const known = new Set([...families.keys(), ...etcdFamilies.map(({ name }) => name)]);
  const text = readFileSync(join(projectRoot, "docs/grafana/quorate.json"), "utf8");
  const { panels } = JSON.parse(text) as { panels: { targets?: { expr: string }[] }[] };
  const expressions = panels.flatMap(({ targets = [] }) => targets.map(({ expr }) => expr));
  assert.ok(expressions.length > 40);
  for (const expression of expressions) {
    for (const [name] of expression.matchAll(/\b(etcd|grpc|go|process|quorate)_\w+\b(?=[{[])/g)) {
      // They need backup flags. test/admin/alerts.test.ts checks them.
      if (name.startsWith("quorate_backup_")) continue;
      const family = name.replace(/_(bucket|sum|count)$/, "");
      assert.ok(known.has(name) || known.has(family), `${name} in ${expression}`);
    }
  }
});

test("the event loop and garbage collection metrics have values", async () => {
  const { samples } = read(await get("quorate", "/metrics"));
  assert.ok(samples.get("quorate_event_loop_delay_seconds_count")! > 0);
  assert.ok(samples.get("quorate_event_loop_active_seconds_total")! > 0);
  const kinds = [...samples.keys()].filter((name) => name.startsWith("quorate_gc_pause_seconds_c"));
  assert.equal(kinds.length, 4);
});

test("Prometheus gets etcd's names, although it prefers OpenMetrics", async () => {
  const Accept =
    "application/openmetrics-text;version=1.0.0,text/plain;version=0.0.4;q=0.5,*/*;q=0.1";
  for (const kind of ["etcd", "quorate"] as const) {
    const text = await get(kind, "/metrics", { headers: { Accept } });
    assert.match(text, /^etcd_server_health_failures \d/m, kind);
    assert.doesNotMatch(text, /^# EOF/m, kind);
  }
});
