import assert from "node:assert/strict";
import { test } from "node:test";
import { httpUrlOf, parseEndpoint, parseEndpoints } from "./endpoint.ts";
import { redactLogins, redactSplitLogins } from "./redact-logins.ts";

test("only the scheme, host and port of an endpoint count, and an empty host is this machine", () => {
  const urls = {
    ":2379": "http://127.0.0.1:2379",
    "https://:2379": "https://127.0.0.1:2379",
    "HTTP://a:1/v3?b#c": "http://a:1",
    "http://ann:p%40ss@a:1//": "http://a:1",
    "https://[127.0.0.1]:2379": "https://127.0.0.1:2379",
    "http://[fe80::1%25eth0]:1": "http://[fe80::1%eth0]:1",
    "[::1]:02379": "http://[::1]:2379",
    "https://a/v3": "https://a",
    "unix:///run/a@b": "unix:///run/a@b",
  };
  for (const [text, url] of Object.entries(urls)) {
    assert.equal(httpUrlOf(parseEndpoint(text), false), url, text);
  }
  assert.equal(httpUrlOf(parseEndpoint("a:1"), true), "https://a:1");
  assert.equal(httpUrlOf(parseEndpoint("http://a:1"), true), "http://a:1");
});

test("an endpoint keeps its spelling, unless that contains a login", () => {
  assert.equal(parseEndpoint("http://:2379/v3").text, "http://:2379/v3");
  assert.equal(parseEndpoint("http://ann:secret@a:1/v3").text, "http://a:1");
});

test("the error for an invalid endpoint contains no password, however that is written", () => {
  const texts = ["ann:secret@a:1", "ftp://ann:secret@a:1", "http://ann:se/cr@et@a:1"];
  const errors = ["<redacted>@a:1", "ftp://<redacted>@a:1", "http://<redacted>@a:1"];
  for (const [at, text] of texts.entries()) {
    assert.throws(() => parseEndpoint(text), { message: `invalid endpoint "${errors[at]}"` });
  }
});

test("no piece of a password is shown if its commas split the endpoint", () => {
  const message = 'invalid endpoint "<redacted>@a:1"';
  for (const login of ["http://ann:se,cret", "ann:se,cr,et", "https://ann:,s:e,c@r,et"]) {
    assert.throws(() => parseEndpoints(`${login}@a:1`.split(",")), { message });
    assert.equal(redactLogins(`b:1,${login}@a:1,c:1`), "b:1,<redacted>@a:1,c:1");
    assert.doesNotMatch(redactLogins(`[${login}@a:1]`), /ann|se|et/);
  }
});

test("a valid endpoint is not taken for a piece of a password", () => {
  for (const text of [
    "a:1",
    ":1/v@3",
    "[::1]:1",
    "http://a",
    "http://[::1]",
    "http://u:p@a",
    "unix:@a",
    "unix:a",
  ])
    assert.deepEqual(redactSplitLogins(["b:x", text, "y@c:1"]), ["b:x", text, "<redacted>@c:1"]);
});

test("a list needs one valid endpoint, and its other items are reported unless they are empty", () => {
  const problems: string[] = [];
  const texts = ["", "a", "b:1", "http://", "constructor://c:1", "::1:2379"];
  const endpoints = parseEndpoints(texts, (problem) => problems.push(problem));
  assert.deepEqual(endpoints, [parseEndpoint("b:1")]);
  assert.equal(problems.length, 4);
  assert.throws(() => parseEndpoints(["", "a"]), { message: 'invalid endpoint "a"' });
  assert.throws(() => parseEndpoints([]), /no available endpoints/);
});
