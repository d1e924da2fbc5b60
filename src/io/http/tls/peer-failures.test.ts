import assert from "node:assert/strict";
import { test } from "node:test";
import { CertificateError } from "../../x509/index.ts";
import { PeerFailures } from "./peer-failures.ts";

const rejection = (remoteAddress: string, error: Error) => ({
  error,
  remoteAddress,
  serverName: "",
  names: undefined,
  isEof: false,
});

test("a dead peer and a caller without a certificate do not count as failed handshakes", () => {
  const failures = new PeerFailures(() => 0);
  failures.noteDial("a", Object.assign(new Error("refused"), { code: "ECONNREFUSED" }));
  failures.noteRejection(rejection("b:1", new Error("tls: client didn't provide a certificate")));
  assert.deepEqual([failures.count, failures.recent], [0, []]);
});

test("only the newest hosts are kept, and only for a while", () => {
  let nowMs = 0;
  const failures = new PeerFailures(() => nowMs);
  for (let host = 0; host < 40; host++)
    failures.noteRejection(rejection(`h${host}:1`, new CertificateError("x".repeat(999))));
  assert.deepEqual([failures.count, failures.recent.length], [40, 16]);
  assert.deepEqual([failures.recent[0]!.host, failures.recent[0]!.reason.length], ["h24", 200]);
  nowMs = 15_000;
  assert.deepEqual(failures.recent, []);
});
