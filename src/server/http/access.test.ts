import assert from "node:assert/strict";
import { test } from "node:test";
import { silentLog } from "../../io/host/index.ts";
import type { IncomingMessage, ServerResponse } from "../../io/http/index.ts";
import { AccessController, type AccessOptions, setFields } from "./access.ts";

/** Returns the response to a request without TLS, and the headers that were set for it. */
function ask(options: Partial<AccessOptions>, headers: Record<string, string>, method = "GET") {
  const access = new AccessController({
    corsOrigins: [],
    hostWhitelist: [],
    log: silentLog,
    ...options,
  });
  const seen = new Map<string, unknown>();
  let body = "";
  const response = {
    statusCode: 0,
    setHeader: (name: string, value: unknown) => seen.set(name, value),
    end: (text = "") => (body = String(text)),
  };
  const request = { method, url: "/v3/kv/range", headers, socket: {} };
  const fields = access.admit(
    request as unknown as IncomingMessage,
    response as unknown as ServerResponse,
  );
  setFields(response as unknown as ServerResponse, fields ?? []);
  return { isAdmitted: fields !== undefined, status: response.statusCode, body, seen };
}

test("an unknown host name is rejected with etcd's text, to prevent DNS rebinding", () => {
  const hostWhitelist = ["ours.example", "10.0.0.1"];
  for (const host of ["ours.example", "ours.example:2379", "10.0.0.1:2379"]) {
    assert.ok(ask({ hostWhitelist }, { host }).isAdmitted, host);
  }
  for (const host of ["evil.example", "evil.example:2379", "ours.example.evil", ""]) {
    const { isAdmitted, status, body } = ask({ hostWhitelist }, { host });
    assert.deepEqual([isAdmitted, status], [false, 421], host);
    assert.match(body, /CVE-2018-5702/);
  }
  assert.ok(ask({ hostWhitelist: ["*"] }, { host: "any" }).isAdmitted);
});

test("only allowed origins get CORS headers, and a preflight is answered at once", () => {
  const corsOrigins = ["https://ours.example"];
  const name = "Access-Control-Allow-Origin";
  const ours = ask({ corsOrigins }, { origin: "https://ours.example" });
  assert.equal(ours.seen.get(name), "https://ours.example");
  const evil = ask({ corsOrigins }, { origin: "https://evil.example" });
  assert.deepEqual([evil.isAdmitted, evil.seen.has(name)], [true, false]);
  const preflight = ask({ corsOrigins }, { origin: "https://ours.example" }, "OPTIONS");
  assert.deepEqual([preflight.isAdmitted, preflight.status], [false, 200]);
});

test("a client without a certificate has no common name, so the gateway admits it", () => {
  assert.ok(ask({ knowsByCertificate: () => true }, { host: "a" }).isAdmitted);
});

test("with no origin allowed, a page's request is refused, and a program's is not", () => {
  const options = { refusesOrigins: true, ownHosts: ["db.example.com"] };
  const statusOf = (host: string, origin?: string): number =>
    ask(options, origin === undefined ? { host } : { host, origin }, "POST").status;
  for (const origin of ["https://example.org", "http://localhost:3000", "null"])
    assert.equal(statusOf("localhost:2379", origin), 403, origin);
  assert.equal(statusOf("rebound.example.org:2379", "http://rebound.example.org:2379"), 403);
  assert.notEqual(statusOf("alias.example.org:2379"), 403);
  for (const host of ["localhost:2379", "10.0.0.1:2379", "[::1]:2379", "db.example.com:2379"])
    assert.notEqual(statusOf(host, `http://${host}`), 403, host);
});

test("allowing one page allows no other, and its default port may be left out", () => {
  const from = (origin: string, ...corsOrigins: string[]) =>
    ask({ refusesOrigins: true, corsOrigins }, { host: "localhost:2379", origin }, "POST");
  const listed = ["https://UI.example:443", "http://ui.example:80", "http://dev.example:443"];
  for (const origin of ["https://ui.example", "http://ui.example", "http://dev.example:443"])
    assert.equal(from(origin, ...listed).seen.get("Access-Control-Allow-Origin"), origin);
  for (const origin of ["https://other.example", "http://dev.example", "null"])
    assert.equal(from(origin, ...listed).status, 403, origin);
  assert.ok(from("https://other.example", "*").isAdmitted);
});
