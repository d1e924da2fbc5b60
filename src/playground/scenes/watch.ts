import { nameOf } from "../engine/actions.ts";
import type { Director, Scene } from "./scene.ts";

export const watch: Scene = { id: "watch", title: "A watch misses nothing", members: 3, script };

function script(scene: Director): void {
  const { run, leader, follower } = scene;
  const track = run.recording.watch;
  const untilEvents = (count: number): void =>
    run.until(() => track.latest!.events.length >= count);
  run.act({ kind: "watch", member: follower, key: "job", revision: 0 });
  scene.put(leader, "job", "queued");
  untilEvents(1);
  scene.say(
    "watch",
    follower,
    "A watch reports each change",
    `The client watches the key job at ${nameOf(follower)}. When that member applies a put, it
    sends an event with the new value and its revision.`,
  );

  scene.begin(follower, "stopped");
  scene.wait(200);
  const revision = track.latest!.nextRevision;
  scene.say(
    "watch",
    follower,
    "The connection breaks",
    `${nameOf(follower)} loses power, and the watch ends with it. The client remembers one
    number: the next revision it needs is ${revision}.`,
  );

  scene.put(leader, "job", "running");
  scene.put(leader, "job", "done");
  scene.untilAnswered(scene.send({ kind: "delete", member: leader, key: "job" }));
  scene.say(
    "store",
    leader,
    "Three changes go unseen",
    `The key changes twice and is then deleted. A get would find nothing now, but the store keeps
    all three changes.`,
  );

  run.act({ kind: "watch", member: leader, key: "job", revision });
  untilEvents(4);
  scene.say(
    "watch",
    leader,
    "The watch resumes elsewhere",
    `The client asks ${nameOf(leader)} to watch from revision ${revision}. Revisions are the same
    on every member, so it gets exactly the three missed events.`,
  );

  scene.put(leader, "job", "queued again");
  untilEvents(5);
  scene.say(
    "watch",
    leader,
    "Every change, once, in order",
    `New events follow without a gap. If a compaction had removed the missed revisions, the watch
    would have ended with an error instead.`,
  );
}
