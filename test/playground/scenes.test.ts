// Each caption of each scene is held against the recording at the moment where the scene pauses.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { MemberView } from "../../src/playground/engine/recording.ts";
import { perform, scenes } from "../../src/playground/scenes/index.ts";

function play(id: string) {
  const { run, steps, leader, follower } = perform(scenes.find((scene) => scene.id === id)!);
  const { recording } = run;
  const at = (title: string) => {
    const { toMs, member } = steps.find((step) => step.title === title)!;
    const members = recording.membersAt(toMs);
    const flying = recording.flights.filter(
      ({ atMs, delayMs, arrivedMs = atMs + delayMs }) => atMs <= toMs && toMs < arrivedMs,
    );
    return {
      members,
      leader: members[leader]!,
      follower: members[follower]!,
      selected: members[member]!,
      watch: recording.watch.at(toMs)!,
      channelsOf: (wanted: string) =>
        flying.filter(({ type }) => type === wanted).map(({ channel }) => channel),
      answers: recording.exchanges
        .filter(({ atMs }) => atMs <= toMs)
        .map(({ answer }) => (answer!.atMs <= toMs ? answer!.text : "waiting")),
    };
  };
  return { at, recording, follower };
}

const values = ({ versions }: MemberView): string => versions.map(({ value }) => value).join();
const hasEntry = (text: string) => (view: MemberView) =>
  view.log.some((entry) => entry.text === text);

test("a put is forwarded, appended, synced, committed, applied and then answered", () => {
  const { at, recording } = play("put");
  assert.deepEqual(at("Three members, one leader").channelsOf("MsgHeartbeat"), [
    "message",
    "message",
  ]);
  assert.deepEqual(at("Any member accepts a put").channelsOf("MsgProp"), ["message"]);
  const appended = at("The leader appends it to the log");
  const index = appended.leader.lastIndex;
  assert.deepEqual(appended.members.filter(hasEntry("put fruit = apple")), [appended.leader]);
  assert.deepEqual(appended.channelsOf("MsgApp"), ["msgapp", "msgapp"]);
  for (const view of at("The followers store it").members) {
    assert.deepEqual([view.syncedIndex, view.commitIndex, values(view)], [index, index - 1, ""]);
  }
  const { leader, follower, answers } = at("A majority commits it");
  assert.deepEqual([values(leader), values(follower), answers], ["apple", "", ["waiting"]]);
  const applied = at("Every member applies it");
  assert.deepEqual(applied.members.map(values), ["apple", "apple", "apple"]);
  assert.deepEqual(applied.answers, ["OK, revision 2"]);

  const broken = at("Without a Stream, the Pipeline");
  assert.equal(broken.follower.streams, 0);
  assert.ok(broken.channelsOf("MsgApp").includes("pipeline"));
  const posted = recording.flights.filter(
    ({ channel, arrivedMs }) => channel === "pipeline" && arrivedMs,
  );
  assert.ok(posted.some(({ label }) => label === `entry ${index + 1}`));
  const { members } = at("The result is the same");
  assert.deepEqual(members.map(values), Array(3).fill("apple,pear"));
  assert.deepEqual(
    members.map(({ streams }) => streams),
    [0b110, 0b101, 0b011],
  );
});

test("a dead leader is replaced after a pre-vote and a vote, and returns as a follower", () => {
  const { at } = play("leader");
  const { term } = at("Heartbeats prevent elections").leader;
  const silent = at("The leader loses power");
  assert.equal(silent.leader.role, "stopped");
  assert.ok(silent.follower.timeoutShare > 0.5);
  const roles = ["An election timer expires", "A new term begins", "Two votes out of three win"]
    .map((title) => at(title).selected)
    .map((view) => [view.role, view.term - term]);
  assert.deepEqual(roles, [
    ["pre-candidate", 0],
    ["candidate", 1],
    ["leader", 1],
  ]);
  const won = at("Two votes out of three win");
  assert.deepEqual([values(won.selected), values(won.leader)], ["apple,pear", "apple"]);
  const { leader } = at("The old leader returns as a follower");
  assert.deepEqual(
    [leader.role, leader.term, values(leader)],
    ["follower", term + 1, "apple,pear"],
  );
});

test("the small side of a partition commits nothing and discards its entry", () => {
  const { at, recording } = play("partition");
  const hasPlum = hasEntry("put fruit = plum");
  const cut = at("The leader is in the minority");
  assert.equal(cut.members.filter(hasPlum).length, 2);
  assert.equal(cut.leader.commitIndex, cut.leader.lastIndex - 1);
  const { selected, leader, answers } = at("The majority moves on");
  assert.deepEqual(answers, ["OK, revision 2", "waiting", "OK, revision 3"]);
  assert.ok(selected.log.find(({ index }) => index === leader.lastIndex)!.term > leader.term);
  const stale = at("The minority has stale data");
  assert.notEqual(stale.leader.role, "leader");
  assert.match(stale.answers.at(-1)!, /^apple /);
  assert.equal(at("The partition heals").members.some(hasPlum), false);
  const end = at("No acknowledged write was lost");
  assert.match(end.answers[1]!, /^etcdserver: /);
  assert.deepEqual(end.members.map(values), Array(5).fill("apple,pear"));
  const everyView = recording.members.flatMap(({ changes }) => changes.map(({ value }) => value));
  assert.doesNotMatch(everyView.map(values).join(), /plum/);
});

test("a follower that is behind the leader's log gets a snapshot", () => {
  const { at, recording, follower } = play("snapshot");
  const slow = at("The cluster does not wait");
  assert.deepEqual(
    [values(slow.leader), slow.follower.lastIndex],
    ["1,2", slow.leader.lastIndex - 2],
  );
  assert.equal(at("The follower is cut off").follower.role, "pre-candidate");
  const trimmed = at("The leader trims its log");
  assert.equal(trimmed.leader.log.length, 6);
  assert.ok(trimmed.follower.lastIndex + 1 < trimmed.leader.firstIndex);
  assert.deepEqual(at("A snapshot replaces the entries").channelsOf("MsgSnap"), ["snapshot"]);
  const end = at("The follower has caught up");
  assert.equal(end.follower.snapshotsInstalled, 1);
  assert.deepEqual(end.follower.versions, end.leader.versions);
  const { changes } = recording.members[follower]!;
  assert.ok(!changes.some(({ value }) => value.log.some(({ text }) => text.startsWith("put"))));
});

test("four versions of a key can be read until a compaction removes two", () => {
  const { at } = play("mvcc");
  const records = (title: string): string[] =>
    at(title).leader.versions.map(
      ({ revision, value, version }) => `${revision} ${value} v${version}`,
    );
  const all = ["2 apple v1", "3 pear v2", "4 large v1", "5 plum v3", "6 fig v4"];
  assert.deepEqual(records("A put creates a revision"), all.slice(0, 1));
  assert.deepEqual(records("Nothing is overwritten"), all.slice(0, 2));
  assert.deepEqual(records("Revisions are not versions"), all);
  assert.deepEqual(
    at("You can read earlier revisions").leader.log,
    at("Revisions are not versions").leader.log,
  );
  assert.deepEqual(records("Compaction removes old versions"), all.slice(2));
  assert.deepEqual(at("Compacted revisions are gone").answers.slice(-4), [
    "pear (version 2, revision 3)",
    "OK",
    "etcdserver: mvcc: required revision has been compacted",
    "fig (version 4, revision 6)",
  ]);
});

test("a watch that resumes at another member gets every change once and in order", () => {
  const { at } = play("watch");
  assert.equal(at("The connection breaks").watch.ended, "connection lost");
  const unseen = at("Three changes go unseen");
  assert.deepEqual([unseen.watch.events.length, unseen.leader.versions.length], [1, 4]);
  const { watch } = at("The watch resumes elsewhere");
  assert.equal(watch.events.length, 4);
  assert.notEqual(watch.member, unseen.watch.member);
  const { events } = at("Every change, once, in order").watch;
  assert.deepEqual(
    events.map(({ revision, value = "deleted" }) => `${revision} ${value}`),
    ["2 queued", "3 running", "4 done", "5 deleted", "6 queued again"],
  );
});

test("a renewed lease outlives its TTL, and then ends through the log on every member", () => {
  const { at } = play("lease");
  const attached = at("A key is attached to a lease");
  assert.deepEqual(attached.answers, ["OK, 3 s to live", "OK, revision 2"]);
  assert.ok(hasEntry("grant lease 7")(attached.leader));
  const renewed = at("Renewals keep it alive");
  assert.deepEqual(renewed.answers.slice(2), [
    ...Array(4).fill("3 s to live"),
    "alive (version 1, revision 2)",
  ]);
  assert.equal(renewed.leader.lastIndex, attached.leader.lastIndex);
  const expired = at("The renewals stop");
  assert.deepEqual(expired.members.filter(hasEntry("revoke lease 7")), [expired.leader]);
  assert.deepEqual(expired.members.map(values), Array(3).fill("alive"));
  for (const { versions } of at("Every member deletes the key").members) {
    assert.deepEqual(versions.at(-1), { key: "worker", value: undefined, revision: 3, version: 0 });
  }
});
