import assert from "node:assert/strict";
import { test } from "node:test";
import { parentDirectory } from "./disk.ts";

test("a path's parent is found by the system's separators, and a root is its own parent", () => {
  const posix = { "/a/b/": "/a", "/a": "/", "/": "/", a: ".", "a\\b": "." };
  for (const [path, parent] of Object.entries(posix)) assert.equal(parentDirectory(path), parent);
  const windows = { "C:\\a\\b/c": "C:\\a\\b", "C:\\a": "C:\\", "C:\\": "C:\\", "a\\b\\": "a" };
  for (const [path, parent] of Object.entries(windows)) {
    assert.equal(parentDirectory(path, "win32"), parent);
  }
});
