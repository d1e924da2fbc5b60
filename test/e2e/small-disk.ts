// Small file systems that a test can fill. Needs root.
import assert from "node:assert/strict";
import { closeSync, mkdtempSync, openSync, rmSync, writeSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { TestContext } from "node:test";
import { waitMsMax } from "../support/wait-limit.ts";
import { run } from "./command.ts";
import type { ServerProcess } from "./server-process.ts";

export const sizeMegabytes = 200;
export const megabyte = 1024 * 1024;

/** Mounts a small tmpfs. If that is impossible, skips the test and returns undefined. */
export async function smallDisk(t: TestContext): Promise<string | undefined> {
  const directory = mkdtempSync(join(tmpdir(), "quorate-full-"));
  const size = `size=${sizeMegabytes}m`;
  const mounted = await run("mount", ["-t", "tmpfs", "-o", size, "none", directory]).catch(
    (error: Error) => ({ code: -1, stderr: error.message }),
  );
  if (mounted.code !== 0) {
    t.skip(`no small disk can be mounted here: ${mounted.stderr.trim()}`);
    rmSync(directory, { recursive: true });
    return undefined;
  }
  return directory;
}

/** Deleting the ballast frees nothing if the member's own data has filled the disk. */
export async function enlarge(disk: string, megabytes: number): Promise<void> {
  const options = `remount,size=${sizeMegabytes + megabytes}m`;
  const { code, stderr } = await run("mount", ["-o", options, disk]);
  assert.equal(code, 0, stderr);
}

/** Fills the disk, including any space that the server frees meanwhile. */
export function fill(directory: string): string {
  const path = join(directory, "ballast");
  const file = openSync(path, "w");
  try {
    const piece = Buffer.alloc(64 * 1024);
    for (;;) writeSync(file, piece);
  } catch (error) {
    assert.equal((error as NodeJS.ErrnoException).code, "ENOSPC");
    return path;
  } finally {
    closeSync(file);
  }
}

function put({ endpoint }: ServerProcess, key: string, bytes: number, waitMs: number) {
  const body = JSON.stringify({ key: btoa(key), value: btoa("v".repeat(bytes)) });
  const signal = AbortSignal.timeout(waitMs);
  return fetch(`http://${endpoint}/v3/kv/put`, { method: "POST", body, signal });
}

/** Tries to store a value through the JSON API. Returns false unless the write was acknowledged soon. */
export const putBytes = (server: ServerProcess, key: string, bytes = megabyte): Promise<boolean> =>
  put(server, key, bytes, 3000).then(
    ({ ok }) => ok,
    () => false,
  );

/** For a write that must succeed, however busy the machine is. */
export async function storeMegabyte(server: ServerProcess, key: string): Promise<void> {
  const response = await put(server, key, megabyte, waitMsMax);
  assert.equal(response.status, 200, await response.text());
}
