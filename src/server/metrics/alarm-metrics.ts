// The raised alarms. etcd has no metric for them.
import { AlarmType } from "../../core/proto/index.ts";
import type { EtcdMember } from "../member/index.ts";
import { gauge } from "./family.ts";
import type { MetricsRegistry } from "./registry.ts";

export function addAlarmMetrics(registry: MetricsRegistry, server: EtcdMember): void {
  const name = "quorate_alarms";
  registry.add([gauge(name, "Members for which this alarm is raised.", { labels: ["alarm"] })]);
  registry.feed(name, () =>
    (["CORRUPT", "NOSPACE"] as const).map((alarm) => ({
      labels: [alarm],
      value: server.alarms.list(AlarmType[alarm]).length,
    })),
  );
}
