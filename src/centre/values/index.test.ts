import assert from "node:assert/strict";
import { test } from "node:test";
import { parse } from "yaml";
import { escapeBytes } from "../../io/text/index.ts";
import {
  bytesOfDraft,
  csvLine,
  difference,
  draftOf,
  formatted,
  summarizeValue,
  unescaped,
} from "./index.ts";
import { fc } from "../../../test/support/fast-check.ts";

const bytes = (text: string): Buffer => Buffer.from(text);

test("any key and any value come back from the page unchanged", () => {
  const tricky = fc.string({
    unit: fc.constantFrom("\\", "n", "x41", "u{41}", "\r", "\n", "\ufeff", "\0", "🔑"),
  });
  fc.assert(
    fc.property(fc.oneof(fc.uint8Array(), tricky.map(bytes)), (stored) => {
      assert.deepEqual([...unescaped(escapeBytes(stored))], [...stored]);
      assert.deepEqual([...bytesOfDraft(draftOf(stored))], [...stored]);
      for (const encoding of ["escaped", "hex"] as const)
        assert.deepEqual([...bytesOfDraft(draftOf(stored, encoding))], [...stored]);
    }),
  );
  assert.throws(() => draftOf(Uint8Array.of(255), "text"), /not UTF-8/);
  assert.throws(() => bytesOfDraft({ encoding: "hex", text: "abc" }), /two digits/);
});

test("JSON keeps its large numbers, its order and its strings", () => {
  const value = bytes('\ufeff{"b":12345678901234567890,\r\n"1":["true"," {,\\" "]}');
  assert.equal(
    formatted(value).text,
    '{\n  "b": 12345678901234567890,\n  "1": [\n    "true",\n    " {,\\" "\n  ]\n}',
  );
  assert.match(formatted(value, "YAML").text, /b: 12345678901234567890\n"1":\n {2}- "true"\n/);
  assert.deepEqual(formatted(Uint8Array.of(255)).formats, ["Hex"]);
  assert.equal(formatted(bytes("[".repeat(5000) + "]".repeat(5000))).format, "JSON");
});

test("a difference shows even where it is invisible", () => {
  const marks = (before: string, after: string): string[] =>
    difference(bytes(before), bytes(after), "brief").map(({ parts }) => parts[1]);
  assert.deepEqual(marks('{"a":1,"b":250}', '{"a":1,"b":200}'), ["250", "200"]);
  assert.deepEqual(marks("on\n", "on\r\n"), ["on", String.raw`on\r`]);
  assert.deepEqual(marks("[1,2]", "[1, 2]"), ["2", " 2"]);
  assert.deepEqual(marks("🔑", "🔒"), ["🔑", "🔒"]);
  assert.deepEqual(marks("same", "same"), []);
});

const shown = (before: string | undefined, after: string): string[] =>
  difference(before === undefined ? undefined : bytes(before), bytes(after), "brief").map(
    ({ parts }) => parts.join(""),
  );

test("JSON is shown as stored where indenting it would hide white space", () => {
  for (const [before, after] of [
    ['["a","b"]', '["a","b", "c"]'],
    ['["a"]', '["a", "b"]'],
    ['["a", "b"]', '["a", "c"]'],
    ['{"a":1}', '{"a":1, "b":2}'],
    ['{"a":1}', ' {"a":2}'],
  ] as const)
    assert.deepEqual(shown(before, after), [before, after]);
  assert.deepEqual(shown('{"a":1}', '{"a":2}\n'), ['{"a":1}', String.raw`{"a":2}\n`]);
  assert.deepEqual(shown(undefined, '["a", "b"]'), ['["a", "b"]']);
  assert.deepEqual(shown(undefined, "false\n"), [String.raw`false\n`]);
  assert.equal(shown(String.raw`a\n`, "a\n").length, 2);
  assert.equal(formatted(bytes('["a", "b"]')).format, "Text");
});

test("a change from one usual layout of JSON to another is named", () => {
  assert.deepEqual(shown('{"a":1,"b":1}', '{"a": 1, "b": 2}'), [
    "the white space differs too: compact → one line with spaces",
    '  "b": 1',
    '  "b": 2',
  ]);
});

test("JSON whose layout stays the same is compared field by field", () => {
  for (const layout of ['{"a":"x, y","b":#}', '{"a": "x,y", "b": #}\n'])
    assert.deepEqual(shown(layout.replace("#", "1"), layout.replace("#", "2")), [
      '  "b": 1',
      '  "b": 2',
    ]);
});

test("a Kubernetes object is shown with the names of its fields", () => {
  const field = (number: number, ...parts: (string | Buffer)[]): Buffer => {
    const body = Buffer.concat(parts.map((part) => Buffer.from(part)));
    return Buffer.concat([Buffer.of(number * 8 + 2, body.length), body]);
  };
  const metadata = field(
    1,
    field(1, "web"),
    field(2, ""),
    field(11, field(1, "app"), field(2, "shop")),
  );
  const spec = field(2, Buffer.of(8, 0), field(3, field(2, field(2, field(2, "nginx")))));
  const stored = Buffer.concat([
    bytes("k8s\0"),
    field(1, field(1, "apps/v1"), field(2, "Deployment")),
    field(2, metadata, spec),
  ]);
  assert.deepEqual(parse(formatted(stored).text), {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name: "web", labels: { app: "shop" } },
    spec: { replicas: 0, template: { spec: { containers: [{ image: "nginx" }] } } },
  });
  const newer = Buffer.from(stored.toString("latin1").replace("nginx", "caddy"), "latin1");
  assert.equal(
    summarizeValue(newer, stored),
    "Deployment web: spec.template.spec.containers[0].image=caddy",
  );
  assert.notEqual(formatted(stored.subarray(0, -1)).format, "Kubernetes");
});

test("a CSV cell is never a formula", () => {
  assert.equal(
    csvLine(["=1", " +1", "@a", "-1", 'a,"b"']),
    `"'=1","' +1","'@a","'-1","a,""b"""\r\n`,
  );
});

test("YAML keeps stored quotes, and quotes what YAML 1.1 would misread", () => {
  const stored = `enabled: "no"\ncountry: 'NO'\nbare: no\n`;
  assert.equal(formatted(bytes(stored), "YAML").text, stored);
  assert.equal(
    formatted(bytes('{"a":"yes","b":"1:20","c":"x"}'), "YAML").text,
    'a: "yes"\nb: "1:20"\nc: x\n',
  );
});

test("managedFields are folded, and shown where nothing else differs", () => {
  const objectBy = (manager: string): Buffer =>
    bytes(
      JSON.stringify({
        apiVersion: "a/v1",
        kind: "Cart",
        metadata: { uid: "1", managedFields: [{ manager }] },
        on: "yes",
      }),
    );
  const { text } = formatted(objectBy("helm"));
  assert.match(text, /# managedFields are folded/);
  assert.deepEqual(parse(text, { version: "1.1" }), {
    apiVersion: "a/v1",
    kind: "Cart",
    metadata: { uid: "1" },
    on: "yes",
  });
  assert.deepEqual(
    difference(objectBy("helm"), objectBy("kubectl"), "brief").map(({ parts }) => parts[1]),
    ["helm", "kubectl"],
  );
});

test("a key that is not UTF-8 keeps its readable parts", () => {
  const key = Buffer.concat([
    bytes("配置/a\\b\u202e"),
    Buffer.from("\xff\0\xed\xa0\x80/c", "latin1"),
  ]);
  assert.equal(escapeBytes(key), String.raw`配置/a\\b\u{202e}\xff\x00\xed\xa0\x80/c`);
});

test("what is readable in a value stays readable", () => {
  assert.equal(
    summarizeValue(Buffer.from("\xff\x01name=web\0", "latin1")),
    String.raw`\xff\x01name=web\x00`,
  );
  for (const text of ["👩\u200d💻", "می\u200cخواهم"])
    assert.equal(formatted(bytes(text)).text, text);
  assert.equal(escapeBytes(bytes("a\u200db")), String.raw`a\u{200d}b`);
  assert.deepEqual(difference(undefined, bytes("a\nb\n"), "brief"), [
    { kind: "added", parts: ["a", "", ""] },
    { kind: "added", parts: ["b", "", ""] },
  ]);
  assert.equal(difference(bytes("a"), bytes("a\n"), "brief")[1]?.parts.join(""), String.raw`a\n`);
});

test("a brief difference names the YAML fields that enclose each change", () => {
  const yaml = (timeout: number) =>
    bytes(
      `app:\n  db:\n    # seconds\n    timeout: ${timeout}\n  cache:\n    size: 5\n    timeout: ${timeout}\n`,
    );
  assert.deepEqual(
    difference(yaml(1), yaml(2), "brief").map(({ parts }) => parts.join("").trim()),
    ["app: db:", "timeout: 1", "timeout: 2", "app: cache:", "timeout: 1", "timeout: 2"],
  );
});
