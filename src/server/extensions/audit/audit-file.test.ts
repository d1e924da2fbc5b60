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
import { type Clock, silentLog } from "../../../io/host/index.ts";
import { nodeHost } from "../../../io/host/node/index.ts";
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

const open = (name: string, fileBytesMax = 1 << 30): AuditFile =>
  new AuditFile(
    { path: join(folder, name), fileBytesMax, backupsMax: 2 },
    { clock, disk: nodeHost.disk, log: silentLog },
  );

const linesOf = (name: string): { at?: number; dropped?: number }[] =>
  readFileSync(join(folder, name), "utf8")
    .trimEnd()
    .split("\n")
    .map((line) => JSON.parse(line) as object);

const filler = "x".repeat(10_000);

test("rotation keeps the newest lines, in order, in a bounded number of private files", async () => {
  const file = open("rotated/log", 600_000);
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
  const file = open("slow");
  for (let at = 0; at < 1000; at++) file.append({ at, filler });
  await file.close();
  const [report, ...kept] = linesOf("slow");
  assert.deepEqual([report?.dropped, file.dropped], [1000 - kept.length, 1000 - kept.length]);
});

test("the log continues after it could not be written", async () => {
  const file = open("lost/log");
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
  const file = open("torn");
  file.append({ at: 1 });
  await file.close();
  assert.match(readFileSync(join(folder, "torn"), "utf8"), /^\{"ti\n\{"time".*"at":1\}\n$/);
});
