// Limits the statuses of ended processes by their number. Their leases are not enough, because each new
// leader starts the time of every lease again.
import {
  aliveKeysIn,
  endedProcessesMax,
  processesOf,
  statusesIn,
  surplusAmong,
} from "../../settings/index.ts";
import { op, type ReportClient, when } from "./client.ts";

/** A larger folder is read only once in so many deaths. */
const statusesPerRead = 20;

interface Owner {
  readonly folder: string;
  /** The short lease of the process that does the work. */
  readonly lease: bigint;
}

async function remove(
  etcd: ReportClient,
  keys: readonly { readonly key: string; readonly lease: bigint }[],
  signal: AbortSignal,
): Promise<void> {
  for (const { key, lease } of keys) {
    // Whoever wrote the key may have attached it to a lease that other keys need.
    const held = lease === 0n ? undefined : await etcd.leases.get(lease, { signal });
    const isOnlyKey = held?.keys.length === 1 && Buffer.from(key).equals(held.keys[0]!);
    await (isOnlyKey ? etcd.leases.revoke(lease, { signal }) : etcd.delete(key, { signal }));
  }
}

export async function removeOldStatuses(
  etcd: ReportClient,
  { folder, lease }: Owner,
  signal: AbortSignal,
): Promise<void> {
  const counts = [statusesIn(folder), aliveKeysIn(folder)].map((prefix) => op.count({ prefix }));
  const { results } = await etcd
    .txn()
    .then(...counts)
    .commit({ signal });
  const [all = 0, alive = 0] = results;
  const endedMax = all > statusesPerRead ? endedProcessesMax + statusesPerRead : 0;
  if (all - alive <= endedMax) return;
  // A whole fleet may start at once, and one of its processes is enough.
  const lock = `${folder}~removing`;
  const claim = etcd
    .txn()
    .if(when.absent(lock))
    .then(op.put(lock, "", { lease }));
  if (!(await claim.commit({ signal })).succeeded) return;
  try {
    const pairs = await etcd.list({ prefix: `${folder}~` }, { signal }).all();
    await remove(etcd, surplusAmong(processesOf(pairs).processes), signal);
  } finally {
    await etcd.delete(lock, { signal });
  }
}
