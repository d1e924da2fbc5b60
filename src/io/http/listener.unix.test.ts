import assert from "node:assert/strict";
import { once } from "node:events";
import * as fs from "node:fs";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { Listener, socketPathBytesMax } from "./listener.ts";

async function serveOneClient(path: string): Promise<void> {
  const listener = new Listener({ onSocket: (socket) => socket.destroy(), connectionsMax: 1 });
  try {
    await listener.listen({ path });
    assert.ok(fs.lstatSync(path).isSocket());
    await once(connect({ path }).resume(), "close");
  } finally {
    await listener.close();
  }
}

test("the longest path of a socket serves, and a longer one is refused, not cut", async () => {
  using temporary = fs.mkdtempDisposableSync(join(tmpdir(), "quorate-"));
  const folder = temporary.path;
  const longest = join(folder, "s".repeat(socketPathBytesMax - Buffer.byteLength(folder) - 1));
  await serveOneClient(longest);
  for (const path of [`${longest}s`, `${longest.slice(0, -1)}é`, longest + "s".repeat(300)]) {
    await assert.rejects(serveOneClient(path), {
      message: `listen unix ${path}: bind: invalid argument`,
    });
    assert.deepEqual(fs.readdirSync(folder), []);
  }
});

test("a relative path may be a number", async () => {
  using temporary = fs.mkdtempDisposableSync(join(tmpdir(), "quorate-"));
  const before = process.cwd();
  process.chdir(temporary.path);
  try {
    await serveOneClient("70000");
  } finally {
    process.chdir(before);
  }
});

test("a socket replaces an empty file or folder, and nothing that holds data", async () => {
  using temporary = fs.mkdtempDisposableSync(join(tmpdir(), "quorate-"));
  const folder = temporary.path;
  const [file, directory] = [join(folder, "file"), join(folder, "directory")];
  fs.writeFileSync(file, "");
  fs.mkdirSync(directory);
  for (const path of [file, directory]) await serveOneClient(path);

  fs.mkdirSync(directory);
  const kept = [file, join(directory, "file")];
  for (const path of kept) fs.writeFileSync(path, "data");
  for (const path of [file, directory])
    await assert.rejects(serveOneClient(path), { code: "EADDRINUSE" });
  for (const path of kept) assert.equal(fs.readFileSync(path, "utf8"), "data");
});
