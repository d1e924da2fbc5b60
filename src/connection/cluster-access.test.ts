import assert from "node:assert/strict";
import { test } from "node:test";
import { accessAt, connectWith } from "./cluster-access.ts";

const [secure, plain] = ["https://127.0.0.1:1", "http://127.0.0.1:2"];
const access = {
  endpoints: [secure],
  tls: { cert: "", key: "", cacert: "missing.crt", serverName: "", skipsVerification: false },
  login: { username: "", password: "", token: "" },
  commandTimeoutMs: 1,
};

test("a missing certificate is reported by its path", () => {
  assert.throws(() => connectWith(access), {
    name: "OperationError",
    message: /^cannot read .*missing\.crt/,
  });
});

test("TLS flags are refused with a given endpoint in plain text", () => {
  assert.throws(() => connectWith({ ...access, endpoints: [secure, plain] }), {
    name: "OperationError",
    message: /:2 is not encrypted.*--cacert/,
  });
});

test("of the URLs that members advertise, the encrypted ones are preferred", () => {
  assert.deepEqual(accessAt(access, [plain, secure]), access);
  assert.deepEqual(accessAt(access, [plain]), { ...access, endpoints: [plain], tls: undefined });
});
