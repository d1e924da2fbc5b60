// The path of a unix listener, beside Go's etcd. Versions of Node differ in what they do with a long one.
import assert from "node:assert/strict";
import { readdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { etcdctl } from "./command.ts";
import { bothKinds, ServerProcess } from "./server-process.ts";

for (const kind of bothKinds) {
  test(`${kind} replaces an empty file with its socket, and refuses a path that is too long`, async () => {
    await using member = await ServerProcess.start({ kind });
    const folder = dirname(member.dataDirectory);
    const restartOn = async (path: string): Promise<void> => {
      await member.end("SIGTERM");
      await member.restart(`--listen-client-urls=http://${member.endpoint},unix://${path}`);
    };

    const path = join(folder, "client.sock");
    writeFileSync(path, "");
    await restartOn(path);
    const put = await etcdctl(`unix://${path}`, ["put", "k", "v"]);
    assert.equal(put.stdout, "OK\n", put.stderr);

    await assert.rejects(
      restartOn(join(folder, "x".repeat(110))),
      /ended with 1;.*bind: invalid argument/s,
    );
    assert.ok(!readdirSync(folder).some((name) => name.startsWith("x")));
  });
}
