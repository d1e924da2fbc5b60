// Long work on a database whose pages the system has dropped from its cache.
import assert from "node:assert/strict";
import { test } from "node:test";
import { ManualDisk } from "../../../test/manual-disk.ts";
import type { DiskFile, OpenOptions } from "../host/index.ts";
import { FileBackend } from "./backend.ts";

const pageBytes = 4096;

/** Counts the pages that `readInto` has to wait for. */
class ColdDisk extends ManualDisk {
  readonly #loaded = new Set<number>();
  readonly #prefetches: (() => void)[] = [];
  coldPages = 0;

  override open(path: string, options?: OpenOptions): DiskFile {
    const file = super.open(path, options);
    const readInto = file.readInto.bind(file);
    return Object.assign(file, {
      readInto: (target, start, length, position) => {
        this.coldPages += this.#load(position, length);
        return readInto(target, start, length, position);
      },
      prefetch: (extents, done) =>
        void this.#prefetches.push(() => {
          for (const { position, length } of extents) this.#load(position, length);
          done();
        }),
    } satisfies Partial<DiskFile>);
  }

  dropCache(): void {
    this.#loaded.clear();
    this.coldPages = 0;
  }

  override settle(): boolean {
    const prefetch = this.#prefetches.shift();
    prefetch?.();
    return prefetch !== undefined || super.settle();
  }

  #load(position: number, length: number): number {
    const before = this.#loaded.size;
    for (let id = Math.floor(position / pageBytes); id * pageBytes < position + length; id++) {
      this.#loaded.add(id);
    }
    return this.#loaded.size - before;
  }
}

/** 24 MB of records, in a backend that has just been opened. */
function coldBackend(recordBytes: number) {
  const disk = new ColdDisk();
  const options = { disk, path: "db", cacheBytesMax: 1 << 20, onFailure: assert.ifError };
  const open = (): FileBackend => FileBackend.open({ ...options, wake: () => {} });
  let backend = open();
  const commit = (): void => {
    backend.commit(assert.ifError);
    while (backend.maybeCommit(0) || disk.settle());
  };
  const count = Math.floor(24e6 / recordBytes);
  const bytes = new Uint8Array(recordBytes);
  for (let main = 1; main <= count; main++)
    backend.records.append(main, 0, false, bytes, 0, bytes.length);
  commit();
  backend.close();
  backend = open();
  disk.dropCache();
  return { disk, backend, count, commit };
}

/** The file has 6,000 pages. Only those on the way down to the first leaf are read unannounced. */
function assertWarm(disk: ColdDisk, branches = 0): void {
  assert.ok(disk.coldPages <= 20 + branches, `${disk.coldPages} pages were read from the disk`);
}

for (const recordBytes of [900, 20_000, 300_000]) {
  test(`a scan of records of ${recordBytes} bytes finds them loaded`, () => {
    const { disk, backend, count } = coldBackend(recordBytes);
    const prefetcher = backend.prefetcher();
    const cursor = backend.records.borrowingCursor();
    let main = 1;
    const step = (): void => {
      const end = Math.min(count + 1, main + 2e6 / recordBytes);
      for (; main < end; main++) assert.ok(cursor.seek(main, 0));
      if (main <= count) prefetcher.whenLoaded({ main, sub: 0 }, step);
    };
    prefetcher.whenLoaded({ main, sub: 0 }, step);
    while (disk.settle());
    assert.equal(main, count + 1);
    assertWarm(disk);
    assert.equal(backend.openReaders, 0);
  });
}

test("the search for free pages, and a commit of deletions, find their pages loaded", () => {
  const { disk, backend, count, commit } = coldBackend(900);
  commit();
  assertWarm(disk);
  disk.dropCache();
  for (let main = 1; main <= count; main += 3) backend.records.remove(main, 0, false);
  commit();
  // The last leaf of a branch may absorb the first one of the next.
  assertWarm(disk, 60);
  assert.equal(backend.records.cursor().seek(4, 0), false);
  assert.deepEqual(backend.check(), []);
});

test("a commit that falls behind the writes does not wait for a prefetch", () => {
  const { disk, backend, count, commit } = coldBackend(900);
  commit();
  for (let main = 1; main <= count; main += 3) backend.records.remove(main, 0, false);
  backend.commit(assert.ifError);
  while (backend.maybeCommit(0));
  disk.dropCache();
  backend.put("lease", Uint8Array.of(1), new Uint8Array(3_000_000));
  while (backend.maybeCommit(0));
  assert.ok(disk.coldPages > 5000);
  commit();
  assert.deepEqual(backend.check(), []);
});

test("a stop right after the start does not wait until the whole file is read", () => {
  const { disk, backend, count } = coldBackend(900);
  let isStopped = false;
  backend.records.append(count + 1, 0, false, Uint8Array.of(1), 0, 1);
  backend.stop((error) => (isStopped = error === undefined));
  let turns = 0;
  for (; !isStopped && turns < 1000; turns++) {
    backend.maybeCommit(0);
    disk.settle();
  }
  assert.ok(turns < 20, `${turns} turns; the walk takes about 100`);
});

test("a copy of the file finds its bytes loaded", () => {
  const { disk, backend, commit } = coldBackend(900);
  commit();
  let copied = 0;
  backend.snapshot((copy) => {
    if (copy instanceof Error) throw copy;
    disk.dropCache();
    const step = (): void => {
      while (copy.remaining > 0 && !copy.prefetch(step)) copied += copy.next(128 * 1024).length;
    };
    step();
  });
  commit();
  assert.equal(copied, backend.sizeBytes());
  assertWarm(disk);
});

test("a scan goes on when its backend closes during a prefetch", () => {
  const { disk, backend } = coldBackend(900);
  let steps = 0;
  backend.prefetcher().whenLoaded({ main: 1, sub: 0 }, () => steps++);
  assert.equal(steps, 0);
  backend.close();
  while (disk.settle());
  assert.equal(steps, 1);
});
