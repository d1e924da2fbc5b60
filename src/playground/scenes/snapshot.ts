import { nameOf } from "../engine/actions.ts";
import { catchUpEntries } from "../engine/settings.ts";
import type { Director, Scene } from "./scene.ts";

export const snapshot: Scene = { id: "snapshot", title: "A slow follower", members: 3, script };

function script(scene: Director): void {
  const { run, leader, follower } = scene;
  const name = nameOf(follower);
  scene.begin(follower, "slow");
  scene.put(leader, "count", "1");
  scene.put(leader, "count", "2");
  scene.say(
    "log",
    follower,
    "The cluster does not wait",
    `The links of ${name} become ten times slower. Two puts commit before it has seen either,
    because the other two members are a quorum.`,
  );

  scene.begin(follower, "partitioned");
  scene.wait(6000);
  scene.say(
    "cluster",
    follower,
    "The follower is cut off",
    `Now nothing gets through to ${name}, and its connections time out. It asks for pre-votes,
    but nobody hears it.`,
  );

  for (let count = 3; scene.view(leader).firstIndex === 1; count++) {
    scene.put(leader, "count", String(count));
  }
  const needed = scene.view(follower).lastIndex + 1;
  scene.say(
    "log",
    leader,
    "The leader trims its log",
    `Writes continue, and a log cannot grow forever. Here the leader keeps ${catchUpEntries} old
    entries; the default is 5,000. ${name} needs entry ${needed}, which is gone.`,
  );

  scene.end(follower, "partitioned");
  scene.untilSent(({ channel }) => channel === "snapshot");
  scene.say(
    "cluster",
    follower,
    "A snapshot replaces the entries",
    `${name} is reachable again, so the leader sends its whole database. A snapshot would block a
    Stream. Like a Pipeline message, it travels in an HTTP request of its own.`,
  );

  scene.end(follower, "slow");
  run.settle();
  scene.say(
    "store",
    follower,
    "The follower has caught up",
    `${name} installs the database and jumps to revision ${scene.view(follower).revision}. It has
    every version of the key, although it never received those log entries.`,
  );
}
