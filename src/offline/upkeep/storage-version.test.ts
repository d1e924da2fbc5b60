import assert from "node:assert/strict";
import { test } from "node:test";
import { messageDescriptors } from "../../core/proto/index.ts";
import { parseVersion } from "../../base/index.ts";
import { isLess, stepsBetween, versionText } from "./storage-version.ts";

const steps = (from: string, to: string): string[] =>
  stepsBetween(parseVersion(from)!, parseVersion(to)!).map(versionText);

test("a database goes through every version between two, up and down", () => {
  assert.deepEqual(steps("3.5.0", "3.7.0"), ["3.6.0", "3.7.0"]);
  assert.deepEqual(steps("3.7.0", "3.5.0"), ["3.6.0", "3.5.0"]);
  assert.deepEqual(steps("3.6.4", "3.6.0"), []);
});

test("a migration to an unknown version is refused", () => {
  assert.throws(() => steps("3.7.0", "3.8.0"), { message: 'version "3.8.0" is not supported' });
  assert.throws(() => steps("3.8.0", "3.7.0"), { message: 'version "3.8.0" is not supported' });
  assert.throws(() => steps("3.7.0", "4.0.0"), /changing major storage version/);
});

test("no field inside a logged request is newer than the oldest target, 3.5", () => {
  const target = parseVersion("3.5.0")!;
  const isNewer = (since: string): boolean => isLess(target, parseVersion(`${since}.0`)!);
  const seen = new Set<string>();
  const newer: string[] = [];
  const visit = (name: string): void => {
    const message = messageDescriptors[name];
    if (message === undefined || seen.has(name)) return;
    seen.add(name);
    for (const field of message.fields) {
      if (isNewer(field.since)) newer.push(field.name);
      visit(field.type);
    }
  };
  visit("etcdserverpb.InternalRaftRequest");
  assert.ok(seen.size > 20);
  assert.deepEqual(newer, ["downgrade_version_test"]);
});
