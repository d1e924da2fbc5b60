import { nameOf } from "../engine/actions.ts";
import type { Director, Scene } from "./scene.ts";

export const lease: Scene = { id: "lease", title: "A lease expires", members: 3, script };

const id = 7;
const ttlSeconds = 3;

function script(scene: Director): void {
  const { run, leader, follower } = scene;
  scene.untilAnswered(scene.send({ kind: "grant", member: leader, lease: id, ttlSeconds }));
  scene.untilAnswered(
    scene.send({ kind: "put", member: leader, key: "worker", value: "alive", lease: id }),
  );
  scene.say(
    "client",
    leader,
    "A key is attached to a lease",
    `The client gets a lease of ${ttlSeconds} seconds, and puts the key worker with it. Both go
    through the log. Only the leader, ${nameOf(leader)}, runs the lease's timer.`,
  );

  for (let renewals = 0; renewals < ttlSeconds + 1; renewals++) {
    scene.wait(1000);
    scene.untilAnswered(scene.send({ kind: "renew", member: leader, lease: id }));
  }
  scene.get(leader, "worker");
  scene.say(
    "client",
    leader,
    "Renewals keep it alive",
    `The client renews the lease each second, so the key has outlived the ${ttlSeconds} seconds.
    A renewal restarts the leader's timer, and adds nothing to the log.`,
  );

  const { lastIndex, revision } = scene.view(leader);
  run.until(() => scene.view(leader).lastIndex > lastIndex);
  scene.say(
    "log",
    leader,
    "The renewals stop",
    `The timer has expired, and the leader appends a revocation to the log. No member deletes the
    key based on its own clock.`,
  );

  run.until(() => run.views.every((view) => view.revision > revision));
  scene.say(
    "store",
    follower,
    "Every member deletes the key",
    `Each member applies the revocation at revision ${revision + 1}. To a watch, this looks like any
    other deletion.`,
  );
}
