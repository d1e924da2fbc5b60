import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describeDifference, replay, type ScenarioKind } from "./replay.ts";

/** Replays every scenario of a folder, and returns how many there are. Fails at the first difference. */
export function replayFolder(kind: ScenarioKind, folder: string): number {
  const names = readdirSync(folder).filter((name) => name.endsWith(".txt"));
  for (const name of names) {
    const { count, differences } = replay(kind, readFileSync(join(folder, name), "utf8"));
    assert.ok(count > 0, `${name} has no directive`);
    const [first] = differences;
    if (first !== undefined) assert.fail(describeDifference(join(kind, name), first));
  }
  return names.length;
}
