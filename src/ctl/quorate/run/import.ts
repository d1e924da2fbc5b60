import { latin1FromBytes } from "../../../base/index.ts";
import { type Etcd, op, when } from "../../../client/index.ts";
import type { Call } from "../../command-line/index.ts";
import { batchesOf } from "../../../operations/history/index.ts";
import { withEtcd } from "../cluster.ts";
import { type ImportedPair, readImportFile } from "../../../operations/transfer/index.ts";
import { shown } from "../../../operations/values/index.ts";

/** All files are read and checked before the first key is put. */
export const importKeys = (call: Call): Promise<number | void> =>
  withEtcd(call, async (etcd) => {
    // A transaction puts each key once. The last value counts, as it would one put after the other.
    const pairs = new Map<string, ImportedPair>();
    for (const file of call.arguments) {
      for (const pair of await readImportFile(file)) pairs.set(latin1FromBytes(pair.key), pair);
    }
    let [put, left] = [0, 0];
    try {
      for (const batch of batchesOf([...pairs.values()])) {
        const count = await putBatch(call, etcd, batch);
        put += count;
        left += batch.length - count;
      }
    } finally {
      const leftText = left === 0 ? "" : `, ${left} were there and are left alone`;
      call.err(`${put} keys ${call.flags.bool("dry-run") ? "would be put" : "put"}${leftText}\n`);
    }
  });

/** Answers how many keys it has put. */
async function putBatch(call: Call, etcd: Etcd, batch: readonly ImportedPair[]): Promise<number> {
  const isGuarded = call.flags.bool("if-absent");
  const wanted = isGuarded ? await absentOf(etcd, batch) : batch;
  if (call.flags.bool("dry-run") || wanted.length === 0) {
    for (const { key } of wanted) call.out(`put ${shown(key)}\n`);
    return wanted.length;
  }
  const { succeeded } = await etcd
    .txn()
    .if(...(isGuarded ? wanted.map(({ key }) => when.absent(key)) : []))
    .then(...wanted.map(({ key, value }) => op.put(key, value)))
    .commit();
  return succeeded ? wanted.length : putBatch(call, etcd, wanted);
}

async function absentOf(etcd: Etcd, pairs: readonly ImportedPair[]): Promise<ImportedPair[]> {
  const { results } = await etcd
    .txn()
    .then(...pairs.map(({ key }) => op.get(key)))
    .commit();
  return pairs.filter((_, at) => results[at] === undefined);
}
