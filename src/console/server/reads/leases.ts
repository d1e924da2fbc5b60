// Leases with their time left and their keys.
import * as v from "valibot";
import { compareBytes, id64Hex } from "../../../base/index.ts";
import { isPermissionDenied } from "../../../client/index.ts";
import { escapeBytes } from "../../../values/index.ts";
import { listRanges } from "../../../configuration/history/index.ts";
import { arg, checked } from "../arguments.ts";
import type { Context } from "../context.ts";
import { readableRanges } from "../permissions.ts";

const leasesMax = 50;
const leaseKeysMax = 20;
const searchedKeysMax = 200;

/** The leases of the first keys that start with the text. */
async function leasesUnder(context: Context, prefix: string): Promise<Set<bigint>> {
  if (prefix === "") return new Set();
  const { etcd, signal } = context;
  try {
    const ranges = await readableRanges(context, { prefix });
    const found = new Set<bigint>();
    for await (const { lease } of listRanges(etcd, ranges, { limit: searchedKeysMax, signal }))
      found.add(lease);
    return found;
  } catch (error) {
    if (!isPermissionDenied(error)) throw error;
    return new Set();
  }
}

const leasesShape = v.object({ text: arg.text, page: arg.number });

/** `text` is part of an id or the start of a key. Leases with unreadable keys are left out. */
export const leases = checked(leasesShape, async (context, { text, page }) => {
  const { etcd, signal } = context;
  const wanted = text.trim().toLowerCase().replace(/^0+/, "");
  const byKey = await leasesUnder(context, text);
  const ids = (await etcd.leases.ids({ signal }))
    .filter((id) => id64Hex(id).includes(wanted) || byKey.has(id))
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
      keys: keys.toSorted(compareBytes).slice(0, leaseKeysMax).map(escapeBytes),
    }));
  return { items, count: ids.length, pageCount: Math.ceil(ids.length / leasesMax) };
});
