import assert from "node:assert/strict";
import { test } from "node:test";
import { actionsMax } from "../../src/playground/engine/actions.ts";
import { Player } from "../../src/playground/player.ts";

const put = (value: string) => ({ kind: "put", member: 0, key: "a", value }) as const;
const values = (player: Player) => player.members.value[0]!.versions.map(({ value }) => value);

test("an action in the past keeps what came before it and replaces what came after", () => {
  const player = new Player("three", { isAnimated: false });
  player.act(put("kept"));
  player.seek(6000);
  player.act(put("replaced"));
  player.seek(7000);
  assert.deepEqual(values(player), ["kept", "replaced"]);
  player.seek(5000);
  player.act(put("new"));
  player.act(put("sent during the replay"));
  while (player.replayed.value !== undefined) player.frame(16);
  assert.deepEqual([player.atMs.value, player.endMs.value], [5000, 5000]);
  player.seek(7000);
  assert.deepEqual(values(player), ["kept", "new", "sent during the replay"]);
});

test("steps forward and back stop at the same moments", () => {
  const player = new Player("three", { isAnimated: false });
  player.act(put("1"));
  const moments: number[] = [];
  while (values(player).length === 0) {
    moments.push(player.atMs.value);
    player.nextEvent();
  }
  assert.ok(moments.length >= 3);
  for (const atMs of moments.toReversed()) {
    player.previousEvent();
    assert.equal(player.atMs.value, atMs);
  }
});

test("a scene pauses at the end of each step", () => {
  const player = new Player("leader", { isAnimated: true });
  for (const step of player.tour.value!.steps) {
    player.isPlaying.value = true;
    while (player.isPlaying.value) player.frame(16);
    assert.equal(player.step.value, step);
    assert.deepEqual([player.atMs.value, player.selected.value], [step.toMs, step.member]);
  }
});

test("a run refuses more actions than a link may hold", () => {
  const player = new Player("three", { isAnimated: false });
  for (let count = 0; count <= actionsMax; count++) player.act(put("1"));
  assert.equal(player.run.value.plan.actions.length, actionsMax);
  assert.match(player.notice.value, /limited to 500 actions/);
});
