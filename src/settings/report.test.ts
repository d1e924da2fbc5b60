import assert from "node:assert/strict";
import { test } from "node:test";
import type { Source } from "./layers.ts";
import { decodeReport, encodeReport, rendererOf, type Report, whyCannotReport } from "./report.ts";

const place = { name: "prod/web1", host: "web1", file: "/etc/app.env" };
const prefix = (key: string): Source => ({ kind: "prefix", key, isOptional: false });
const report: Report = {
  ...rendererOf(place, [prefix("prod/")]),
  revision: 7,
  contentRevision: 5,
  stale: null,
  reloadFailed: false,
  stopped: false,
};

const decode = (text: string, stored = {}): Report | undefined =>
  decodeReport({
    keyBytes: Buffer.from("_quorate/delivery/prod/web1/1f"),
    bytes: Buffer.from(text, "latin1"),
    lease: 1n,
    modRevision: 8,
    ...stored,
  });
const changed = (fields: object): string => JSON.stringify({ version: 1, ...report, ...fields });

test("a report is read back, also with a field or a code that a later version has added", () => {
  assert.deepEqual(decode(encodeReport(report)), { version: 1, ...report });
  assert.equal(decode(changed({ more: 1, stale: "new-code" }))?.revision, 7);
});

test("malformed text is not a report", () => {
  const wrongFields = [
    ...Object.keys(report).flatMap((name) => [{ [name]: undefined }, { [name]: {} }]),
    { version: 2 },
    { revision: "7" },
    { revision: -1 },
    { revision: 1.5 },
    { prefixes: [1] },
    { prefixes: ["prod/", ""] },
    { host: "x".repeat(17_000) },
    { separator: "" },
    { keyCounts: [-1] },
    { host: "\xff" },
  ];
  for (const text of ["", "null", "7", "[]", "{", ...wrongFields.map(changed)])
    assert.equal(decode(text), undefined, text);
});

test("a report needs a lease, the name in its key, and a revision that existed", () => {
  assert.equal(decode(changed({}), { lease: 0n }), undefined);
  assert.equal(decode(changed({ name: "prod/web2" })), undefined);
  assert.equal(decode(changed({ revision: 8 })), undefined);
});

test("a report does not name the key of the format raw", () => {
  const renderer = rendererOf(place, [{ kind: "key", key: "web/secret", isOptional: false }]);
  assert.doesNotMatch(JSON.stringify(renderer), /secret/);
});

test("sources that could contain a report are refused, and their neighbours are not", () => {
  const why = (sources: Source[], name = "web1") =>
    whyCannotReport(rendererOf({ ...place, name }, sources), sources);
  for (const key of ["_", "_quorate/", "_quorate/delivery/", "_quorate/delivery/other/"])
    assert.match(why([prefix("prod/"), prefix(key)])!, /would cause another update/);
  for (const key of ["/", "_quorate/other/", "__"]) assert.equal(why([prefix(key)]), undefined);
  assert.equal(why([{ kind: "key", key: "_quorate", isOptional: false }]), undefined);
  for (const name of ["", "a b", "a/", "/a", "a//b", "a\n", "x".repeat(129)])
    assert.match(why([prefix("prod/")], name)!, /needs a name/);
  assert.equal(why([prefix("prod/")], "eu-1/ip-10-0-0-1.ec2.internal:app_2"), undefined);
  assert.match(why([prefix(`${"x".repeat(8100)}/`)])!, /8 KiB/);
});
