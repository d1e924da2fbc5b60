import assert from "node:assert/strict";
import { test } from "node:test";
import { hexOf } from "../../../base/index.ts";
import { makeWatchResponse } from "../../../core/proto/index.ts";
import { watchView } from "./key-value.ts";
import { loadDescriptions, render } from "./view.ts";

test("a watch response as protobuf has no watch id, as in Go's etcdctl", async () => {
  await loadDescriptions();
  const style = { format: "protobuf", isHex: false } as const;
  const response = makeWatchResponse({ watchId: 1, compactRevision: 7 });
  assert.equal(hexOf(render(watchView, response, style)), "2807");
});
