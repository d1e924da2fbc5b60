import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { silentLog } from "../../../io/host/index.ts";
import { nodeHost } from "../../../io/host/node/index.ts";
import { HistoryRetention, type RetainedStore } from "./history-retention.ts";
import { RevisionTimeline } from "./timeline.ts";

const folder = mkdtempSync(join(tmpdir(), "quorate-retention-"));
after(() => rmSync(folder, { recursive: true }));
const hourMs = 3_600_000;
const dayMs = 24 * hourMs;
const never = (): void => {};
let members = 0;

/** A member with 30 days of retention, whose store only counts. */
class Member implements RetainedStore {
  currentRevision = 1;
  compactedRevision = -1;
  readonly mayCompact = true;
  writtenShare = 0;
  /** The share of the quota that live keys take. */
  liveShare = 0;
  wallMs = Date.UTC(2026, 0, 1);
  timeline = new RevisionTimeline();
  readonly path = join(folder, String(members++));
  /** The share of the quota that each revision takes. */
  readonly #shares = [0, 0];
  #nowMs = 0;
  retention = this.#open();

  get usedShare(): number {
    const kept = this.#shares.slice(Math.max(0, this.compactedRevision));
    return kept.reduce((sum, share) => sum + share, this.liveShare);
  }

  get keptRevisions(): number {
    return this.currentRevision - Math.max(1, this.compactedRevision);
  }

  measure(done: () => void): void {
    done();
  }

  compact(revision: number, done: (error: undefined) => void): void {
    assert.ok(revision > this.compactedRevision && revision <= this.currentRevision);
    this.compactedRevision = revision;
    done(undefined);
  }

  /** Makes one revision, and lets time pass. */
  write({ share = 0, passMs = hourMs }): void {
    this.#shares.push(share);
    this.writtenShare += share;
    this.timeline.add(++this.currentRevision, this.wallMs, this.wallMs);
    this.retention.check();
    this.#nowMs += passMs;
    this.wallMs += passMs;
  }

  /** Writes once an hour. */
  run(days: number): void {
    for (let hour = 0; hour < 24 * days; hour++) this.write({});
  }

  async restart(whileDown = never): Promise<void> {
    await this.retention.close();
    whileDown();
    [this.#nowMs, this.writtenShare] = [0, 0];
    this.retention = this.#open();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.retention.close();
  }

  #open(): HistoryRetention {
    const [nowMs, wallMs] = [() => this.#nowMs, () => this.wallMs];
    return new HistoryRetention({
      retentionMs: 30 * dayMs,
      store: this,
      timeline: this.timeline,
      path: this.path,
      clusterId: 1n,
      clock: { nowMs, wallMs, after: () => never, soon: never, later: never },
      disk: nodeHost.disk,
      log: silentLog,
    });
  }
}

function assertKeeps30Days({ keptRevisions }: Member): void {
  assert.ok(keptRevisions >= 720 && keptRevisions <= 722, `${keptRevisions} hours are kept`);
}

test("30 days are kept, although the member restarts every week", async () => {
  await using member = new Member();
  for (let week = 1; week <= 8; week++) {
    member.run(7);
    if (week <= 4) assert.equal(member.compactedRevision, -1);
    else assertKeeps30Days(member);
    await member.restart();
  }
  assert.equal(member.retention.earlyCompactions, 0);
});

const mishaps: Record<string, (member: Member) => unknown> = {
  "the clock leaps a year ahead": (member) => (member.wallMs += 365 * dayMs),
  "the clock leaps ahead during a restart": (member) =>
    member.restart(() => void (member.wallMs += 365 * dayMs)),
  "the clock shows 1970 for a while": (member) => {
    const { wallMs } = member;
    member.wallMs = 1000;
    member.write({});
    member.wallMs = wallMs + hourMs;
  },
  "the clock is set back": (member) => (member.wallMs -= 5 * dayMs),
  "the times of revisions are lost": (member) =>
    member.restart(() => void (member.timeline = new RevisionTimeline())),
  "the file of the running time is damaged": (member) =>
    member.restart(() => writeFileSync(member.path, "x".repeat(1000))),
};

for (const [name, happen] of Object.entries(mishaps))
  test(`history gets no shorter if ${name}, and is 30 days long again later`, async () => {
    await using member = new Member();
    member.run(35);
    await happen(member);
    for (let day = 0; day < 40; day++) {
      member.run(1);
      assert.ok(member.keptRevisions >= 720, `${member.keptRevisions} hours on day ${day}`);
    }
    assertKeeps30Days(member);
  });

test("a busy cluster keeps about half of its quota full of history, also after many small writes", async () => {
  await using member = new Member();
  member.run(20);
  for (let write = 0; write < 1000; write++) {
    member.write({ share: 0.004, passMs: 100 });
    assert.ok(member.usedShare < 0.7, `${member.usedShare} at write ${write}`);
    if (write > 200) assert.ok(member.usedShare > 0.3, `${member.usedShare} at write ${write}`);
  }
  assert.ok(member.retention.earlyCompactions > 0);
});

test("live keys that fill most of the quota leave the history that takes little room", async () => {
  await using member = new Member();
  member.liveShare = 0.7;
  for (let hour = 0; hour < 500; hour++) member.write({ share: 0.00001 });
  await member.restart();
  member.run(1);
  assert.equal(member.compactedRevision, -1);
  for (let write = 0; write < 500; write++) {
    member.write({ share: 0.002, passMs: 100 });
    assert.ok(member.usedShare < 0.8 && member.keptRevisions >= 25);
  }
});
