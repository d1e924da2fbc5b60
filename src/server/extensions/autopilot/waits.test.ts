import assert from "node:assert/strict";
import { test } from "node:test";
import { running, urlOf } from "./autopilot.fixture.ts";
import { replacedWait } from "./waits.ts";

test("a machine with replaced data rejoins, unless another machine has its name", () => {
  const old = running("b", "abc", "abc", { peerUrls: [urlOf("x")] });
  const advice = (members: string): string =>
    replacedWait(old, "", running("a", "abc", members)).advice;
  assert.match(advice("abc"), /disable --now etcd` on the old machine at http:..x:2380/);
  assert.match(advice("a"), /recover disk` on b at http:..x:2380/);
});
