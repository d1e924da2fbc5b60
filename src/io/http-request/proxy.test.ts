import assert from "node:assert/strict";
import { test } from "node:test";
import { proxyFor } from "./proxy.ts";

const proxyOf = (url: string, environment: Record<string, string>): string | undefined =>
  proxyFor(new URL(url), environment)?.origin;

test("NO_PROXY has domains, addresses, subnets and ports", () => {
  const cases: [exceptions: string, direct: string[], proxied: string[]][] = [
    ["", ["localhost", "127.0.0.1:8443", "[::1]"], ["example.com"]],
    ["*", ["example.com", "10.0.0.1"], []],
    ["other, Example.com", ["example.com", "id.example.com:8443"], ["anexample.com"]],
    [".example.com,*.local", ["id.example.com", "a.svc.local"], ["example.com", "local"]],
    ["example.com:443 [fd00::1]:8443", ["example.com", "[fd00::1]:8443"], ["example.com:8443"]],
    ["10.0.0.0/8,fd00::/8", ["10.1.2.3", "[fd00::2]"], ["11.0.0.1", "example.com"]],
    ["10.0.0.1,fd00:0::1", ["10.0.0.1", "[fd00::1]"], ["10.0.0.11", "[fd00::2]"]],
    [",10.0.0.0/99,/,:1,", [], ["10.0.0.1", "example.com"]],
  ];
  for (const [NO_PROXY, direct, proxied] of cases) {
    const isDirect = (host: string): boolean =>
      proxyOf(`https://${host}/`, { HTTPS_PROXY: "proxy:3128", NO_PROXY }) === undefined;
    assert.deepEqual([...direct, ...proxied].filter(isDirect), direct, NO_PROXY);
  }
});

test("only HTTPS_PROXY counts, in either case, and only for https", () => {
  const url = "https://example.com/";
  assert.equal(proxyOf(url, { https_proxy: "proxy:3128" }), "http://proxy:3128");
  assert.equal(proxyOf(url, { https_proxy: "proxy", no_proxy: "example.com" }), undefined);
  assert.equal(proxyOf(url, { HTTP_PROXY: "proxy", ALL_PROXY: "proxy" }), undefined);
  assert.equal(proxyOf("http://example.com/", { HTTPS_PROXY: "proxy" }), undefined);
});

test("a proxy that cannot be used is refused, without showing its password", () => {
  for (const HTTPS_PROXY of ["socks5://ann:s3cr3t@proxy", "http://ann:s3cr3t@proxy:port"])
    assert.throws(
      () => proxyOf("https://example.com/", { HTTPS_PROXY }),
      ({ message }: Error) => message.startsWith("HTTPS_PROXY must") && !message.includes("s3cr3t"),
    );
});
