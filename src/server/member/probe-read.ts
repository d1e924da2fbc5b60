import { ByteWriter } from "../../core/mvcc/index.ts";
import { makeRangeRequest } from "../../core/proto/index.ts";
import type { EtcdMember } from "./etcd-member.ts";

/** Runs the empty range of a health probe through the normal read path. Throws like a range. */
export function probeRead(
  { clock, loop, store }: Pick<EtcdMember, "clock" | "loop" | "store">,
  startedMs: number,
): void {
  const request = makeRangeRequest({ keysOnly: true, limit: 1 });
  const fromMs = clock.nowMs();
  store.counts.ranges++;
  store.ranges.write(request, new ByteWriter(16));
  const nowMs = clock.nowMs();
  const nothing = { revision: store.currentRevision, body: undefined };
  loop.meters.ranged(request, nothing, nowMs - startedMs, nowMs - fromMs);
}
