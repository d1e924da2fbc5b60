// The few metrics that the charts need, from every member.
import { errorText } from "../../../../base/index.ts";
import { fetchMetrics, type Metrics } from "../../../../admin/metrics/index.ts";
import { nameOf, seenMembers } from "../../../../admin/members/index.ts";
import { mayReadEverything } from "../../../operations/index.ts";
import type { Context } from "../context.ts";

const families = {
  puts: "etcd_mvcc_put_total",
  deletes: "etcd_mvcc_delete_total",
  reads: "etcd_mvcc_range_total",
  requestSeconds: "etcd_server_request_duration_seconds_sum",
  requests: "etcd_server_request_duration_seconds_count",
  syncSeconds: "etcd_disk_wal_fsync_duration_seconds_sum",
  syncs: "etcd_disk_wal_fsync_duration_seconds_count",
  databaseBytes: "etcd_mvcc_db_total_size_in_bytes",
  keys: "etcd_debugging_mvcc_keys_total",
};

export type Sample = Readonly<Record<keyof typeof families | "timeMs", number>>;

function sampleOf(page: Metrics, timeMs: number): Sample {
  return {
    timeMs,
    ...Object.fromEntries(
      Object.entries(families).map(([name, family]) => [name, page.value(family) ?? 0]),
    ),
  } as Sample;
}

export async function metrics({ etcd, access, clock }: Context) {
  if (!(await mayReadEverything(etcd)))
    throw new Error("You need permission to read all keys to see the charts.");
  const readings = (await seenMembers(etcd)).map(
    async ({
      member,
      endpoint,
      status,
    }): Promise<{ name: string; sample?: Sample; problem?: string }> => {
      const name = nameOf(member);
      if (status === undefined || endpoint === undefined)
        return { name, problem: "it is not responding" };
      try {
        const { metrics: page } = await fetchMetrics(endpoint, access);
        return page.value(families.puts) !== undefined
          ? { name, sample: sampleOf(page, clock.wallMs()) }
          : { name, problem: `${endpoint} does not serve metrics` };
      } catch (error) {
        return { name, problem: errorText(error) };
      }
    },
  );
  return { members: await Promise.all(readings), timeMs: clock.wallMs() };
}
