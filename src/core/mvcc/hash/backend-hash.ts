import {
  type Budget,
  bytesFromLatin1,
  compareBytes,
  crc32c,
  type Job,
  keyAfter,
  stepWhen,
} from "../../../base/index.ts";
import type { Backend } from "../backend.ts";
import { type BucketName, bucketNames } from "../buckets.ts";
import { firstPosition, scanning } from "../cold-reads.ts";
import { leastKey } from "../key.ts";
import { sumAdjacent } from "./record-sums.ts";

/** Keys that a hash leaves out, by bucket. */
export type HashIgnores = ReadonlyMap<BucketName, readonly Uint8Array[]>;

/**
 * The keys that Maintenance.Hash skips, because they differ between members
 * (schema.DefaultIgnores).
 */
export const memberHashIgnores: HashIgnores = new Map([
  ["meta", ["consistent_index", "term", "storageVersion"].map(bytesFromLatin1)],
]);

/**
 * Computes CRC-32C over every bucket's name, keys and values (backend.go Hash). The budget counts rows and
 * kilobytes. As in etcd, it waits for a revision that is partly written, and the result is meaningful only if
 * nothing was written meanwhile.
 */
export function backendHash(backend: Backend, ignores: HashIgnores, budget: Budget): Job<number> {
  let crc = 0;

  function* hashRows(name: BucketName): Job {
    const ignored = ignores.get(name) ?? [];
    for (let from: Uint8Array = leastKey; ; yield* budget.pause()) {
      backend.visit(name, from, undefined, (key, value) => {
        from = keyAfter(key);
        if (!ignored.some((other) => compareBytes(other, key) === 0)) {
          crc = crc32c(crc32c(crc, key), value);
        }
        return --budget.left > 0;
      });
      if (budget.left > 0) return;
    }
  }

  const cursor = backend.records.borrowingCursor();
  const hashRecords = (): Job =>
    scanning(backend, firstPosition, budget, ({ main, sub }) => {
      for (let more = cursor.seekFrom(main, sub); more; more = cursor.next()) {
        if (budget.left <= 0) return { main: cursor.main, sub: cursor.sub };
        crc = sumAdjacent(crc, cursor, Infinity, budget);
      }
      return undefined;
    });

  function* hashBuckets(): Job<number> {
    for (const name of bucketNames) {
      crc = crc32c(crc, bytesFromLatin1(name));
      yield* name === "key" ? hashRecords() : hashRows(name);
    }
    return crc;
  }

  return stepWhen(() => !backend.isHeld, hashBuckets());
}
