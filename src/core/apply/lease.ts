// Leases as replicated requests: grant, revoke, checkpoint (applierV3backend's Lease methods).
import { assert, bytesFromLatin1, emptyBytes, type Id64, MinHeap } from "../../base/index.ts";
import type { LeaseRecord } from "../lease/index.ts";
import type { Changes, WriteTx } from "../mvcc/index.ts";
import {
  encodeLease,
  encodeLeaseCheckpointResponse,
  encodeLeaseGrantResponse,
  encodeLeaseRevokeResponse,
  type LeaseCheckpointRequest,
  type LeaseGrantRequest,
  makeLease,
  makeLeaseGrantResponse,
} from "../proto/index.ts";
import { type Answer, answer } from "./answer.ts";
import { leaseKey } from "./cluster-records.ts";
import { type LargeWork, stepKeysDefault } from "./large-change.ts";
import { publishChanges, type Machine } from "./machine.ts";

function save(machine: Machine, record: LeaseRecord): void {
  const lease = makeLease({ ID: record.id, TTL: record.ttl, remainingTTL: record.remainingTtl });
  machine.store.backend.put("lease", leaseKey(record.id), encodeLease(lease));
}

/** @throws leaseExist, leaseTTLTooLarge */
export function applyLeaseGrant(machine: Machine, request: LeaseGrantRequest): Answer {
  const record = machine.lessor.grant(request.ID, request.TTL, machine.nowMs());
  save(machine, record);
  const { id: ID, ttl: TTL } = record;
  return answer(machine.store.currentRevision, (header) =>
    encodeLeaseGrantResponse(makeLeaseGrantResponse({ header, ID, TTL })),
  );
}

/**
 * Deletes the keys of the lease in byte order, all in one revision, then the lease.
 * @throws leaseNotFound
 */
export function applyLeaseRevoke(machine: Machine, id: Id64): Answer {
  const keys = machine.lessor.keysToRevoke(id);
  const changes = deleteKeys(machine, keys);
  const revoked = endLease(machine, id);
  publishChanges(machine, changes);
  return revoked;
}

/** Removes a lease whose keys have been deleted. */
function endLease(machine: Machine, id: Id64): Answer {
  machine.lessor.drop(id);
  machine.store.backend.delete("lease", leaseKey(id));
  return answer(machine.store.currentRevision, (header) => encodeLeaseRevokeResponse({ header }));
}

/** Plans a lease revocation that runs in steps. Returns undefined if the lease has few keys. */
export function largeRevocation(machine: Machine, id: Id64): LargeWork | undefined {
  const { lessor, stepKeys = stepKeysDefault } = machine;
  if (lessor.keyCount(id) <= stepKeys) return undefined;
  // The watchers of this range must read the revision from history, so it is narrowed to the lease's keys.
  const range: { key: Uint8Array; end: Uint8Array | undefined } = {
    key: emptyBytes,
    end: undefined,
  };
  return {
    range,
    *run(tx) {
      const [first, last] = yield* deleteKeysInSteps(lessor.keyTexts(id), tx, stepKeys);
      range.key = bytesFromLatin1(first);
      range.end = bytesFromLatin1(`${last}\0`);
    },
    finish: () => endLease(machine, id),
  };
}

/**
 * Deletes the keys in byte order without one long sort: each step sorts one run of keys, and the
 * runs are merged during the deletion. Returns the first and the last key.
 */
function* deleteKeysInSteps(
  keys: string[],
  tx: WriteTx,
  stepKeys: number,
): Generator<void, [first: string, last: string]> {
  const runs = new MinHeap<{ readonly keys: readonly string[]; at: number }>(
    (a, b) => a.keys[a.at]! < b.keys[b.at]!,
  );
  for (let at = 0; at < keys.length; at += stepKeys) {
    runs.push({ keys: keys.slice(at, at + stepKeys).toSorted(), at: 0 });
    yield;
  }
  const first = runs.peek()!.keys[0]!;
  let last = first;
  for (let run = runs.pop(); run !== undefined; run = runs.pop()) {
    last = run.keys[run.at++]!;
    deleteKey(tx, bytesFromLatin1(last));
    if (run.at < run.keys.length) runs.push(run);
    if (tx.changes % stepKeys === 0) yield;
  }
  return [first, last];
}

function deleteKeys(machine: Machine, keys: readonly Uint8Array[]): Changes {
  const tx = machine.store.write();
  for (const key of keys) deleteKey(tx, key);
  return tx.end();
}

function deleteKey(tx: WriteTx, key: Uint8Array): void {
  const deleted = tx.deleteRange(key, "single");
  assert(deleted === 1, "a key attached to a lease exists", deleted);
}

/**
 * Whether lease checkpoints are written to disk. Before 3.6 they were by default kept only in
 * memory (lessor.shouldPersistCheckpoints).
 */
function persistsCheckpoints({ lessor, cluster }: Machine): boolean {
  const [major = 0, minor = 0] = (cluster.version ?? "0").split(".").map(Number);
  return lessor.persistsCheckpoints || major > 3 || (major === 3 && minor >= 6);
}

export function applyLeaseCheckpoint(machine: Machine, request: LeaseCheckpointRequest): Answer {
  for (const { ID, remainingTTL } of request.checkpoints) {
    const record = machine.lessor.checkpoint(ID, remainingTTL, machine.nowMs());
    if (record !== undefined && persistsCheckpoints(machine)) save(machine, record);
  }
  return answer(machine.store.currentRevision, (header) =>
    encodeLeaseCheckpointResponse({ header }),
  );
}
