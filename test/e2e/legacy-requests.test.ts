// Logs of etcd 3.5 hold v2 requests for member names and the cluster version, which we skip. Any other
// unreadable entry must stop the member before it serves an incomplete state.
import assert from "node:assert/strict";
import { cpSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { nodeClock, nodeDisk } from "../../src/io/host/node/index.ts";
import { newestSnapshotEntry, openWal, type WalOptions } from "../../src/io/wal/index.ts";
import { etcdctl } from "./command.ts";
import { type Kind, ServerProcess } from "./server-process.ts";

const text = new TextEncoder();

function legacyRequest(method: string, path: string): Uint8Array {
  const field = (tag: number, value: string): number[] => [
    tag,
    value.length,
    ...text.encode(value),
  ];
  return Uint8Array.from([8, 5, ...field(18, method), ...field(26, path), ...field(34, "{}")]);
}

/** Appends a committed entry to a stopped member's log. */
function appendTo(directory: string, data: Uint8Array): void {
  const options: WalOptions = { disk: nodeDisk, clock: nodeClock, directory, syncing: "inline" };
  const { wal, content } = openWal(options, newestSnapshotEntry(options)!);
  const { term } = content.hardState;
  const index = content.entries.at(-1)!.index + 1;
  wal.save({ ...content.hardState, commit: index }, [{ term, index, type: 0, data }], () => {});
  wal.close(() => {});
}

const entries = {
  attributes: legacyRequest("PUT", "/0/members/8e9e05c52164694d/attributes"),
  version: legacyRequest("PUT", "/0/version"),
  "a key": legacyRequest("PUT", "/1/key"),
  nonsense: text.encode("foo"),
};

/** Starts a member on a log that ends with the entry. Returns "serves", or its error. */
async function verdict(kind: Kind, from: string, entry: Uint8Array): Promise<string> {
  try {
    await using server = await ServerProcess.start({
      kind,
      prepare: ({ dataDirectory }) => {
        cpSync(from, dataDirectory, { recursive: true });
        appendTo(join(dataDirectory, "member/wal"), entry);
        return Promise.resolve();
      },
    });
    assert.match((await etcdctl(server.endpoint, ["get", "a"])).stdout, /b/);
    assert.match(server.log, /dropping legacy v2 WAL request/);
    return "serves";
  } catch (error) {
    const known = /unexpected non-metadata legacy v2 request|failed to unmarshal raft entry/;
    return known.exec(String(error))?.[0] ?? String(error);
  }
}

test("old requests in a log are dropped or refused as by etcd", async () => {
  await using server = await ServerProcess.start({ kind: "etcd" });
  await etcdctl(server.endpoint, ["put", "a", "b"]);
  await server.end("SIGTERM");
  for (const [name, entry] of Object.entries(entries)) {
    const theirs = await verdict("etcd", server.dataDirectory, entry);
    assert.equal(await verdict("quorate", server.dataDirectory, entry), theirs, name);
    assert.equal(theirs === "serves", ["attributes", "version"].includes(name), theirs);
  }
});
