// Moves and copies in a cluster that has members of the last release, or of Go's etcd.
import assert from "node:assert/strict";
import { cpSync } from "node:fs";
import { test } from "node:test";
import { Fleet } from "../autopilot/fleet.ts";
import { PutLoad } from "../e2e/put-load.ts";
import { freePorts } from "../free-ports.ts";
import { lastRelease } from "../released/releases.ts";
import { untilTrue } from "../until.ts";
import { releasedServer } from "./released-build.ts";

test("next to members of the last release, a copy takes nothing over, and members of both releases move", async () => {
  await using fleet = await Fleet.of("abc");
  await using staging = await Fleet.of("a");
  for (const machine of fleet.all("bc")) machine.program = await releasedServer(lastRelease);
  fleet.start("abc");
  await fleet.settled("abc");
  await using load = new PutLoad(() => fleet.endpoints("abc"), { writers: 2 });
  await load.more(20);

  const original = fleet.at("a");
  original.signal("SIGSTOP");
  cpSync(original.dataDirectory, staging.at("a").dataDirectory, { recursive: true });
  original.signal("SIGCONT");
  staging.start("a");
  await staging.at("a").waitsFor(/a copy of its data was started/);
  await original.stop();
  await untilTrue("the leader misses the original", async () => {
    const pages = await Promise.all(fleet.all("bc").map((machine) => machine.get("/metrics")));
    return pages.some(({ text }) => text.includes("are not responding: a"));
  });
  await load.more(20);
  fleet.start("a", "abc");
  await fleet.settled("abc");
  assert.deepEqual(fleet.changes("abc"), []);

  for (const machine of fleet.all("ab")) {
    await machine.stop();
    machine.peerUrl = `http://127.0.0.1:${(await freePorts(1))[0]}`;
  }
  fleet.start("ab", "abc");
  await fleet.settled("abc");
  await load.more(20);
  await load.stop();
  for (const endpoint of fleet.endpoints("abc")) await load.check(endpoint);
});

test("a member of Go's etcd that advertises another peer URL than the recorded one still makes a quorum", async () => {
  await using fleet = await Fleet.of("ab");
  fleet.start("ab");
  await fleet.settled("ab");
  await fleet.at("b").stop("SIGTERM");
  const [port] = await freePorts(1);
  const advertise = `--initial-advertise-peer-urls=http://127.0.0.1:${port}`;
  fleet.at("b").start("etcd", [...fleet.flagsWith("ab"), advertise]);
  assert.equal(await fleet.ctl("b", "put", "key", "value"), "OK");
});
