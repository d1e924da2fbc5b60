import type { Director, Scene } from "./scene.ts";

export const mvcc: Scene = { id: "mvcc", title: "One key, four versions", members: 3, script };

function script(scene: Director): void {
  const { run, leader } = scene;
  scene.put(leader, "fruit", "apple");
  scene.say(
    "store",
    leader,
    "A put creates a revision",
    `An empty store is at revision 1. The first put creates revision 2, with the key fruit at
    version 1.`,
  );

  scene.put(leader, "fruit", "pear");
  scene.say(
    "store",
    leader,
    "Nothing is overwritten",
    `The second put adds a record, and the old one is kept. This is MVCC: multi-version concurrency
    control.`,
  );

  scene.put(leader, "size", "large");
  scene.put(leader, "fruit", "plum");
  scene.put(leader, "fruit", "fig");
  scene.say(
    "store",
    leader,
    "Revisions are not versions",
    `The revision counts changes to the whole store, so the put of size took revision 4. The
    version counts changes to one key: fruit has four.`,
  );

  scene.get(leader, "fruit", { revision: 3 });
  scene.say(
    "client",
    leader,
    "You can read earlier revisions",
    `A get at revision 3 sees the store as it was then, and returns pear. A read adds nothing to
    the log.`,
  );

  scene.untilAnswered(scene.send({ kind: "compact", member: leader, revision: 5 }));
  run.settle();
  scene.wait(100);
  scene.say(
    "store",
    leader,
    "Compaction removes old versions",
    `A compaction at revision 5 removes apple and pear, which were already replaced by then. The
    key size is kept, because its only version is still current.`,
  );

  scene.get(leader, "fruit", { revision: 3 });
  scene.get(leader, "fruit");
  scene.say(
    "client",
    leader,
    "Compacted revisions are gone",
    `The same get at revision 3 now fails. The current value is unchanged: fruit is fig, still at
    version 4.`,
  );
}
