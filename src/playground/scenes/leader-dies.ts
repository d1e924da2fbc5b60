import { nameOf } from "../engine/actions.ts";
import type { Director, Scene } from "./scene.ts";

export const leaderDies: Scene = { id: "leader", title: "A leader dies", members: 3, script };

function script(scene: Director): void {
  const { run, leader, follower } = scene;
  scene.put(leader, "fruit", "apple");
  run.settle();
  scene.say(
    "cluster",
    leader,
    "Heartbeats prevent elections",
    `${nameOf(leader)} is the leader in term ${scene.view(leader).term} and has committed fruit = apple. A
    term is the time from one election to the next. The ring around each follower is its election
    timer. Every heartbeat resets it.`,
  );

  scene.begin(leader, "stopped");
  scene.wait(800);
  scene.say(
    "cluster",
    leader,
    "The leader loses power",
    `Nobody tells the followers. The heartbeats just stop, and the election timers fill. No write
    can commit in the meantime.`,
  );

  scene.untilSent(({ type }) => type === "MsgPreVote");
  const first = run.views.findIndex(({ role }) => role === "pre-candidate");
  scene.say(
    "cluster",
    first,
    "An election timer expires",
    `${nameOf(first)} first asks whether the others would vote for it. This pre-vote keeps a
    member with a bad link from disturbing a healthy leader.`,
  );

  scene.untilSent(({ type }) => type === "MsgVote");
  scene.say(
    "cluster",
    first,
    "A new term begins",
    `The answer is yes. ${nameOf(first)} starts term ${scene.view(first).term} and asks for real
    votes. A member votes once per term, and only for a log at least as new as its own.`,
  );

  const successor = scene.untilSuccessor();
  scene.put(follower, "fruit", "pear");
  scene.say(
    "log",
    successor,
    "Two votes out of three win",
    `${nameOf(successor)} is now the leader and starts its term with an empty entry. It still has every
    committed write. A new put succeeds with one member down.`,
  );

  scene.end(leader, "stopped");
  run.settle();
  scene.say(
    "log",
    leader,
    "The old leader returns as a follower",
    `${nameOf(leader)} restarts from its disk and learns of the higher term. The new leader sends
    it the entries it missed.`,
  );
}
