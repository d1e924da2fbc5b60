// The raised alarms. etcd has no metric for them.
import { AlarmType } from "../../core/proto/index.ts";
import type { EtcdMember } from "../member/index.ts";
import { gauge } from "./family.ts";
import type { MetricsRegistry } from "./registry.ts";

export function addStorageMetrics(registry: MetricsRegistry, member: EtcdMember): void {
  const [waiting, kept] = ["quorate_compaction_waiting", "quorate_compaction_kept_bytes"];
  registry.add([
    gauge(waiting, "1 while a compaction waits for reads, or for a hash or an index checkpoint.", {
      labels: ["reason"],
    }),
    gauge(kept, "Memory of compacted records that unfinished reads still need."),
  ]);
  registry.feed(waiting, () =>
    (["reads", "maintenance"] as const).map((reason) => ({
      labels: [reason],
      value: Number(member.store.compactionWaitsFor === reason),
    })),
  );
  registry.feedValue(kept, () => member.store.pins.keptBytes);
  const name = "quorate_alarms";
  registry.add([gauge(name, "Members for which this alarm is raised.", { labels: ["alarm"] })]);
  registry.feed(name, () =>
    (["CORRUPT", "NOSPACE"] as const).map((alarm) => ({
      labels: [alarm],
      value: member.alarms.list(AlarmType[alarm]).length,
    })),
  );
}
