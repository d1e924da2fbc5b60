// Gives valid and invalid values of every flag to etcd and to Quorate, and compares the messages and exit
// codes. An etcd that accepts its flags fails to listen, so nothing is served.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { type FlagKind, flagTable } from "../../src/server/embed/index.ts";
import { etcdVerdicts } from "./etcd-verdicts.ts";
import { ended, isOurs, unbindablePeerFlag, ourVerdict, verdictOf } from "./flag-verdicts.ts";
import { executable } from "./server-process.ts";

const etcdVerdict = etcdVerdicts("flags");

const values: Readonly<Record<FlagKind, readonly string[]>> = {
  bool: ["", "true", "F", "maybe"],
  uint: ["", "0", "7", "-1", "x", "0x10", "18446744073709551616"],
  int: ["", "7", "-1", "1.5", "1_0"],
  duration: ["", "0", "90s", "5", "-1s"],
  string: ["", "x"],
  strings: ["", "x", "b,a"],
  urls: ["", "http://127.0.0.1:1", "127.0.0.1:1", "ftp://127.0.0.1:1", "http://example.com:1"],
};

/** Extra values for particular flags. */
const extraValues: Readonly<Record<string, readonly string[]>> = {
  "advertise-client-urls": ["http://a:1,https://b:2", "unix:///tmp/x", "http://:1", "http://a:1/p"],
  "auth-token": ["simple", "jwt"],
  "auto-compaction-mode": ["revision", "periodic"],
  "auto-compaction-retention": ["1h", "5", "-1", "1.5"],
  "backend-bbolt-freelist-type": ["map", "array"],
  "bcrypt-cost": ["3", "31", "32"],
  cors: ["*", "https://a.example.com"],
  "discovery-fallback": ["exit", "proxy"],
  "election-timeout": ["499", "50001"],
  "feature-gates": [
    "LeaseCheckpoint=true",
    "X=true",
    "LeaseCheckpoint",
    "LeaseCheckpoint=x",
    "AllAlpha=true,AllBeta=false",
    "AllAlpha=true,LeaseCheckpoint=false",
    "SetMemberLocalAddr=true",
    "PriorityRequest=1",
    "X=true,AllAlpha=yes",
  ],
  "heartbeat-interval": ["200", "201"],
  "initial-cluster": ["default=http://127.0.0.1:1", "a"],
  "initial-cluster-state": ["new", "existing"],
  "log-format": ["console", "json"],
  "log-level": ["debug", "panic", "trace", "INFO", "Warning"],
  "log-outputs": ["stderr", "stdout,stderr", "default,stderr"],
  metrics: ["extensive", "basic"],
  "tls-max-version": ["TLS1.2", "TLS1.3", "TLS1.1"],
  "tls-min-version": ["TLS1.2", "TLS1.3", "TLS1.0"],
  "v2-deprecation": ["gone", "not-yet", "write-only,gone"],
};

const combinations: readonly (readonly string[])[] = [
  ["--listen-client-urls=http://127.0.0.1:1"],
  ["--listen-client-urls=http://[::1%25lo]:1", "--advertise-client-urls=http://a:1"],
  ["--listen-peer-urls=http://[fe80::1%25lo]:1"],
  ["--listen-metrics-urls=http://[::1%25lo]:1"],
  ["--discovery-token=t"],
  ["--discovery-token=t", "--discovery-endpoints=a:1", "--initial-cluster=a=http://127.0.0.1:1"],
  ["--tls-min-version=TLS1.3", "--tls-max-version=TLS1.2"],
  ["--tls-min-version=TLS1.3", "--cipher-suites=TLS_RSA_WITH_AES_128_GCM_SHA256"],
  ["--peer-cert-allowed-cn=a", "--peer-cert-allowed-hostname=b"],
  ["--feature-gates=LeaseCheckpointPersist=true"],
  ["--enable-log-rotation", "--log-outputs=a.log,b.log"],
  ["--experimental-max-learners=1"],
  ["--nonsense"],
  ["--discovery=http://a:1"],
  ["stray"],
  ["--name"],
  ["-name=a", "--pre-vote"],
  ["---name=a"],
  ["--version=maybe"],
  ...["", "127.0.0.1:1", "ftp://127.0.0.1:1", "http://example.com:1"].map((url) => [
    `--listen-peer-urls=${url}`,
  ]),
];

// The intended differences, with their reasons.
const early = "refused at once; etcd finds out while it starts, and ends with the same words";
const noPanic = "the same words and exit code 1, where etcd panics";
const intendedDifferences: Readonly<Record<string, string>> = {
  "--auto-compaction-retention=-1": early,
  "--auto-compaction-retention=1.5": early,
  "--auto-compaction-retention=x": early,
  "--log-level=trace": noPanic,
  "--log-level=x": noPanic,
  "--log-outputs=": "the default, as an empty list in a file; etcd opens a file without a name",
};

// Flags that end the process early, or that every command line here already has.
const skippedFlags = new Set(["version", "config-file", "listen-peer-urls"]);

function cases(): (readonly string[])[] {
  const found: (readonly string[])[] = [...combinations];
  for (const { name, kind, ignored } of flagTable.values()) {
    if (isOurs(name) || skippedFlags.has(name) || name.startsWith("test.")) continue;
    const all = ignored ? ["x"] : [...values[kind], ...(extraValues[name] ?? [])];
    for (const value of new Set(all)) found.push([`--${name}=${value}`]);
  }
  return found;
}

test("each flag is accepted and refused as by etcd, with the same messages", async () => {
  const queue = cases();
  const differences: string[] = [];
  const work = async (): Promise<void> => {
    for (let args = queue.pop(); args !== undefined; args = queue.pop()) {
      const theirs = await etcdVerdict({ args: [unbindablePeerFlag, ...args] });
      const ours = ourVerdict([unbindablePeerFlag, ...args]);
      const command = args.join(" ");
      if (ours !== theirs && intendedDifferences[command] === undefined) {
        differences.push(`${command}\n  etcd: ${theirs}\n  ours: ${ours}`);
      }
    }
  };
  await Promise.all([work(), work()]);
  assert.deepEqual(differences.toSorted(), []);
});

test("the real process gives the same verdicts as the flag parser", async () => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-flags-"));
  for (const args of [
    ["--pre-vote=maybe"],
    ["--election-timeout=50001"],
    ["stray"],
    ["--name=a"],
  ]) {
    const ours = await ended(executable("quorate"), [unbindablePeerFlag, ...args], folder);
    assert.equal(verdictOf(ours), ourVerdict([unbindablePeerFlag, ...args]), args.join(" "));
  }
  rmSync(folder, { recursive: true });
});
