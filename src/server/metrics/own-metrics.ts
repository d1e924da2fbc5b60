// Metrics that etcd lacks: of repairs, the autopilot, TLS handshakes, compactions, alarms and catching up.
import { id64Hex } from "../../base/index.ts";
import { AlarmType } from "../../core/proto/index.ts";
import type { HandshakeCounts } from "../../io/http/index.ts";
import type { EtcdMember } from "../member/index.ts";
import { counter, gauge } from "./family.ts";
import type { MetricsRegistry } from "./registry.ts";

interface RepairStatus {
  readonly stage: string | undefined;
  readonly count: number;
  readonly lastWallMs: number;
  readonly hasDamagedFiles: boolean;
}

const stages = ["found", "clearing", "refilling", "disarming"];

/** The counts are stored with the member's data, so they survive restarts (docs/recovery.md). */
export function addRepairMetrics(registry: MetricsRegistry, status: () => RepairStatus): void {
  registry.add([
    counter("quorate_repairs_total", "Finished repairs of this data directory."),
    gauge("quorate_repair_last_timestamp_seconds", "When the last repair finished; 0 for never."),
    gauge("quorate_repair_stage", "1 for the current stage of a repair in progress.", {
      labels: ["stage"],
    }),
    gauge("quorate_repair_damaged_files", "1 while the files from before a repair are kept."),
  ]);
  registry.feedValue("quorate_repairs_total", () => status().count);
  registry.feedValue("quorate_repair_last_timestamp_seconds", () => status().lastWallMs / 1000);
  registry.feedValue("quorate_repair_damaged_files", () => status().hasDamagedFiles);
  registry.feed("quorate_repair_stage", () => {
    const current = status().stage;
    return stages.map((stage) => ({ labels: [stage], value: Number(stage === current) }));
  });
}

interface AutopilotStatus {
  readonly waits: readonly Record<"reason" | "what" | "advice", string>[];
  readonly changes: ReadonlyMap<string, number>;
}

const kinds = ["add", "promote", "remove", "update", "transfer"];

/** The doctor shows the labels' texts (docs/cluster.md). */
export function addAutopilotMetrics(
  registry: MetricsRegistry,
  status: () => AutopilotStatus,
): void {
  const waiting = gauge(
    "quorate_autopilot_waiting",
    "1 for each condition that the autopilot is waiting for.",
    { labels: ["advice", "reason", "what"] },
  );
  registry.addSamples(waiting, () =>
    status().waits.map(({ advice, reason, what }) => ({
      labels: [advice, reason, what],
      value: 1,
    })),
  );
  const help = "Changes that this member's autopilot has made.";
  registry.addSamples(counter("quorate_autopilot_changes_total", help, { labels: ["kind"] }), () =>
    kinds.map((kind) => ({ labels: [kind], value: status().changes.get(kind) ?? 0 })),
  );
}

/** Adds `quorate_tls_handshakes_total`, by the names of the listeners. */
export function addHandshakeMetrics(
  registry: MetricsRegistry,
  byListener: Readonly<Record<string, HandshakeCounts>>,
): void {
  const help =
    "TLS handshakes. The result crowded_out means that the listener's limit was exceeded.";
  const family = counter("quorate_tls_handshakes_total", help, { labels: ["listener", "result"] });
  registry.addSamples(family, () =>
    Object.entries(byListener).flatMap(([listener, { completed, failed, crowdedOut }]) => [
      { labels: [listener, "completed"], value: completed },
      { labels: [listener, "failed"], value: failed },
      { labels: [listener, "crowded_out"], value: crowdedOut },
    ]),
  );
}

export function addStorageMetrics(registry: MetricsRegistry, member: EtcdMember): void {
  const [waiting, kept] = ["quorate_compaction_waiting", "quorate_compaction_kept_bytes"];
  registry.add([
    gauge(
      waiting,
      "1 while a compaction waits for reads, or for a hash, an index checkpoint or watchers.",
      {
        labels: ["reason"],
      },
    ),
    gauge(kept, "Memory used by compacted records that unfinished reads still need."),
  ]);
  registry.feed(waiting, () =>
    (["reads", "maintenance"] as const).map((reason) => ({
      labels: [reason],
      value: Number(member.store.compactionWaitsFor === reason),
    })),
  );
  registry.feedValue(kept, () => member.store.pins.keptBytes);
  const alarms = gauge("quorate_alarms", "Number of members with this alarm.", {
    labels: ["alarm"],
  });
  registry.addSamples(alarms, () =>
    (["CORRUPT", "NOSPACE"] as const).map((alarm) => ({
      labels: [alarm],
      value: member.alarms.list(AlarmType[alarm]).length,
    })),
  );
}

export function addCatchUpMetrics(registry: MetricsRegistry, { catchUp }: EtcdMember): void {
  const lacking = gauge(
    "quorate_catch_up_entries",
    "Entries that a member lacks while this leader catches it up, from the log or with a snapshot.",
    { labels: ["member", "way"] },
  );
  registry.addSamples(lacking, () =>
    catchUp
      .status()
      .map(({ id, way, entries }) => ({ labels: [id64Hex(id), way], value: entries })),
  );
  const help =
    "Times that this leader began to catch a member up, from the log or with a snapshot.";
  registry.addSamples(counter("quorate_catch_ups_total", help, { labels: ["way"] }), () =>
    Object.entries(catchUp.counts).map(([way, value]) => ({ labels: [way], value })),
  );
}

interface HistoryStatus {
  readonly retentionMs: number;
  readonly reachMs: () => number;
  readonly earlyCompactions: () => number;
}

export function addHistoryMetrics(registry: MetricsRegistry, status: HistoryStatus): void {
  const [reach, retention] = ["quorate_history_reach_seconds", "quorate_history_retention_seconds"];
  const early = "quorate_history_early_compactions_total";
  registry.add([
    gauge(reach, "A lower bound on how far back history and undo are available."),
    gauge(retention, "The value of --quorate-history-retention; 0 if it is off."),
    counter(early, "Compactions within the retention period, caused by low quota or memory."),
  ]);
  registry.feedValue(reach, () => Math.floor(status.reachMs() / 1000));
  registry.feedValue(retention, () => status.retentionMs / 1000);
  registry.feedValue(early, status.earlyCompactions);
}
