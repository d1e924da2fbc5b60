// Repairs of this member (docs/healing.md). The counts are stored with its data, so they survive restarts.
import { counter, gauge } from "./family.ts";
import type { MetricsRegistry } from "./registry.ts";

interface RepairStatus {
  readonly stage: string | undefined;
  readonly count: number;
  readonly lastWallMs: number;
  readonly hasDamagedFiles: boolean;
}

const stages = ["found", "clearing", "refilling", "disarming"];

export function addRepairMetrics(registry: MetricsRegistry, status: () => RepairStatus): void {
  registry.add([
    counter("quorate_repairs_total", "Finished repairs of this data directory."),
    gauge("quorate_repair_last_timestamp_seconds", "When the last repair finished; 0 for never."),
    gauge("quorate_repair_stage", "1 for the stage of a repair under way.", { labels: ["stage"] }),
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
