// Leases with their time left and their keys.
import { compareBytes, id64Hex } from "../../../base/index.ts";
import { isPermissionDenied } from "../../../client/index.ts";
import { shown } from "../../../operations/values/index.ts";
import type { Context } from "../context.ts";

const leasesMax = 50;
const leaseKeysMax = 20;

/** `text` is part of an id. Leases with keys that the user may not read are left out. */
export async function leases(
  { etcd, signal }: Context,
  { text, page }: { text: string; page: number },
) {
  const wanted = text.trim().toLowerCase().replace(/^0+/, "");
  const ids = (await etcd.leases.ids({ signal }))
    .filter((id) => id64Hex(id).includes(wanted))
    .toSorted((a, b) => Number(a - b));
  const read = (id: bigint) =>
    etcd.leases.get(id, { signal }).catch((error: unknown) => {
      if (!isPermissionDenied(error)) throw error;
    });
  const found = await Promise.all(ids.slice(page * leasesMax, (page + 1) * leasesMax).map(read));
  const items = found
    .flatMap((lease) => lease ?? [])
    .map(({ id, keys, ...seconds }) => ({
      ...seconds,
      id: id64Hex(id),
      keyCount: keys.length,
      keys: keys.toSorted(compareBytes).slice(0, leaseKeysMax).map(shown),
    }));
  return { items, count: ids.length, pageCount: Math.ceil(ids.length / leasesMax) };
}
