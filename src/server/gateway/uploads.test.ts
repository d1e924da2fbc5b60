import assert from "node:assert/strict";
import { test } from "node:test";
import type { Exchange } from "./exchange.ts";
import { Upload, Uploads } from "./uploads.ts";

function setUp() {
  const timers: (() => void)[] = [];
  const uploads = new Uploads(100, { after: (_ms, run) => (timers.push(run), () => {}) });
  const begin = (bytes: number) => {
    const client = { isRead: true, isRefused: false };
    const exchange = { pause: () => (client.isRead = false), resume: () => (client.isRead = true) };
    const host = { uploads, later: (step: () => void) => step() };
    const upload = new Upload(
      host,
      exchange as unknown as Exchange,
      () => (client.isRefused = true),
    );
    upload.reserve(bytes);
    return Object.assign(client, { upload });
  };
  return { uploads, begin, second: () => timers.splice(0).forEach((run) => run()) };
}

test("uploads beyond the limit are not read until others are answered, and a short one passes", () => {
  const { uploads, begin } = setUp();
  const all = [90, 90, 90, 90, 90, 20].map(begin);
  const order: number[] = [];
  while (order.length < all.length) {
    const reading = all.filter(({ isRead }, at) => isRead && !order.includes(at));
    assert.equal(reading.length, 1);
    order.push(all.indexOf(reading[0]!));
    reading[0]!.upload.release();
  }
  assert.ok(order.indexOf(5) <= 3, String(order));
  assert.deepEqual([uploads.reservedBytes, uploads.isAwaited], [0, false]);
});

test("a silent upload makes way, and is refused only when too many are silent", () => {
  const { uploads, begin, second } = setUp();
  const all = [100, 100, 100, 100].map(begin);
  for (let at = 0; at < 10; at++) {
    all[2]!.upload.progress();
    second();
  }
  assert.deepEqual(
    all.map(({ isRead, isRefused }) => (isRefused ? "refused" : isRead ? "read" : "waits")),
    ["read", "refused", "read", "waits"],
  );
  for (const { upload } of all) upload.release();
  assert.deepEqual([uploads.reservedBytes, uploads.overdueBytes], [0, 0]);
});
