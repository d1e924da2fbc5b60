import assert from "node:assert/strict";
import { test } from "node:test";
import type { Source } from "./layers.ts";
import { processesOf, replacedAmong, type StoredStatus } from "./processes.ts";
import { encodeStatus, nameOfHost, type Status, whyCannotReport } from "./status.ts";

const status: Status = {
  kind: "file",
  name: "prod/web1",
  host: "web1",
  file: "/etc/app.env",
  prefixes: ["prod/"],
  keyHashes: [],
  format: "env",
  separator: "/",
  keepsCase: false,
  revision: 7,
  contentRevision: 5,
  keyCounts: [1],
  stale: null,
  reloadFailed: false,
  cluster: "1",
  stopped: false,
};

function stored(path: string, text: string, revision = 8): StoredStatus {
  const key = `_quorate/delivery/${path}`;
  return {
    key,
    bytes: Buffer.from(text),
    lease: 1n,
    createRevision: revision,
    modRevision: revision,
  };
}

const changed = (fields: object): string => JSON.stringify({ version: 2, ...status, ...fields });
const running = (text: string, folder = "prod/web1/") =>
  processesOf([stored(`${folder}~status/1`, text), stored(`${folder}~alive/1`, "")]);

test("a status is read back, also with a field or a code that a later version has added", () => {
  assert.partialDeepStrictEqual(running(encodeStatus(status)).processes, [
    { status, life: "running" },
  ]);
  assert.equal(running(changed({ more: 1, stale: "new-code" })).processes.length, 1);
  assert.deepEqual(running(changed({}), "+shop/prod/").processes[0]!.environment, {
    app: "shop",
    env: "prod",
  });
});

test("a running process whose status is wrong or missing is unknown", () => {
  const wrong = [
    { version: 3 },
    { name: "other" },
    { revision: 8 },
    { revision: -1 },
    { prefixes: [1] },
    { separator: "" },
  ];
  for (const text of [
    "",
    "[]",
    "null",
    changed({ host: "x".repeat(70_000) }),
    ...wrong.map(changed),
  ]) {
    const { processes, unknown } = running(text);
    assert.deepEqual([processes.length, unknown.length], [0, 1], text.slice(0, 200));
  }
  assert.equal(processesOf([stored("web/~alive/1", "")]).unknown.length, 1);
  const copy = { ...stored("prod/web1/~status/1", changed({})), lease: 0n };
  assert.deepEqual(processesOf([copy]), { processes: [], unknown: [] });
});

test("a restart replaces its predecessor only once it has delivered something", () => {
  const replacedBy = (fields: object): number => {
    const keys = [
      stored("prod/web1/~status/1", changed({})),
      stored("prod/web1/~status/2", changed(fields), 9),
    ];
    return replacedAmong(processesOf(keys).processes).size;
  };
  assert.deepEqual(
    [{}, { revision: 0 }, { host: "web2" }, { file: "/b" }].map(replacedBy),
    [1, 0, 0, 0],
  );
});

test("a machine cannot report under a bad name, or on the statuses themselves", () => {
  const prefix = (key: string): Source => ({ kind: "prefix", key, isOptional: false });
  const why = (name: string, key = "prod/") => whyCannotReport(name, [prefix(key)], "--report");
  for (const name of ["", "a b", "/a", "a//b", "a~", "+a", "x".repeat(129)])
    assert.match(why(name)!, /needs a name/);
  for (const key of ["_quorate/", "_quorate/delivery/a/"])
    assert.match(why("web", key)!, /another update/);
  assert.match(why("web", `${"x".repeat(9000)}/`)!, /8 KiB/);
  assert.equal(why(nameOfHost("Ann’s laptop")), undefined);
});
