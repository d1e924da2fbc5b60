import assert from "node:assert/strict";
import { test } from "node:test";
import { type DiskHost, diskHost } from "../../../sim/disk/disk-host.ts";
import { type Job, type RandomSource, runToEnd, seededRandom } from "../../base/index.ts";
import { type Entry, makeConfState } from "../../core/proto/index.ts";
import { readWholeFile } from "../host/index.ts";
import { createWal, LogHistory, type SegmentName, type Wal, WalError } from "./index.ts";

const directory = "/member/wal";

/** Writes a log as a member does, and knows what that member's log contains. */
class Writer {
  readonly host: DiskHost = diskHost();
  readonly wal: Wal;
  /** By index. What a snapshot from a leader has replaced is missing. */
  readonly log: (Entry | undefined)[] = [undefined];
  committed = 0;
  /** The index of the last snapshot from a leader. */
  received = 0;
  #term = 2;
  #written = 0;
  readonly #random: RandomSource;

  constructor(random: RandomSource) {
    this.#random = random;
    this.host.disk.mkdir("/member");
    this.wal = createWal({ ...this.host, directory, segmentBytes: 1024 }, Uint8Array.of(1));
  }

  get #last(): number {
    return this.log.length - 1;
  }

  append(): void {
    const entries = Array.from({ length: 1 + this.#random.below(8) }, (_, at): Entry => {
      const data = new TextEncoder().encode(
        `${this.#written++} `.repeat(1 + this.#random.below(9)),
      );
      return { index: this.#last + 1 + at, term: this.#term, type: 0, data };
    });
    this.log.push(...entries);
    this.wal.save({ term: this.#term, vote: 1n, commit: this.committed }, entries, () => {});
    this.host.settle();
  }

  change(): void {
    const uncommitted = this.#random.below(this.#last - this.committed + 1);
    const index = this.committed + uncommitted;
    const step = this.#random.below(12);
    if (step < 3) this.committed = index;
    else if (step < 5 && this.committed > this.received) this.#snapshot(this.committed);
    else if (step === 5) this.#receive(index + 1);
    else if (step === 6) this.#receive(this.#last + 1 + this.#random.below(3));
    else if (step < 11) {
      // A later leader replaces the tail. So does a forced start, in the same term.
      this.log.length = index + 1;
      this.#term += this.#random.below(2);
    }
    this.append();
  }

  #receive(index: number): void {
    this.#term++;
    this.log.length = 0;
    this.log.length = index + 1;
    this.committed = this.received = index;
    this.#snapshot(index, this.#term);
  }

  #snapshot(index: number, term = this.log[index]!.term): void {
    this.wal.saveSnapshot({ index, term, confState: makeConfState() }, () => {});
  }

  historyFrom(first: SegmentName): LogHistory<number> {
    const partBytes = [1, 100, 10_000][this.#random.below(3)]!;
    return new LogHistory(this.wal, { first, partBytes, noteOf: ({ data }) => data[0] });
  }
}

function* readingAll(history: LogHistory<number>): Job<Entry[]> {
  const entries: Entry[] = [];
  const { firstIndex, lastIndex } = history.outline;
  while (firstIndex + entries.length <= lastIndex)
    entries.push(...(yield* history.reading(firstIndex + entries.length)));
  return entries;
}

const textsOf = (entries: readonly (Entry | undefined)[]): string[] =>
  Array.from(entries, (one) => `${one?.index} ${one?.term} ${one?.data.join()}`);

test("from any segment on, the files give the member's log, and all of it that they can", () => {
  for (let seed = 1; seed <= 150; seed++) {
    const random = seededRandom(seed);
    const writer = new Writer(random);
    const { wal, log } = writer;
    writer.append();
    const histories: [SegmentName, LogHistory<number>][] = [];
    for (let round = 0; round < 6; round++) {
      for (let changes = random.below(8); changes > 0; changes--) writer.change();
      const segments = wal.segments();
      const chosen = segments[random.below(segments.length)]!;
      histories.push([chosen, writer.historyFrom(chosen)]);
      for (const [first, history] of histories) {
        runToEnd(history.scanning());
        const { outline } = history;
        const kept = log.slice(outline.firstIndex);
        assert.deepEqual(textsOf(runToEnd(readingAll(history))), textsOf(kept), `seed ${seed}`);
        const promised = Math.max(first.index, writer.received + 1);
        assert.ok(outline.firstIndex <= promised || promised >= log.length, `seed ${seed}`);
        const notes = kept.map((entry) => ({ index: entry!.index, note: entry!.data[0] }));
        assert.deepEqual(outline.notesAfter(0), notes, `seed ${seed}`);
      }
    }
  }
});

test("a search for a conflict skips all later terms at once, and stops where the outline begins", () => {
  const writer = new Writer(seededRandom(1));
  const terms = [2, 2, 4, 4, 4, 7];
  const entries = terms.map((term, at) => ({
    index: 10 + at,
    term,
    type: 0,
    data: Uint8Array.of(1),
  }));
  writer.wal.save(undefined, entries, () => {});
  writer.host.settle();
  const history = writer.historyFrom(writer.wal.segments()[0]!);
  runToEnd(history.scanning());
  const found = [1, 2, 3, 4, 7].map((term) => history.outline.findConflictByTerm(15, term));
  assert.deepEqual(found, [9, 11, 11, 14, 15]);
});

test("records that are not synced yet are not read", () => {
  const writer = new Writer(seededRandom(1));
  writer.append();
  const entry = { index: writer.log.length, term: 2, type: 0, data: Uint8Array.of(1) };
  writer.wal.save(undefined, [entry], () => {});
  const history = writer.historyFrom(writer.wal.segments()[0]!);
  runToEnd(history.scanning());
  assert.equal(history.outline.lastIndex, entry.index - 1);
});

test("damage before or after the scan gives an error, and never another entry", () => {
  let errors = 0;
  for (let seed = 1; seed <= 400; seed++) {
    const random = seededRandom(seed);
    const writer = new Writer(random);
    const { disk } = writer.host;
    while (writer.wal.segments().length < 4) writer.append();
    const segments = writer.wal.segments();
    const history = writer.historyFrom(segments[0]!);
    const isLate = seed % 2 === 0;
    if (isLate) runToEnd(history.scanning());
    const path = `${directory}/${segments[random.below(3)]!.name}`;
    const bytes = readWholeFile(disk, path);
    const at = random.below(bytes.length);
    const file = disk.open(path);
    if (seed % 3 === 0) file.write(Uint8Array.of(bytes[at]! ^ (1 << random.below(8))), at);
    else if (seed % 3 === 1) file.write(new Uint8Array(64), at & ~7);
    else file.truncate(at & ~7);
    try {
      if (!isLate) runToEnd(history.scanning());
      const entries = runToEnd(readingAll(history));
      const kept = writer.log.slice(history.outline.firstIndex);
      assert.deepEqual(textsOf(entries), textsOf(kept), `seed ${seed}`);
    } catch (error) {
      if (!(error instanceof WalError)) throw error;
      errors++;
    }
  }
  assert.ok(errors > 300, `${errors} errors`);
});

test("a purge spares the segments that are needed, and removes a damaged one once it is released", () => {
  const writer = new Writer(seededRandom(1));
  const { wal } = writer;
  while (wal.segments().length < 8) writer.append();
  const left = (max: number, keptSequence: number, damagedSequence: number): number[] => {
    wal.purge(max, { keptSequence, damagedSequence });
    return wal.segments().map(({ sequence }) => sequence);
  };
  assert.deepEqual(left(2, 1, 3), [0, 1, 2, 3, 4, 5, 6, 7]);
  wal.releaseLockTo(writer.log.length);
  assert.deepEqual(left(0, 1, 3), [0, 1, 2, 3, 4, 5, 6, 7]);
  assert.deepEqual(left(2, 1, -1), [1, 2, 3, 4, 5, 6, 7]);
  assert.deepEqual(left(20, 1, 3), [4, 5, 6, 7]);
  assert.deepEqual(left(2, Infinity, 3), [6, 7]);
});
