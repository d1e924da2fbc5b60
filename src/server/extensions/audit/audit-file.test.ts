import assert from "node:assert/strict";
import {
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { setImmediate as turn } from "node:timers/promises";
import { type Clock, DiskError, silentLog } from "../../../io/host/index.ts";
import { FileThread } from "../../../io/host/node/index.ts";
import { AuditFile } from "./audit-file.ts";

const folder = mkdtempSync(join(tmpdir(), "quorate-audit-"));
after(() => rmSync(folder, { recursive: true }));

/** The last timer that was set; only the test fires it. */
let fire = (): void => {};
const clock = {
  wallMs: () => 0,
  after: (_ms, fn) => {
    fire = fn;
    return () => {};
  },
} satisfies Partial<Clock> as unknown as Clock;

async function open(
  name: string,
  fileBytesMax = 1 << 30,
  files = new FileThread(),
): Promise<AuditFile> {
  const options = { path: join(folder, name), fileBytesMax, backupsMax: 2 };
  const file = new AuditFile(options, { clock, files, log: silentLog });
  await file.open();
  return file;
}

const linesOf = (name: string): { at?: number; dropped?: number }[] =>
  readFileSync(join(folder, name), "utf8")
    .trimEnd()
    .split("\n")
    .map((line) => JSON.parse(line) as object);

const filler = "x".repeat(10_000);

test("rotation keeps the newest lines, in order, in a bounded number of private files", async () => {
  const file = await open("rotated/log", 600_000);
  for (let at = 0; at < 400; at++) file.append({ at, filler });
  await file.close();
  const names = readdirSync(join(folder, "rotated")).toSorted().toReversed();
  assert.deepEqual(names, ["log.2", "log.1", "log"]);
  for (const { size, mode } of names.map((name) => statSync(join(folder, "rotated", name)))) {
    assert.ok(size > 0 && size <= 600_000 && (mode & 0o077) === 0);
  }
  const kept = names.flatMap((name) => linesOf(`rotated/${name}`)).map(({ at }) => at);
  assert.deepEqual(
    kept,
    kept.map((_, at) => 400 - kept.length + at),
  );
});

test("lines that the disk does not take in time are dropped, and the file says how many", async () => {
  const file = await open("slow");
  for (let at = 0; at < 1000; at++) file.append({ at, filler });
  await file.close();
  const [report, ...kept] = linesOf("slow");
  assert.deepEqual([report?.dropped, file.dropped], [1000 - kept.length, 1000 - kept.length]);
});

test("the log continues after it could not be written", async () => {
  const file = await open("lost/log");
  renameSync(join(folder, "lost"), join(folder, "moved"));
  writeFileSync(join(folder, "lost"), "");
  file.append({ at: 1 });
  fire();
  while (file.dropped === 0) await turn();
  rmSync(join(folder, "lost"));
  file.append({ at: 2 });
  await file.close();
  assert.deepEqual(
    linesOf("lost/log").map(({ at, dropped }) => [at, dropped]),
    [
      [undefined, 1],
      [2, undefined],
    ],
  );
});

test("a line that a crash truncated does not corrupt the next", async () => {
  writeFileSync(join(folder, "torn"), '{"ti');
  const file = await open("torn");
  file.append({ at: 1 });
  await file.close();
  assert.match(readFileSync(join(folder, "torn"), "utf8"), /^\{"ti\n\{"time".*"at":1\}\n$/);
});

test("a write that hangs through a repair stays ahead of the next run's writes", async () => {
  const hang = Promise.withResolvers<void>();
  const begun: string[] = [];
  class HungFiles extends FileThread {
    override async appendLines(path: string, text: string): Promise<void> {
      if (text !== "" && begun.push(text) === 1) await hang.promise;
      await super.appendLines(path, text);
    }
  }
  const file = await open("hung", 1 << 30, new HungFiles());
  file.append({ at: 1 });
  const closed = file.close();
  const giveUp = fire;
  while (begun.length === 0) await turn();
  giveUp();
  await closed;
  await file.open();
  file.append({ at: 2 });
  const closedAgain = file.close();
  fire();
  await closedAgain;
  assert.equal(begun.length, 1);
  hang.resolve();
  await file.close();
  assert.deepEqual(
    linesOf("hung").map(({ at }) => at),
    [1, 2],
  );
});

test("lines wait while the process has no free descriptor", async () => {
  let isScarce = true;
  class ScarceFiles extends FileThread {
    override async appendLines(path: string, text: string): Promise<void> {
      if (text === "" || !isScarce) return await super.appendLines(path, text);
      isScarce = false;
      throw new DiskError("open", path, "EMFILE");
    }
  }
  const file = await open("scarce", 1 << 30, new ScarceFiles());
  file.append({ at: 1 });
  fire();
  while (isScarce) await turn();
  await file.close();
  assert.deepEqual([linesOf("scarce").map(({ at }) => at), file.dropped], [[1], 0]);
});
