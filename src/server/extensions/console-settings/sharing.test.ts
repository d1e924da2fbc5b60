import assert from "node:assert/strict";
import { test } from "node:test";
import { readSharing } from "./sharing.ts";

const flags = { listen: "--l", url: "--u", certFile: "--c", keyFile: "--k", proxies: "--p" };
const none = { listen: "", url: "", certFile: "", keyFile: "", proxies: "" };
const proxied = {
  ...none,
  listen: "[::]:80",
  url: "HTTPS://Config.example:443/",
  proxies: "10.0.0.0/8, ::1",
};

test("a URL is read as a browser would send it, and without one nothing is shared", () => {
  assert.equal(readSharing({ ...none, listen: "2378" }, flags), undefined);
  assert.deepEqual(readSharing(proxied, flags), {
    address: { host: "[::]", port: 80 },
    sharing: {
      origin: "https://config.example",
      tls: undefined,
      trustedProxies: ["10.0.0.0/8", "::1"],
    },
  });
});

test("settings that are incomplete or unsafe are refused with their flag", () => {
  const cases = [
    [{ url: "" }, /--p needs --u/],
    [{ url: "http://config.example" }, /--u must be an https URL/],
    [{ url: "https://example.com/console" }, /without a path/],
    [{ listen: "" }, /needs --l with an address/],
    [{ proxies: "" }, /without TLS/],
    [{ proxies: "proxy.example" }, /--p expects IP addresses/],
    [{ proxies: "10.0.0.0/33" }, /--p expects IP addresses/],
    [{ certFile: "a.crt" }, /both --c and --k/],
  ] as const;
  for (const [change, message] of cases)
    assert.throws(() => readSharing({ ...proxied, ...change }, flags), message);
});
