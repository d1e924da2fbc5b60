import assert from "node:assert/strict";
import { test } from "node:test";
import { peerUrls } from "./go-url.ts";

test("a peer URL passes only if Go's members can read it, because they would panic", () => {
  assert.deepEqual(peerUrls([" http://h:1\u0085"]), ["http://h:1"]);
  assert.deepEqual(peerUrls(["http://h:1#%20"]), ["http://h:1#%20"]);
  for (const url of ["\ufeffhttp://h:1", "http://h:1\ufeff", "http://h:1#%zz"])
    assert.equal(peerUrls([url]), undefined, url);
});
