import { nameOf } from "../engine/actions.ts";
import type { Director, Scene } from "./scene.ts";

export const partition: Scene = { id: "partition", title: "A partition", members: 5, script };

function script(scene: Director): void {
  const { run, leader, follower } = scene;
  scene.put(leader, "fruit", "apple");
  run.settle();
  scene.say(
    "cluster",
    leader,
    "Five members need a quorum of three",
    `All five members agree that fruit = apple. Any three of them are a quorum, so at most one side
    of a partition can have one.`,
  );

  for (const member of [leader, follower]) scene.begin(member, "partitioned");
  const lost = scene.send({ kind: "put", member: leader, key: "fruit", value: "plum" });
  scene.wait(100);
  scene.untilSent(({ type }) => type === "MsgHeartbeat");
  const index = scene.view(leader).lastIndex;
  scene.say(
    "log",
    leader,
    "The leader is in the minority",
    `A partition cuts off ${nameOf(leader)} and ${nameOf(follower)}. The client puts fruit = plum
    there. Entry ${index} reaches only two disks, so it cannot commit and the client waits.`,
  );

  const successor = scene.untilSuccessor();
  scene.put(successor, "fruit", "pear");
  scene.wait(60);
  scene.say(
    "log",
    successor,
    "The majority moves on",
    `The other three elect ${nameOf(successor)} and commit fruit = pear. The two sides now hold
    different entries at index ${index}.`,
  );

  run.until(() => scene.view(leader).role !== "leader");
  scene.get(leader, "fruit", { serializable: true });
  scene.say(
    "client",
    leader,
    "The minority has stale data",
    `${nameOf(leader)} has stepped down because it cannot reach a quorum. A serializable get skips
    the quorum and returns the stale value apple. A normal get would wait.`,
  );

  for (const member of [leader, follower]) scene.end(member, "partitioned");
  run.settle();
  scene.say(
    "log",
    leader,
    "The partition heals",
    `The log of the higher term wins. ${nameOf(leader)} and ${nameOf(follower)} discard their
    uncommitted entry ${index} and take the entries of the new leader.`,
  );

  scene.untilAnswered(lost);
  scene.get(leader, "fruit");
  scene.say(
    "client",
    leader,
    "No acknowledged write was lost",
    `The put of plum fails with an error, and no store ever held that value. Every member now returns
    pear.`,
  );
}
