import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { test } from "node:test";
import { pathToFileURL } from "node:url";

interface Line {
  readonly msg: string;
  readonly text?: string;
  readonly lines?: number;
}

const text = "é".repeat(50_000);

/** Logs lines of 100 kB, says so on stdout, and runs `ending`. Nobody reads the log until then. */
function logging(count: number, ending = "") {
  const program = `
    import { nodeLog } from ${JSON.stringify(new URL("node-log.ts", import.meta.url).href)};
    const log = nodeLog({ level: "info", format: "json", outputs: ["stderr", "default"] });
    for (let at = 0; at < ${count}; at++) log.info("line " + at, { text: "é".repeat(50_000) });
    console.log("logged");
    ${ending}`;
  return spawn(process.execPath, ["--input-type=module", "-e", program]);
}

/** Reads the log after a pause, up to the line that `isLast` or to its end. */
async function readLate(
  child: ReturnType<typeof logging>,
  isLast: (line: Line) => boolean,
): Promise<Line[]> {
  await once(child.stdout, "data");
  const lines: Line[] = [];
  for await (const json of createInterface({ input: child.stderr })) {
    lines.push(JSON.parse(json) as Line);
    if (isLast(lines.at(-1)!)) break;
  }
  child.stdin.end();
  return lines;
}

const staying = "process.stdin.resume();";
const numbered = (count: number): string[] =>
  Array.from({ length: count }, (_, at) => `line ${at}`);

test("a stalled reader of the log does not block the process", async () => {
  const child = logging(90);
  const [code] = (await once(child, "exit")) as [number];
  assert.equal(code, 0);
  child.stderr.destroy();
});

test("a reader that pauses gets every line, whole and in order", async () => {
  const lines = await readLate(logging(9, staying), ({ msg }) => msg === "line 8");
  assert.deepEqual(
    lines.map(({ msg }) => msg),
    numbered(9),
  );
  assert.ok(lines.every((line) => line.text === text));
});

test("a reader that falls too far behind is told how many lines it missed", async () => {
  const lines = await readLate(logging(90, staying), (line) => line.lines !== undefined);
  const notice = lines.pop()!;
  assert.equal(notice.msg, "dropped log lines because the log reader was too slow");
  assert.deepEqual(
    lines.map(({ msg }) => msg),
    numbered(90 - notice.lines!),
  );
});

test("an exiting process flushes its buffered lines first", async () => {
  // The clock is frozen, so that a busy machine cannot run into the time limit.
  const ending = "performance.now = () => 0; process.exit(0);";
  assert.equal((await readLate(logging(9, ending), () => false)).length, 9);
});

test("the process keeps running when the log's reader has closed the pipe", async () => {
  const child = logging(9);
  child.stderr.destroy();
  const [code] = (await once(child, "exit")) as [number];
  assert.equal(code, 0);
});

test("a line has the wall clock's time in the local zone, in a file that others may read", (context) => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-log-"));
  context.after(() => rmSync(folder, { recursive: true }));
  const file = pathToFileURL(join(folder, "etcd.log"));
  const program = `
    import { nodeLog } from ${JSON.stringify(new URL("node-log.ts", import.meta.url).href)};
    process.umask(0o022);
    Date.now = () => Date.UTC(2031, 0, 2);
    nodeLog({ level: "info", format: "json", outputs: [${JSON.stringify(file.href)}] }).info("x");`;
  const env = { ...process.env, TZ: "Asia/Kolkata" };
  execFileSync(process.execPath, ["--input-type=module", "-e", program], { env });
  assert.match(readFileSync(file, "utf8"), /"ts":"2031-01-02T05:30:00\.000000\+0530"/);
  assert.equal(statSync(file).mode & 0o044, 0o044);
});
