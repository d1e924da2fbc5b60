import assert from "node:assert/strict";
import { test } from "node:test";
import type { Reading } from "../../settings/index.ts";
import type { RenderOptions } from "./formats.ts";
import { defaults, type Keys } from "./rendered.fixture.ts";
import { refusalByMachine, reportedOptionsOf } from "./reported.ts";

function kindOf(keys: Keys, options: Partial<RenderOptions>, status: Partial<Reading> = {}) {
  const reported = reportedOptionsOf({ ...defaults, format: "env", ...options });
  const layer = Object.entries(keys).map(([name, value]) => ({
    key: Buffer.from(`p/${name}`),
    name: Buffer.from(name),
    value: Buffer.from(value),
  }));
  const reading = { prefixes: ["p/"], keyHashes: [], ...reported, ...status };
  return refusalByMachine(reading, [layer]).kind;
}

test("a status tells which values its machine refuses", () => {
  const keys = { "db/password": "pa$word", port: "1" };
  assert.equal(kindOf(keys, {}), "refused");
  assert.equal(kindOf(keys, { format: "json" }), "accepted");
  assert.equal(kindOf(keys, { refusesExpansion: false }), "accepted");
  assert.equal(kindOf(keys, { allowed: ["PORT"] }), "accepted");
  assert.equal(kindOf(keys, { allowed: ["APP_DB_*"], envPrefix: "APP_" }), "refused");
  assert.equal(kindOf(keys, { allowed: ["OTHER"] }), "refused");
  assert.equal(kindOf(keys, {}, { isEnvironment: true }), "accepted");
  assert.equal(kindOf(keys, {}, { allowHashes: null }), "doubtful");
  assert.equal(kindOf(keys, {}, { format: "later" }), "unknown");
  assert.equal(kindOf({ path: "/bin" }, {}), "refused");
  assert.equal(kindOf({ path: "/bin" }, { allowedRuntime: ["PATH"] }), "accepted");
});
