// Damages the files of real members, in clusters with etcd and with Quorate.
import assert from "node:assert/strict";
import { cpSync, existsSync, readdirSync, readFileSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { describe, test } from "node:test";
import { bulkTest, sampleOr } from "../support/bulk.ts";
import { etcdctl, run } from "../e2e/command.ts";
import { databaseOf } from "../e2e/directory.ts";
import { lightWhenIdle, PutLoad } from "../e2e/put-load.ts";
import { freePorts, type Kind, ServerProcess } from "../e2e/server-process.ts";
import { type ClusterOptions, TestCluster } from "../e2e/test-cluster.ts";
import { makeTestCertificates } from "../integration/tls/test-certificates.ts";
import { CertificateFolder } from "../integration/tls/certificates.ts";
import { tool } from "../go/peers.ts";
import { until } from "../support/until.ts";
import { damages, linesWith, marker, nextLine, repairedLine } from "./damage.ts";
import { scaled } from "../support/scale.ts";

const rounds = scaled(sampleOr(1, 2));
const quick = ["--heartbeat-interval=50", "--election-timeout=500"];
const bySnapshot = [...quick, "--snapshot-count=5", "--snapshot-catchup-entries=2"];
const withGo = ["quorate", "etcd", "etcd"] as const;
const flipBit = damages["a flipped bit in the database"];

/** Repeats a command that an election may cut short. */
const ask = (member: ServerProcess, ...args: string[]): Promise<string> =>
  until(args.join(" "), async () => {
    const { code, stdout } = await etcdctl(member.endpoint, args);
    return code === 0 ? stdout.trim() : undefined;
  });

const valueAt = (member: ServerProcess, key: string, ...flags: string[]): Promise<string> =>
  ask(member, "get", key, "--consistency=s", "--print-value-only", ...flags);

/** Starts a cluster whose first member, the one to damage, has applied the marker. */
async function filled(kinds: readonly Kind[], options: ClusterOptions): Promise<TestCluster> {
  const cluster = await TestCluster.start(kinds, options);
  for (let at = 0; at < 8; at++) await ask(cluster.members[0]!, "put", `key${at}`, marker);
  return cluster;
}

async function underGoLeader(): Promise<void> {
  await using cluster = await filled(withGo, { flags: bySnapshot });
  const member = cluster.members[0]!;
  const load = new PutLoad(() => cluster.members.map(({ endpoint }) => endpoint), lightWhenIdle);
  const list = Object.entries(damages);
  try {
    for (let round = 0; round < rounds; round++) {
      const [name, harm] = list[round % list.length]!;
      await load.more(20);
      await ask(member, "put", "last", name);
      await member.end("SIGTERM");
      harm(member.dataDirectory);
      const before = linesWith(member, repairedLine).length;
      await member.restart();
      assert.equal(await valueAt(member, "key3"), marker, name);
      assert.equal(await valueAt(member, "last"), name);
      // A log that still begins at the first entry rebuilds a lost database without the peers.
      if (name !== "a lost database")
        assert.equal(linesWith(member, repairedLine).length, before + 1, name);
    }
  } finally {
    await load.stop();
  }
  await cluster.sameHash();
  await load.check(member.endpoint);
  assert.match(
    linesWith(member, repairedLine)[0]!,
    /db: offset \d+.*checksum mismatch.*snap\.damaged/,
  );
  const kept = readdirSync(join(member.dataDirectory, "member")).filter((name) =>
    /damaged/.test(name),
  );
  assert.ok(kept.includes("snap.damaged") && kept.length <= 3, String(kept));
  await member.end("SIGTERM");
  await member.handOver("etcd");
  await cluster.sameHash();
}

async function whileServing(): Promise<void> {
  await using cluster = await filled(["quorate", "quorate", "quorate"], { flags: bySnapshot });
  const member = cluster.members[0]!;
  const auditLog = `${member.dataDirectory}.audit`;
  await member.end("SIGTERM");
  await member.restart(`--quorate-audit-log=${auditLog}`);
  const save = ["snapshot", "save", `${member.dataDirectory}.db`];
  const post = async (path: string, request: object): Promise<string> => {
    const options = { method: "POST", body: JSON.stringify(request) };
    return (await fetch(`http://${member.endpoint}/v3/${path}`, options)).text();
  };
  // The second round damages the database that the first one received.
  for (let round = 0; round < 2; round++) {
    await cluster.moveLeader(member);
    // A snapshot commits all writes. A later commit could move the values from the cache to a sound page.
    await ask(member, ...save);
    const repaired = nextLine(member, repairedLine);
    flipBit(member.dataDirectory);
    if (round === 0) {
      // A snapshot reads every page. etcdctl fails, or asks again after the repair and gets a sound one.
      await etcdctl(member.endpoint, save);
      assert.ok(readFileSync(save[2]!).includes(marker));
    } else {
      // This grant's line is still queued for the audit log when the repair begins.
      assert.match(await post("lease/grant", { TTL: 4321 }), /"TTL":"4321"/);
      await post("maintenance/snapshot", {}).catch(() => {});
    }
    assert.match(await repaired, /checksum mismatch/);
    assert.equal(await valueAt(member, "key3"), marker);
  }
  await cluster.sameHash();
  assert.equal((await member.end("SIGTERM")).signal, "SIGTERM");
  assert.match(readFileSync(auditLog, "utf8"), /"ttl":4321/);
  assert.deepEqual(linesWith(member, "the audit log is dropping lines"), []);
}

async function withAuthAndTls(): Promise<void> {
  using folder = new CertificateFolder();
  const { server, ca } = await makeTestCertificates(folder);
  await using cluster = await filled(withGo, {
    advertise: (_name, url) => Promise.resolve(url.replace("http:", "https:")),
    flags: [
      ...bySnapshot,
      "--bcrypt-cost=4",
      "--peer-client-cert-auth",
      `--peer-cert-file=${server.certFile}`,
      `--peer-key-file=${server.keyFile}`,
      `--peer-trusted-ca-file=${ca.certFile}`,
    ],
  });
  const member = cluster.members[0]!;
  await until("the user root exists", async () => {
    const { code, stderr } = await etcdctl(member.endpoint, ["user", "add", "root:secret"]);
    return code === 0 || stderr.includes("already exists") || undefined;
  });
  await ask(member, "user", "grant-role", "root", "root");
  await ask(member, "auth", "enable", "--user=root:secret");
  await member.kill();
  rmSync(member.dataDirectory, { recursive: true });
  await member.restart("--initial-cluster-state=existing");
  assert.match(linesWith(member, repairedLine)[0]!, /the data directory is empty/);
  assert.equal(await valueAt(member, "key3", "--user=root:secret"), marker);
  assert.match(
    (await etcdctl(member.endpoint, ["get", "key3", "--consistency=s"])).stderr,
    /user name is empty/,
  );
}

async function withoutQuorum(): Promise<void> {
  await using cluster = await filled(withGo, { flags: bySnapshot });
  const [member, other] = cluster.members as [ServerProcess, ServerProcess];
  await member.end("SIGTERM");
  await other.kill();
  damages["zeroed meta pages"](member.dataDirectory);
  const damaged = readFileSync(databaseOf(member.dataDirectory));
  const refusal = nextLine(member, "healing is off");
  await assert.rejects(member.restart("--quorate-heal=false"), /ended with 1/);
  assert.match(await refusal, /invalid database/);
  const metricsUrl = `http://127.0.0.1:${(await freePorts(1))[0]}`;
  const killAt = async (text: string, beforeKill = async () => {}): Promise<string> => {
    const known = linesWith(member, text).length;
    let isOver = false;
    const started = member
      .restart(`--listen-metrics-urls=${metricsUrl}`)
      .catch(() => {})
      .finally(() => (isOver = true));
    const line = await until(text, () =>
      Promise.resolve(linesWith(member, text)[known] ?? (isOver ? "" : undefined)),
    );
    await beforeKill();
    process.kill(member.pid, "SIGKILL");
    await started;
    await member.exited;
    return line;
  };
  const page = async (url: string): Promise<string> => {
    const response = await fetch(url, { headers: { connection: "close" } });
    return `${response.status} ${await response.text()}`;
  };
  const answersProbes = async (): Promise<void> => {
    for (const url of [`http://${member.endpoint}`, metricsUrl]) {
      assert.equal(await page(`${url}/livez`), "200 ok\n");
      assert.equal(await page(`${url}/readyz`), "503 this member is being repaired\n");
      assert.match(await page(`${url}/metrics`), /^quorate_repair_stage\{stage="found"\} 1$/m);
    }
  };
  assert.match(
    await killAt("waiting for a healthy quorum", answersProbes),
    /"waiting-for":\[.*"m1"/,
  );
  assert.ok(damaged.equals(readFileSync(databaseOf(member.dataDirectory))));
  await other.restart();
  for (const step of ["found damage;", "restarting local member", "applying snapshot"])
    await killAt(step);
  await member.restart();
  assert.equal(await valueAt(member, "key3"), marker);
  assert.ok(damaged.equals(readFileSync(join(member.dataDirectory, "member/snap.damaged/db"))));
  assert.ok(!existsSync(join(member.dataDirectory, "member/repair")));
  await cluster.sameHash();
  await member.kill();
  await member.restart();
  assert.match(await page(`http://${member.endpoint}/metrics`), /^quorate_repairs_total 1$/m);
}

async function afterAlarm(): Promise<void> {
  await using cluster = await filled(withGo, { flags: quick });
  const [member, sound] = cluster.members as [ServerProcess, ServerProcess];
  await member.end("SIGTERM");
  // Without its checksums the member accepts the changed value.
  flipBit(member.dataDirectory);
  rmSync(join(member.dataDirectory, "member/db.sum"));
  await member.restart("--corrupt-check-time=2s");
  const repaired = nextLine(member, repairedLine);
  await until("the damaged leader blames a follower", async () => {
    if (member.log.includes("alarm raised")) return true;
    await cluster.moveLeader(member);
    return undefined;
  });
  const answer = await until("the wrong value is withheld", async () => {
    const { stdout, stderr } = await etcdctl(member.endpoint, ["get", "key3"]);
    return /corrupt cluster/.exec(stderr)?.[0] ?? (stdout.includes(marker) ? marker : undefined);
  });
  assert.ok(answer === "corrupt cluster" || linesWith(member, repairedLine).length > 0);
  assert.match(await repaired, /alarm CORRUPT/);
  await ask(sound, "put", "after", "the alarm");
  assert.equal(await valueAt(member, "key3"), marker);
  await cluster.sameHash();
}

async function fromOlderCopy(): Promise<void> {
  await using cluster = await filled(withGo, { flags: quick });
  const member = cluster.members[0]!;
  const { dataDirectory } = member;
  await member.end("SIGTERM");
  cpSync(dataDirectory, `${dataDirectory}.old`, { recursive: true });
  await member.restart();
  for (const value of ["old", "new"]) await ask(member, "put", "last", value);
  await member.kill();
  rmSync(dataDirectory, { recursive: true });
  renameSync(`${dataDirectory}.old`, dataDirectory);
  // Under the same leader this is etcd's panic "tocommit is out of range".
  await member.restart();
  assert.equal(await valueAt(member, "last"), "new");
  await cluster.sameHash();
}

async function asLearner(): Promise<void> {
  await using cluster = await filled(["etcd"], { flags: quick });
  const learner = await cluster.add("quorate", { name: "learner", isLearner: true });
  const { name, advertisedPeerUrl } = learner;
  const initialCluster = cluster.members.map((one) => `${one.name}=${one.peerUrl}`).join(",");
  const ports = (await freePorts(2)) as [number, number];
  const twin = ServerProcess.start({
    kind: "quorate",
    flags: ["--initial-cluster-state=existing"],
    address: { name, advertisedPeerUrl, initialCluster, ports },
  });
  await assert.rejects(twin, /is already running at/);
  await learner.end("SIGTERM");
  damages["a lost log"](learner.dataDirectory);
  await learner.restart();
  assert.match(linesWith(learner, repairedLine)[0]!, /the log in .* is missing/);
  assert.equal(await valueAt(learner, "key3"), marker);
}

async function alone(): Promise<void> {
  await using member = await ServerProcess.start({ kind: "quorate" });
  const { dataDirectory } = member;
  await ask(member, "put", "key", marker);
  await member.end("SIGTERM");
  damages["a log that ends early"](dataDirectory);
  const adviceLine = nextLine(member, "cannot repair");
  await assert.rejects(member.restart(), /quorate ended with 1;/);
  const { lost, advice } = JSON.parse(await adviceLine) as { lost: string; advice: string };
  assert.match(lost, /writes after the last commit/);
  const command = /`etcdutl (.*) NEW`/.exec(advice)![1]!.split(" ");
  const restored = await run(tool("etcdutl"), [...command, `${dataDirectory}.new`]);
  assert.equal(restored.code, 0, restored.stderr);
  await member.restart(`--data-dir=${dataDirectory}.new`);
  assert.equal(await valueAt(member, "key"), marker);
}

// The tests mostly wait for timeouts of Raft.
describe("a damaged member", { concurrency: 2 }, () => {
  test("is repaired by a Go leader under load, and Go's etcd starts on the result", underGoLeader);
  test("that leads and serves is repaired inside its process, and can lead again", whileServing);
  bulkTest(
    "with a new disk is repaired while auth and peer certificates are required",
    withAuthAndTls,
  );
  test("touches no file without a quorum, and its repair survives kills", withoutQuorum);
  test("that raised CORRUPT against a sound one repairs itself and disarms the alarm", afterAlarm);
  test("whose whole directory is an older copy comes back with the newest write", fromOlderCopy);
  bulkTest("that is a learner is repaired by the only voter; an empty twin is refused", asLearner);
  test("without peers says what is lost, and the command that it names works", alone);
});
