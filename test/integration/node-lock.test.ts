import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { nodeDisk } from "../../src/io/host/node/index.ts";

const folder = mkdtempSync(join(tmpdir(), "quorate-lock-"));
const file = join(folder, "db");
writeFileSync(file, "");
after(() => rmSync(folder, { recursive: true }));

interface Machine {
  readonly path?: string;
  readonly flags?: readonly string[];
  readonly platform?: string;
}

/** Tries the lock in another process. Returns "locked", "held" or the error's message. */
function tryElsewhere(target: string, { path = "", flags = [], platform }: Machine = {}): string {
  const script = `
    Object.defineProperty(process, "platform", { value: "${platform ?? process.platform}" });
    const { tryLockPath } = await import(${JSON.stringify(import.meta.resolve("../../src/io/host/node/node-lock.ts"))});
    try {
      console.log(tryLockPath(process.argv[1], "exclusive") ? "locked" : "held");
    } catch (error) {
      console.log(error.message);
    }`;
  const args = [...flags, "--input-type=module", "-e", script, target];
  return spawnSync(process.execPath, args, { env: { PATH: path }, encoding: "utf8" }).stdout.trim();
}

test("a lock needs no other program, for a file or a directory", () => {
  for (const target of [file, folder]) {
    const lock = nodeDisk.tryLock(target)!;
    assert.equal(tryElsewhere(target), "held");
    lock.release();
    assert.equal(tryElsewhere(target), "locked");
  }
});

test("our lock and flock(2) of other programs see each other", () => {
  const lock = nodeDisk.tryLock(file)!;
  assert.equal(spawnSync("flock", ["-n", file, "true"]).status, 1);
  lock.release();
  assert.equal(spawnSync("flock", ["-n", file, "true"]).status, 0);
});

test("many may share a lock that keeps an exclusive one out", () => {
  const shared = [nodeDisk.tryLock(file, "shared")!, nodeDisk.tryLock(file, "shared")!];
  assert.equal(nodeDisk.tryLock(file), undefined);
  for (const lock of shared) lock.release();
  const exclusive = nodeDisk.tryLock(file)!;
  assert.equal(nodeDisk.tryLock(file, "shared"), undefined);
  exclusive.release();
});

test("where Node may load no addon, flock(1) takes the same lock", () => {
  const machine = { flags: ["--no-addons"], path: process.env["PATH"] ?? "" };
  const lock = nodeDisk.tryLock(file)!;
  assert.equal(tryElsewhere(file, machine), "held");
  lock.release();
  assert.equal(tryElsewhere(file, machine), "locked");
});

test("a lock that cannot be had is an error that names the cause", () => {
  const flags = ["--no-addons"];
  assert.match(tryElsewhere(file, { flags }), /no locks available.*addon.*flock ENOENT.*refusing/);
  for (const status of [1, 127]) {
    const script = `#!/bin/sh\necho applet not found >&2\nexit ${status}\n`;
    writeFileSync(join(folder, "flock"), script, { mode: 0o755 });
    assert.match(tryElsewhere(file, { flags, path: folder }), /no locks available.*applet not/);
  }
  assert.match(tryElsewhere(file, { platform: "darwin" }), /no locks available.*ignores O_EXLOCK/);
});
