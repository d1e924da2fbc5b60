import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import {
  encodeDowngradeVersionTestRequest,
  encodeInternalRaftRequest,
  encodePutRequest,
  makeEntry,
  makeInternalRaftRequest,
  makePutRequest,
} from "../../core/proto/index.ts";
import { settled } from "../../io/host/index.ts";
import { nodeClock, nodeDisk } from "../../io/host/node/index.ts";
import { createWal } from "../../io/wal/index.ts";
import { oldestReaderOf } from "./log-version.ts";

test("the oldest reader of a log is the etcd that knows its newest kind of request", async () => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-log-version-"));
  const directory = join(folder, "wal");
  const put = encodePutRequest(makePutRequest({ key: Buffer.from("a") }));
  const marked = (ver: string): Uint8Array => encodeDowngradeVersionTestRequest({ ver });
  const requests = [
    { request: { case: "put", value: put }, version: "3.0.0" },
    { request: { case: "downgradeVersionTest", value: marked("3.5.0") }, version: "3.6.0" },
    { request: { case: "downgradeVersionTest", value: marked("3.7.0") }, version: "3.7.0" },
    { request: { case: "put", value: put }, version: "3.7.0" },
  ] as const;
  try {
    const legacy = Buffer.from("\x08\x07\x12\x03PUT\x1a\x0a/0/version", "latin1");
    const wal = createWal({ disk: nodeDisk, clock: nodeClock, directory }, new Uint8Array(1));
    for (const [at, { request, version }] of requests.entries()) {
      const data = encodeInternalRaftRequest(makeInternalRaftRequest({ request }));
      const entry = makeEntry({ term: 1, index: at + 1, data });
      const hardState = { term: 1, vote: 1n, commit: at + 1 };
      await settled((done) => wal.save(hardState, [entry], done));
      const { major, minor, patch } = oldestReaderOf({ disk: nodeDisk, directory })!;
      assert.equal(`${major}.${minor}.${patch}`, version);
    }
    const old = makeEntry({ term: 1, index: requests.length + 1, data: legacy });
    await settled((done) => wal.save(undefined, [old], done));
    assert.equal(oldestReaderOf({ disk: nodeDisk, directory })?.minor, 7);
    await settled((done) => wal.close(done));
  } finally {
    rmSync(folder, { recursive: true });
  }
});
