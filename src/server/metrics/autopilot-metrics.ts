// What the autopilot waits for and has changed (docs/autopilot.md). The doctor shows the labels' texts.
import { counter, gauge } from "./family.ts";
import type { MetricsRegistry } from "./registry.ts";

interface AutopilotStatus {
  readonly waits: readonly Record<"reason" | "what" | "advice", string>[];
  readonly changes: ReadonlyMap<string, number>;
}

const kinds = ["add", "promote", "remove", "update", "transfer"];

export function addAutopilotMetrics(
  registry: MetricsRegistry,
  status: () => AutopilotStatus,
): void {
  registry.add([
    gauge("quorate_autopilot_waiting", "1 for each thing that the autopilot waits for.", {
      labels: ["advice", "reason", "what"],
    }),
    counter("quorate_autopilot_changes_total", "Changes that this member's autopilot has made.", {
      labels: ["kind"],
    }),
  ]);
  registry.feed("quorate_autopilot_waiting", () =>
    status().waits.map(({ advice, reason, what }) => ({
      labels: [advice, reason, what],
      value: 1,
    })),
  );
  registry.feed("quorate_autopilot_changes_total", () =>
    kinds.map((kind) => ({ labels: [kind], value: status().changes.get(kind) ?? 0 })),
  );
}
