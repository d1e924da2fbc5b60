import assert from "node:assert/strict";
import { test } from "node:test";
import { makeConfState } from "../../../core/proto/index.ts";
import { silentLog } from "../../../io/host/index.ts";
import { MemoryCompaction } from "../turn/memory-compaction.ts";
import { CatchUp } from "./catch-up.ts";

const databaseBytes = 8e9;
const segmentBytes = 64e6;
const confState = makeConfState({ voters: [1n, 2n, 3n] });

/** A leader that takes 4 MB of writes a second while member 2 needs a snapshot, which takes 200 s. */
class BusyLeader {
  readonly #catchUp: CatchUp;
  readonly #memory: MemoryCompaction;
  readonly #progress = { match: 0, next: 1, state: "probe" };
  #segments = [0, 1, 2, 3, 4].map((at) => segmentOf(at, 936_000 + at * 16_000));
  #nowMs = 0;
  #index = 1_000_000;
  #firstIndex = 995_000;
  #sentIndex = Infinity;
  #check = (): void => {};

  /** `marginBytes` is the free space beyond what keeping further files requires. */
  constructor(marginBytes: number) {
    const storage = {
      firstIndex: () => this.#firstIndex,
      createSnapshot: () => {},
      compact: (index: number) => (this.#firstIndex = index + 1),
    };
    const follower = () => ({ match: this.#index, next: this.#index + 1, state: "replicate" });
    const progress = () => new Map<bigint, unknown>().set(2n, this.#progress).set(3n, follower());
    const raft = {
      committed: Infinity,
      applied: Infinity,
      status: () => ({ progress: progress() }),
    };
    const segments = () => this.#segments;
    const wal = {
      get synced() {
        return { segment: segments().at(-1)!.name };
      },
      segments,
      freeBytes: () =>
        2 * databaseBytes + 1e9 + marginBytes - (segments().length - 5) * segmentBytes,
    };
    this.#memory = new MemoryCompaction({
      storage,
      raft,
      settings: { snapshotCatchUpEntries: 5000, snapshotCount: 10_000, memoryBytesMax: 32 << 20 },
      logNeededAfter: () => this.#sentIndex,
      releasableIndex: () => this.#catchUp.releasableIndex,
    } as never);
    const ticker = { every: (_ms: number, check: () => void) => (this.#check = check) };
    const member = {
      memberId: 1n,
      options: { snapshotCatchUpEntries: 5000 },
      clock: { nowMs: () => this.#nowMs, later: () => {} },
      log: silentLog,
      cluster: { members: () => [] },
      backend: { sizeBytes: () => databaseBytes },
      loop: { memory: this.#memory, request: () => {}, ticker },
      raft,
      peers: { isConnectedSince: () => true },
    };
    const deps = { wal, storage, consistentIndex: () => this.#index, purge: () => this.#purge() };
    this.#catchUp = new CatchUp(member as never, deps as never);
    this.#catchUp.start();
  }

  /** Returns how many snapshots member 2 is sent before it is sent entries, or 5 at most. */
  countSnapshots(): number {
    const progress = this.#progress;
    for (let count = 0; count < 5; count++) {
      if (progress.next >= this.#firstIndex) return count;
      if (this.#catchUp.term(2n, progress.next - 1) !== undefined) return count;
      this.#sentIndex = this.#index;
      Object.assign(progress, { next: this.#index + 1, state: "snapshot" });
      for (let second = 0; second < 200; second++) this.#passSecond();
      Object.assign(progress, { match: progress.next - 1, state: "probe" });
    }
    return 5;
  }

  #passSecond(): void {
    this.#nowMs += 1000;
    this.#index += 1000;
    if (this.#nowMs % 16_000 === 0)
      this.#segments.push(segmentOf(this.#segments.at(-1)!.sequence + 1, this.#index + 1));
    this.#memory.applied(this.#index, confState, 4e6);
    this.#check();
    if (this.#nowMs % 30_000 === 0) this.#purge();
  }

  #purge(): void {
    const { keptSequence } = this.#catchUp.purgeLimits();
    const oldest = Math.min(keptSequence, this.#segments.at(-5)!.sequence);
    this.#segments = this.#segments.filter(({ sequence }) => sequence >= oldest);
  }
}

function segmentOf(sequence: number, index: number) {
  return { name: `${sequence}.wal`, sequence, index, bytes: segmentBytes };
}

test("one snapshot is enough if the leader's disk has ample room, or none", () => {
  for (const marginBytes of [5e9, -1e9])
    assert.equal(new BusyLeader(marginBytes).countSnapshots(), 1);
});

test("if the files after a snapshot were purged for lack of room, the next snapshot is the last", () => {
  assert.equal(new BusyLeader(2e8).countSnapshots(), 2);
});
