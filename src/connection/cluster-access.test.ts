import assert from "node:assert/strict";
import { test } from "node:test";
import { connectWith } from "./cluster-access.ts";

test("a missing certificate is reported by its path", () => {
  const tls = {
    cert: "",
    key: "",
    cacert: "missing.crt",
    serverName: "",
    skipsVerification: false,
  };
  const login = { username: "", password: "", token: "" };
  assert.throws(
    () => connectWith({ endpoints: ["https://127.0.0.1:1"], tls, login, commandTimeoutMs: 1 }),
    { name: "OperationError", message: /^cannot read .*missing\.crt/ },
  );
});
