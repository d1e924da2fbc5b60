import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { gzipSync, zstdCompressSync } from "node:zlib";
import { nodeDisk } from "../io/host/node/index.ts";
import { snapshotStatus } from "./index.ts";

const folder = mkdtempSync(join(tmpdir(), "quorate-foreign-"));
after(() => rmSync(folder, { recursive: true, force: true }));

const bytes = Buffer.from("anything at all ".repeat(64));
const tar = Buffer.alloc(1536);
tar.write("snapshot.db\0", 0);
tar.write("ustar", 257);

const cases: readonly [name: string, content: Uint8Array | "directory", reason: RegExp][] = [
  ["packed.gz", gzipSync(bytes), /packed\.gz is compressed with gzip; unpack it first \(gunzip /],
  ["packed.zst", zstdCompressSync(bytes), /packed\.zst is compressed with zstd; unpack it first/],
  ["packed.tar", tar, /packed\.tar is a tar archive; unpack it first \(tar -xf /],
  ["nothing", Buffer.alloc(0), /^invalid database: \S*nothing is empty$/],
  ["folder", "directory", /folder is a directory, not a snapshot file$/],
  ["words", bytes, /^invalid database: \S*words is not an etcd database$/],
];

for (const [name, content, reason] of cases) {
  test(`a file that cannot be a snapshot is refused with its name and why: ${name}`, async () => {
    const path = join(folder, name);
    if (content === "directory") mkdirSync(path);
    else writeFileSync(path, content);
    await assert.rejects(snapshotStatus({ disk: nodeDisk, path }), { message: reason });
  });
}

test("a file that is not there is refused as Go refuses it", async () => {
  const message = "stat /no/such/file: no such file or directory";
  await assert.rejects(snapshotStatus({ disk: nodeDisk, path: "/no/such/file" }), { message });
});
