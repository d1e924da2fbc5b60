// The steps from which sequences of mishaps are made, and the record of what the store must then hold.
import assert from "node:assert/strict";
import { listAll } from "../../src/backup/store/object-store.ts";
import { methods } from "../../src/client/wire/index.ts";
import { readWholeFile, writeWholeFile } from "../../src/io/host/index.ts";
import type { SimDisk } from "../disk/disk.ts";
import { clusterNames, directory } from "../member/settings.ts";
import { keyNames, type State } from "./ledger.ts";
import { type Restored, restoreState } from "./restored-state.ts";
import { type Cluster, Site } from "./site.ts";

/** Longer than every poll of a writer. */
const quietMs = 3000;
const leapMs = 1100;
const leaseTtlSeconds = 100_000;

/** A time at which a cluster had been idle and backed up for a while. */
export interface QuietMoment {
  readonly timeMs: number;
  readonly cluster: Cluster;
  readonly state: State;
}

const stateOf = ({ history }: Cluster): State => history.at(-1)!;
const bytes = (text: string): Uint8Array => Buffer.from(text);

export class Script extends Site {
  readonly quietMoments: QuietMoment[] = [];
  /** When the clocks of a cluster's writers leapt. */
  readonly #leaps: { cluster: Cluster; timeMs: number; revision: number }[] = [];
  /** When each write that made a revision was acknowledged. */
  readonly #writes: { cluster: Cluster; timeMs: number }[] = [];
  /** How many restores the judge required to succeed. */
  requiredRestores = 0;
  #count = 0;

  /** Whether a wrong stamp may be the first one after a moment. Its time may then be refused. */
  isBeforeLeap({ cluster, timeMs, state }: QuietMoment): boolean {
    return this.#leaps.some(
      (leap) =>
        leap.cluster === cluster && leap.timeMs > timeMs && leap.revision === state.revision,
    );
  }

  /** The manual allows a refusal of the times between the uploads before and after a clock's jump. */
  isNearLeap({ cluster, timeMs }: QuietMoment, timeline: string): boolean {
    return this.#leaps.some(
      (leap) =>
        leap.cluster === cluster &&
        this.holdings.isBetweenUploadsAround(timeline, timeMs, leap.timeMs, leap.timeMs + leapMs),
    );
  }

  /** Whether the moment's revision is the one that was written during a leap. */
  isAfterLeap({ cluster, state }: QuietMoment): boolean {
    return this.#leaps.some(
      (leap) => leap.cluster === cluster && leap.revision + 1 === state.revision,
    );
  }

  /** Like `isAfterLeap`, if a run began during that leap. Its writer saw only the clock's return. */
  isAfterUnseenLeap({ cluster, state }: QuietMoment, timeline: string): boolean {
    return this.#leaps.some(
      (leap) =>
        leap.cluster === cluster &&
        leap.revision + 1 === state.revision &&
        this.holdings.beginsMisdated(timeline, leap.timeMs, leap.timeMs + leapMs),
    );
  }

  hasWritten(cluster: Cluster, fromMs: number, untilMs: number): boolean {
    return this.#writes.some(
      (write) => write.cluster === cluster && fromMs <= write.timeMs && write.timeMs <= untilMs,
    );
  }

  /** Writes a value that no other cluster has, unless one is given. */
  async put(
    cluster: Cluster,
    { value = `v${++this.#count}`, lease = 0, key = this.#anyKey() } = {},
  ) {
    const request = { key: bytes(key), value: bytes(value), lease: BigInt(lease) };
    const { header } = await this.call(cluster, methods.put, request);
    const keys = { ...stateOf(cluster).keys, [key]: [value, lease] as const };
    this.#record(cluster, { revision: header!.revision, keys });
  }

  async puts(cluster: Cluster, count: number, pauseMs = 100): Promise<void> {
    for (let done = 0; done < count; done++) await this.put(cluster).then(() => this.run(pauseMs));
  }

  async delete(cluster: Cluster, key = this.#anyKey()): Promise<void> {
    const { header } = await this.call(cluster, methods.deleteRange, { key: bytes(key) });
    const { [key]: _, ...keys } = stateOf(cluster).keys;
    this.#record(cluster, { revision: header!.revision, keys });
  }

  async grant(cluster: Cluster): Promise<number> {
    const id = ++this.#count;
    await this.call(cluster, methods.leaseGrant, { ID: BigInt(id), TTL: leaseTtlSeconds });
    this.#record(cluster, { leases: [...stateOf(cluster).leases, id] });
    return id;
  }

  async revoke(cluster: Cluster, id: number): Promise<void> {
    await this.call(cluster, methods.leaseRevoke, { ID: BigInt(id) });
    const { revision, keys, leases } = stateOf(cluster);
    const kept = Object.entries(keys).filter(([, [, lease]]) => lease !== id);
    this.#record(cluster, {
      revision: revision + Number(kept.length < Object.keys(keys).length),
      keys: Object.fromEntries(kept),
      leases: leases.filter((lease) => lease !== id),
    });
  }

  async addUser(cluster: Cluster, name = `user${++this.#count}`): Promise<void> {
    await this.call(cluster, methods.userAdd, { name, password: "pw" });
    this.#record(cluster, { users: [...stateOf(cluster).users, name].toSorted() });
  }

  async deleteUser(cluster: Cluster, name: string): Promise<void> {
    await this.call(cluster, methods.userDelete, { name });
    this.#record(cluster, { users: stateOf(cluster).users.filter((user) => user !== name) });
  }

  async toggleAuth(cluster: Cluster): Promise<void> {
    const { users, isAuthEnabled } = stateOf(cluster);
    if (!users.includes("root")) {
      await this.addUser(cluster, "root");
      await this.call(cluster, methods.userGrantRole, { user: "root", role: "root" });
    }
    await this.call(cluster, isAuthEnabled ? methods.authDisable : methods.authEnable, {});
    this.#record(cluster, { isAuthEnabled: !isAuthEnabled });
  }

  async compact(cluster: Cluster, revision = stateOf(cluster).revision): Promise<void> {
    if (revision > Math.max(1, cluster.member.server!.store.compactedRevision))
      await this.call(cluster, methods.compact, { revision, physical: true });
  }

  /** Leaves the cluster idle for a while, and notes the moment if it is being backed up. */
  async rest(cluster: Cluster): Promise<void> {
    await this.run(quietMs);
    if (cluster.writers.length > 0)
      this.quietMoments.push({ timeMs: this.clock.wallMs(), cluster, state: stateOf(cluster) });
    await this.run(200);
  }

  /** Waits until every writer of the cluster has uploaded what it has. */
  async uploaded({ writers }: Cluster): Promise<void> {
    await this.run(Math.max(0, ...writers.map(({ intervalMs }) => intervalMs)) + 1500);
  }

  /** The clocks of the cluster's writers are wrong for a second, with one write in it. */
  async leap(cluster: Cluster, ms: number): Promise<void> {
    this.#leaps.push({ cluster, timeMs: this.clock.wallMs(), revision: stateOf(cluster).revision });
    for (const { clock } of cluster.writers) clock.jumpWall(ms);
    await this.puts(cluster, 1, leapMs);
    for (const { clock } of cluster.writers) clock.jumpWall(-ms);
  }

  /** Removes the objects whose names match, or one of them. Returns how many. */
  async vanish(pattern: RegExp, howMany: "all" | "one" = "all"): Promise<number> {
    // A listing of the whole store names these folders, but does not enter them.
    const folders = ["retention", "data-loss"];
    const all = (await listAll(this.store, "")).filter((name) => !folders.includes(name));
    for (const folder of folders) all.push(...(await listAll(this.store, `${folder}/`)));
    const names = all.filter((name) => pattern.test(name));
    const gone = howMany === "all" ? names : names.splice(this.random.below(names.length || 1), 1);
    for (const name of gone) {
      await this.store.remove(name);
      this.holdings.vanished(name);
    }
    return gone.length;
  }

  /** Restores a moment with the founding flags of all other clusters, as `etcdutl` does, and starts it. */
  async restore({ cluster, state }: QuietMoment, revisionBump: number): Promise<Cluster> {
    const { name, initialCluster, token } = clusterNames(1, 0);
    const members = [{ name, peerUrls: [initialCluster.split("=")[1]!], dataDirectory: "/data" }];
    const restored = await restoreState(
      this,
      { revision: state.revision },
      {
        cluster: { initialCluster, token, members, revisionBump },
        isWanted: ({ keys }) => JSON.stringify(keys) === JSON.stringify(sorted(state.keys)),
      },
    );
    assert.ok(restored !== undefined, `revision ${state.revision} can be restored`);
    const before = cluster.history.filter(({ revision }) => revision <= state.revision);
    return await this.foundFrom(restored, [...before, restored.state]);
  }

  /** Starts a member on a restored directory. */
  foundFrom(restored: Restored, history: State[]): Promise<Cluster> {
    const prepare = (disk: SimDisk): void => {
      for (const folder of ["snap", "wal"]) {
        disk.mkdir(`${directory}/${folder}`);
        for (const file of restored.disk.readdir(`/data/member/${folder}`)) {
          const content = readWholeFile(restored.disk, `/data/member/${folder}/${file}`);
          writeWholeFile(disk, `${directory}/${folder}/${file}`, content.subarray(0, 1 << 20));
        }
      }
    };
    return this.found(history, prepare, restored.memberId);
  }

  #anyKey(): string {
    return keyNames[this.random.below(keyNames.length)]!;
  }

  #record(cluster: Cluster, change: Partial<State>): void {
    if ((change.revision ?? 0) > stateOf(cluster).revision)
      this.#writes.push({ cluster, timeMs: this.clock.wallMs() });
    cluster.history.push({ ...stateOf(cluster), ...change });
  }
}

const sorted = (keys: State["keys"]): State["keys"] =>
  Object.fromEntries(Object.entries(keys).toSorted(([a], [b]) => a.localeCompare(b)));
