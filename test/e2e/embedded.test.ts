// What `startServer` tells the program that embeds it.
import assert from "node:assert/strict";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { connect } from "../../src/client/index.ts";
import { startServer } from "../../src/index.ts";
import { freePorts } from "../free-ports.ts";
import { untilTrue } from "../until.ts";
import { waitMsMax as timeoutMs } from "../wait-limit.ts";

const folder = mkdtempSync(join(tmpdir(), "quorate-embedded-"));
after(() => rmSync(folder, { recursive: true }));

/** The flags of each member of one cluster. */
async function clusterOf(...names: string[]) {
  const urls = (await freePorts(2 * names.length)).map((port) => `http://127.0.0.1:${port}`);
  return names.map((name, at) => ({
    name,
    "data-dir": join(folder, name),
    "initial-cluster": names.map((each, index) => `${each}=${urls[2 * index]}`).join(),
    "listen-peer-urls": urls[2 * at],
    "initial-advertise-peer-urls": urls[2 * at],
    "listen-client-urls": urls[2 * at + 1],
    "advertise-client-urls": urls[2 * at + 1],
    "strict-reconfig-check": false,
    "log-outputs": join(folder, `${name}.log`),
    "wal-dir": undefined,
  }));
}

test("the program learns that its member was removed, and an undefined flag is absent", async (t) => {
  const members = await clusterOf("a", "b", "c");
  const servers = await Promise.all(members.map((flags) => startServer({ flags })));
  t.after(() => Promise.all(servers.map((server) => server.stop())));
  await using etcd = connect({ endpoints: servers[0]!.endpoints, timeoutMs });
  const { id } = (await etcd.cluster.members()).find(({ name }) => name === "c")!;
  await etcd.cluster.remove(id);
  assert.equal(await servers[2]!.stopped, "removed");
  await servers[1]!.stop();
  assert.equal(await servers[1]!.stopped, "stopped");
  assert.ok(existsSync(join(folder, "a/member/wal")));
});

test("a start that waits for a quorum or a lock can be given up, and made again", async (t) => {
  const [first, second] = await clusterOf("d", "e");
  const reason = new Error("given up");
  const giveUp = async (flags: typeof first, isWaiting: () => boolean): Promise<void> => {
    const abort = new AbortController();
    const starting = startServer({ flags: flags!, signal: abort.signal });
    await untilTrue("the start waits", isWaiting);
    abort.abort(reason);
    await assert.rejects(starting, reason);
  };
  await giveUp(first, () => existsSync(join(folder, "d/member/wal")));
  const starts = [first, second].map((flags) => startServer({ flags: flags! }));
  const servers = await Promise.all(starts);
  t.after(() => Promise.all(servers.map((server) => server.stop())));
  const [other] = await clusterOf("f");
  const log = (): string => readFileSync(join(folder, "f.log"), { encoding: "utf8", flag: "a+" });
  const locked = { ...other!, "data-dir": first!["data-dir"], "log-level": "warn" };
  await giveUp(locked, () => log().includes("waiting for the lock"));
  await using _again = await startServer({ flags: other! });
});
