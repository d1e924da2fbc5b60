import { nameOf } from "../engine/actions.ts";
import type { Director, Scene } from "./scene.ts";

export const put: Scene = { id: "put", title: "The path of a put", members: 3, script };

function script(scene: Director): void {
  const { run, leader, follower } = scene;
  scene.wait(200);
  scene.untilSent(({ type }) => type === "MsgHeartbeat");
  scene.say(
    "cluster",
    leader,
    "Three members, one leader",
    `Raft is the algorithm by which members agree on one order of writes. They elect a leader for
    a term, a numbered period that lasts until the next election. ${nameOf(leader)} is the leader, and sends
    heartbeats over Streams, the solid lines: connections that stay open for small messages.`,
  );

  const exchange = scene.send({ kind: "put", member: follower, key: "fruit", value: "apple" });
  scene.untilSent(({ type }) => type === "MsgProp");
  scene.say(
    "cluster",
    follower,
    "Any member accepts a put",
    `The client asks ${nameOf(follower)} to put fruit = apple. Only the leader decides the order of
    writes, so ${nameOf(follower)} forwards the put as a proposal.`,
  );

  scene.untilSent(({ type }) => type === "MsgApp");
  const index = scene.view(leader).lastIndex;
  scene.say(
    "log",
    follower,
    "The leader appends it to the log",
    `The put becomes entry ${index}. The leader writes it to disk and sends it to both followers.
    It is not committed yet, so no client can read it.`,
  );

  scene.untilSent(({ type }) => type === "MsgAppResp");
  scene.say(
    "log",
    follower,
    "The followers store it",
    `Each follower syncs entry ${index} to its write-ahead log before it responds. A power failure can
    no longer erase its copy.`,
  );

  run.until(() => scene.view(leader).appliedIndex === index);
  scene.wait(14);
  scene.say(
    "log",
    follower,
    "A majority commits it",
    `Two copies out of three are a quorum. The leader moves its commit index to ${index}, applies
    the put to its store, and tells the followers.`,
  );

  scene.untilAnswered(exchange);
  scene.say(
    "store",
    follower,
    "Every member applies it",
    `The followers apply the same entry and reach the same revision. Only then does
    ${nameOf(follower)} respond to the client.`,
  );

  showPipeline(scene);
}

function showPipeline(scene: Director): void {
  const { leader, follower } = scene;
  scene.begin(follower, "streamless");
  scene.wait(300);
  const exchange = scene.send({ kind: "put", member: leader, key: "fruit", value: "pear" });
  scene.untilSent(({ label, channel }) => channel === "pipeline" && label.startsWith("entr"));
  scene.say(
    "cluster",
    follower,
    "Without a Stream, the Pipeline",
    `We break the Streams of ${nameOf(follower)} and put again. Its messages now take the
    Pipeline, the dotted arc: one HTTP request for each message.`,
  );

  scene.untilAnswered(exchange);
  scene.run.settle();
  scene.end(follower, "streamless");
  scene.wait(400);
  scene.say(
    "store",
    follower,
    "The result is the same",
    `The second put reached every member too. When we allow Streams again, the members reconnect
    by themselves.`,
  );
}
