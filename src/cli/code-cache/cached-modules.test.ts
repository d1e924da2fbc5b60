import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { CachedModules } from "./cached-modules.ts";

test("scripts load each other once and keep their line numbers, with or without a cache", (context) => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-modules-"));
  context.after(() => rmSync(folder, { recursive: true }));
  const main = [
    'exports.unit = require("./part.js").unit;',
    'exports.isShared = require("./part.js") === require("./part.js");',
    'exports.name = require("node:path").basename(__filename);',
    String.raw`exports.line = /main\.js:(\d+)/.exec(new Error().stack)[1];`,
  ];
  writeFileSync(join(folder, "main.js"), main.join("\n"));
  // The last text is as long as the first, so only the checksum tells them apart.
  for (const unit of ["µs", "µs", "µm"]) {
    writeFileSync(join(folder, "part.js"), `exports.unit = "${unit}";`);
    const modules = new CachedModules(folder, join(folder, "cache"));
    const expected = { unit, isShared: true, name: "main.js", line: "4" };
    assert.deepEqual(modules.load("./main.js"), expected);
    while (modules.saveNext());
    assert.equal(readdirSync(join(folder, "cache")).length, 2);
  }
});
