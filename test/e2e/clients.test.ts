// A program that uses npm's `etcd3` client must get the same results from etcd and from Quorate.
// test/long/clients covers Python, Rust and Java.
import assert from "node:assert/strict";
import { type EventEmitter, once } from "node:events";
import { test } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import { Etcd3, type IOptions, Range } from "etcd3";
import { type Kind, ServerProcess } from "./server-process.ts";

/** The results, by the name of their check. */
type Results = Record<string, unknown>;

/** Returns the error's class and message, or "none". */
async function refusal(asked: PromiseLike<unknown>): Promise<string> {
  try {
    await asked;
    return "none";
  } catch (error) {
    assert.ok(error instanceof Error);
    return `${error.constructor.name}: ${error.message}`;
  }
}

async function keysAndValues(client: Etcd3, results: Results): Promise<void> {
  await client.put("a/1").value("one");
  await client.put("a/2").value(Buffer.from([0, 255, 128]));
  await client.put("b").value("é✓");
  results["text"] = await client.get("b").string();
  results["bytes"] = [...((await client.get("a/2").buffer()) ?? [])];
  results["missing"] = await client.get("none").string();
  results["prefix"] = Object.keys(await client.getAll().prefix("a/").strings());
  results["last two"] = await client.getAll().sort("Key", "Descend").limit(2).keys();
  results["count"] = await client.getAll().count();
  const { kvs } = await client.get("a/1").exec();
  results["revisions"] = kvs.map((kv) => [kv.version, kv.create_revision, kv.mod_revision]);
  const isOne = client.if("a/1", "Value", "==", "one");
  const { succeeded, responses } = await isOne.then(client.put("a/3").value("3")).commit();
  results["first"] = [succeeded, responses.length];
  const isOld = client.if("a/1", "Version", ">", 5);
  results["otherwise"] = (await isOld.else(client.get("a/1")).commit()).succeeded;
  results["deleted"] = (await client.delete().key("a/3")).deleted;
  const before = await client.delete().prefix("a/").getPrevious();
  results["values before"] = before.map(({ value }) => [...value]);
  await client.stm().transact(async (transaction) => {
    const count = (await transaction.get("n").number()) ?? 0;
    await transaction.put("n").value(count + 1);
  });
  results["counted"] = await client.get("n").number();
  results["future"] = await refusal(client.get("b").revision(999).string());
  await client.kv.compact({ revision: "5", physical: true });
  results["compacted"] = await refusal(client.get("b").revision(3).string());
}

async function watches(client: Etcd3, results: Results): Promise<void> {
  const events: unknown[] = [];
  results["watched"] = events;
  const watcher = await client.watch().prefix("w/").withPreviousKV().create();
  watcher.on("put", (kv, before) => events.push([String(kv.value), before?.value.toString()]));
  const end = once(watcher, "delete");
  await client.put("w/1").value("x");
  await client.put("w/1").value("y");
  const { kvs } = await client.get("w/1").exec();
  await client.delete().key("w/1");
  await end;
  await watcher.cancel();
  const from = kvs[0]!.create_revision;
  // The history may arrive together with the confirmation, so the listeners come first.
  const past = client.watch().key("w/1").startRevision(from).watcher();
  const types: string[] = [];
  past.on("data", ({ events: some }) => types.push(...some.map(({ type }) => type)));
  await once(past, "delete");
  results["history"] = types;
  await past.cancel();
  const forgotten = client.watch().key("w/1").startRevision("1").create();
  results["compacted watch"] = await refusal(forgotten);
}

async function leasesLocksElections(client: Etcd3, results: Results): Promise<void> {
  const lease = client.lease(10);
  await lease.put("lease/1").value("x");
  await pause(12_000);
  results["kept alive"] = await client.get("lease/1").string();
  await lease.revoke();
  results["revoked"] = await client.get("lease/1").string();
  const none = { ID: "123", keys: true };
  results["no lease"] = (await client.leaseClient.leaseTimeToLive(none)).TTL;

  const lock = await client.lock("resource").ttl(60).acquire();
  results["held"] = await refusal(client.lock("resource").ttl(60).acquire());
  await lock.release();
  results["free"] = await client.lock("resource").do(() => "held");

  const election = client.election("leader", 60);
  const campaign = election.campaign("one");
  await once(campaign, "elected");
  results["leader"] = await election.leader();
  const observer = await election.observe();
  await campaign.resign();
  results["nobody"] = await election.leader();
  await observer.cancel();
}

async function operators(client: Etcd3, results: Results): Promise<void> {
  const { version, dbSize } = await client.maintenance.status();
  results["version"] = [version, Number(dbSize) > 0];
  results["alarms"] = (await client.maintenance.alarm({ action: "Get" })).alarms;
  const stream = await client.maintenance.snapshot();
  let size = 0;
  stream.on("data", ({ blob }: { blob: Buffer }) => (size += blob.length));
  await once(stream as unknown as EventEmitter, "end");
  results["snapshot beyond its pages"] = size % 4096;
}

async function users(client: Etcd3, options: IOptions, results: Results): Promise<void> {
  const reader = client.role("reader");
  await reader.create();
  await reader.grant({
    permission: "Read",
    range: new Range("b", "c"),
  });
  await client.role("root").create();
  for (const [name, role] of [
    ["root", "root"],
    ["ann", "reader"],
  ] as const) {
    await client.user(name).create(`${name}'s`);
    await client.user(name).addRole(role);
  }
  await client.auth.authEnable();
  const as = (username: string, password: string): Etcd3 =>
    new Etcd3({ ...options, auth: { username, password } });
  const [root, ann, stranger] = [as("root", "root's"), as("ann", "ann's"), as("ann", "no")];
  try {
    results["may read"] = await ann.get("b").string();
    results["may not write"] = await refusal(ann.put("b").value("x").exec());
    results["may not read"] = await refusal(ann.get("a").string());
    results["wrong password"] = await refusal(stranger.get("b").string());
    results["no name"] = await refusal(client.get("b").string());
    results["users"] = (await root.getUsers()).map(({ name }) => name);
    await root.auth.authDisable();
  } finally {
    for (const each of [root, ann, stranger]) each.close();
  }
}

async function runProgram(kind: Kind): Promise<Results> {
  await using server = await ServerProcess.start({ kind });
  const options = { hosts: server.endpoint };
  const client = new Etcd3(options);
  const results: Results = {};
  try {
    await keysAndValues(client, results);
    await watches(client, results);
    await leasesLocksElections(client, results);
    await operators(client, results);
    await users(client, options, results);
  } finally {
    client.close();
  }
  return JSON.parse(JSON.stringify(results)) as Results;
}

test("a program with npm's etcd3 gets the same results from Quorate and etcd", async () => {
  const [theirs, ours] = await Promise.all([runProgram("etcd"), runProgram("quorate")]);
  for (const [asked, answer] of Object.entries(theirs)) {
    assert.deepEqual(ours[asked], answer, asked);
  }
  assert.equal(ours["counted"], 1);
  assert.deepEqual(ours["watched"], [
    ["x", null],
    ["y", "x"],
  ]);
  assert.deepEqual(ours["history"], ["Put", "Put", "Delete"]);
  assert.match(String(ours["may not write"]), /permission denied/);
});
