// Restores a simulated backup and compares the result with the model's history.
import assert from "node:assert/strict";
import {
  Archive,
  type Moment,
  planRestore,
  restoreCluster,
  type RestoreContext,
  type Timeline,
} from "../../src/backup/index.ts";
import { blockingCodec } from "../../src/backup/archive/compression.ts";
import type { ObjectStore } from "../../src/backup/store/object-store.ts";
import { bytesFromLatin1, latin1FromBytes } from "../../src/base/index.ts";
import { ClusterRecords } from "../../src/core/apply/index.ts";
import { AuthRecords, encodeBase64 } from "../../src/core/auth/index.ts";
import { type Backend, Store } from "../../src/core/mvcc/index.ts";
import { decodeKeyValue } from "../../src/core/proto/index.ts";
import { type Clock, type Disk, repeatableRandom, silentLog } from "../../src/io/host/index.ts";
import { openBackend } from "../../src/offline/index.ts";
import { SimDisk } from "../disk/disk.ts";
import type { Model } from "../judge/model.ts";
import type { BackedUpWorld } from "./backed-up-world.ts";

const peerUrl = "http://127.0.0.1:2380";
export const newCluster = {
  initialCluster: `new=${peerUrl}`,
  members: [{ name: "new", peerUrls: [peerUrl], dataDirectory: "/data" }],
};

/** A restore runs after the simulation has ended, so it waits only for its disk. */
export const immediateIo = { defer: (fn: () => void): void => queueMicrotask(fn) };
const stoppedClock: Clock = {
  nowMs: () => 0,
  wallMs: () => Number.MAX_SAFE_INTEGER,
  after: () => () => {},
  soon: immediateIo.defer,
  later: immediateIo.defer,
};

/** Builds the context for a restore from `store` onto a simulated disk. */
export function restoreContext(
  { keys }: { readonly keys: readonly Uint8Array[] },
  store: ObjectStore,
  disk: Disk = new SimDisk(immediateIo),
): RestoreContext {
  const host = { disk, clock: stoppedClock, random: repeatableRandom(1) };
  const archive = new Archive(store, { keys, host, codec: blockingCodec });
  return { host, log: silentLog, archive, scratchStem: "/scratch" };
}

/** Returns the restored revision. `isSettled`: the backup has had time to see the last leases and users. */
export async function checkRestore(
  sim: BackedUpWorld,
  {
    store,
    timeline,
    at,
    isSettled = false,
  }: { store: ObjectStore; timeline: Timeline; at: Moment; isSettled?: boolean },
): Promise<number> {
  const context = { ...restoreContext(sim, store), users: "before" as const };
  const { revision } = await restoreCluster(
    context,
    await planRestore(context, [timeline], at),
    newCluster,
  );
  assert.equal(revision, at.revision ?? revision);
  assert.ok(
    sim.madeAtMs[revision]! <= (at.timeMs ?? Infinity),
    "a restore holds no write from after its time",
  );
  await checkDatabase(sim, context.host.disk, { revision, isSettled });
  return revision;
}

/**
 * A time without a backup may be refused, if it names a revision from before. So may a time at which the backup
 * lagged, if the cluster wrote meanwhile. Rethrows other errors.
 */
export function checkRefusal(sim: BackedUpWorld, { timeMs }: Moment, error: Error): void {
  const named = /^the backup was not running .* (?:stopped at|had reached) revision (\d+) /.exec(
    error.message,
  );
  if (timeMs === undefined || named === null) throw error;
  assert.ok(sim.madeAtMs[Number(named[1])]! <= timeMs, error.message);
  const [, last] = /, and then revision (\d+) /.exec(error.message) ?? [];
  assert.ok(last === undefined || Number(last) > Number(named[1]), error.message);
}

/** Compares the restored keys, leases and users with the model at `revision`. */
export async function checkDatabase(
  sim: BackedUpWorld,
  disk: Disk,
  { revision, isSettled = false }: { revision: number; isSettled?: boolean },
): Promise<void> {
  const { model, lastIndex } = sim.world.oracle;
  const backend = await openBackend({ disk, path: "/data/member/snap/db", readOnly: true });
  try {
    const store = new Store(backend);
    assert.equal(store.currentRevision, revision);
    checkKeys(model, store);
    const leases = new Set(new ClusterRecords(backend).leases().map(({ id }) => id));
    store.visitLeases((_key, id) =>
      assert.ok(leases.has(id), `lease ${id} of a restored key exists`),
    );
    checkAuth(model.auth.between(isSettled ? lastIndex : 0, lastIndex), backend);
    if (!isSettled) return;
    for (const id of model.leases.keys()) assert.ok(leases.has(id), `lease ${id} is restored`);
    if (model.compacted > 1) assert.equal(store.compactedRevision, model.compacted);
  } finally {
    backend.close();
  }
}

/** Compares every key, and the order of all events that are not compacted. */
function checkKeys(model: Model, store: Store): void {
  const { currentRevision: revision, compactedRevision } = store;
  const events = Array.from({ length: revision + 1 }, (_, each) => model.eventsOf(each)).flat();
  const alive = [...new Set(events.map(({ at }) => at.key))].flatMap(
    (key) => model.at(key, revision) ?? [],
  );
  assert.equal(store.keyCount, alive.length, `keys at revision ${revision}`);
  for (const { key, create, mod, version, lease, value } of alive) {
    const found = decodeKeyValue(store.recordAt(bytesFromLatin1(key), revision)!);
    assert.deepEqual(
      [found.createRevision, found.modRevision, found.version, found.lease],
      [create, mod, version, lease],
    );
    assert.equal(
      Buffer.compare(found.value, value),
      0,
      `the value of ${key} at revision ${revision}`,
    );
  }
  const restored: string[] = [];
  store.eventsBetween(
    Math.max(1, compactedRevision + 1),
    revision,
    Infinity,
    ({ mainRevision, key, tombstone }) =>
      restored.push(`${mainRevision} ${latin1FromBytes(key)} ${tombstone}`) > 0,
  );
  const kept = events.filter(({ at }) => at.mod > compactedRevision);
  assert.deepEqual(
    restored,
    kept.map(({ at }) => `${at.mod} ${at.key} ${at.isDead}`),
  );
}

/** Users, passwords and roles are those of one of the states. */
function checkAuth(states: readonly Model["auth"]["now"][], backend: Backend): void {
  const records = new AuthRecords(backend);
  const state = states.find(
    ({ revision, isEnabled }) =>
      revision === records.revision() && isEnabled === records.isEnabled(),
  );
  assert.ok(
    state,
    `auth revision ${records.revision()} is one of ${states.map(({ revision }) => revision).join()}`,
  );
  assert.deepEqual(
    new Map(
      records
        .users()
        .map(({ name, password, roles }) => [
          latin1FromBytes(name),
          [encodeBase64(password), roles],
        ]),
    ),
    new Map(
      [...state.users].map(([name, { password, roles }]) => [name, [password, roles.toSorted()]]),
    ),
  );
  assert.deepEqual(
    new Map(
      records
        .roles()
        .map(({ name, keyPermission }) => [latin1FromBytes(name), keyPermission.length]),
    ),
    new Map([...state.roles].map(([name, permissions]) => [name, permissions.length])),
  );
}
