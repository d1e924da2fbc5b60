// Values that etcd accepts, and then replaces with a default far from its parser.
import assert from "node:assert/strict";
import { test } from "node:test";
import { readConfigText } from "./config-file.ts";
import type { Config } from "./config.ts";
import { parseFlags } from "./flags.ts";
import { configFrom } from "./read-config.ts";

const ofFlags = (...args: string[]): Config => configFrom(parseFlags(args, {}));
const ofFile = async (text: string): Promise<Config> => configFrom(await readConfigText(text));
const effectOf = (config: Config): object => ({ ...config, settings: undefined, given: undefined });

test("these flags mean the default", () => {
  for (const line of [
    "--auto-compaction-retention=",
    "--listen-peer-urls= --initial-advertise-peer-urls=",
    "--listen-client-urls= --advertise-client-urls=",
    "--raft-read-timeout=1s --raft-write-timeout=-1s",
    "--watch-progress-notify-interval=-1s",
    "--compaction-batch-limit=-1",
  ]) {
    assert.deepEqual(effectOf(ofFlags(...line.split(" "))), effectOf(ofFlags()), line);
  }
});

test("these keys of a file mean the default", async () => {
  for (const key of ["auto-compaction-retention", "host-whitelist", "listen-client-urls", "cors"])
    assert.deepEqual(effectOf(await ofFile(`${key}: ""`)), effectOf(await ofFile("")), key);
});

test("the default of --initial-cluster follows the name, also if it is spelled out", async () => {
  const spelled = "default=http://localhost:2380";
  const own = "x=http://localhost:2380";
  assert.equal(ofFlags("--name=x", `--initial-cluster=${spelled}`).initialCluster, own);
  assert.equal((await ofFile(`name: x\ninitial-cluster: ${spelled}`)).initialCluster, own);
  assert.equal((await ofFile(`discovery-srv: a\ninitial-cluster: ${spelled}`)).initialCluster, "");
  assert.throws(() => ofFlags("--discovery-srv=a", `--initial-cluster=${spelled}`), /multiple/);
});

test("an integer is read as Go reads it", () => {
  const counts = ["0x10", "010", "1_000", "18446744073709551615"].map(
    (text) => ofFlags(`--snapshot-count=${text}`).snapshotCount,
  );
  assert.deepEqual(counts, [16, 8, 1000, 2 ** 64]);
});

test("a timeout of discovery that is zero becomes grpc-go's", () => {
  const { discovery } = ofFlags("--discovery-dial-timeout=0", "--discovery-keepalive-timeout=0");
  assert.deepEqual([discovery.dialTimeoutMs, discovery.keepaliveTimeoutMs], [20_000, 20_000]);
});
