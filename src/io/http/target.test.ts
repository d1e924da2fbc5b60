import assert from "node:assert/strict";
import { test } from "node:test";
import { targetOf } from "./target.ts";

test("host and port are used unchanged, also where WHATWG's parser refuses them", () => {
  const targets: Readonly<Record<string, [string, string | number]>> = {
    "http://10.0.0.256:2380": ["10.0.0.256", "2380"],
    "http://10.0.0.1:72380": ["10.0.0.1", "72380"],
    "http://etcd.4:2380": ["etcd.4", "2380"],
    "http://[fe80::1%25eth0]:2380": ["fe80::1%eth0", "2380"],
    "http://[::1]:2380": ["::1", "2380"],
    "http://who@etcd:1": ["etcd", "1"],
    "http://m%C3%BCller:1": ["xn--mller-kva", "1"],
    "http://%FF:1": ["%FF", "1"],
    "https://etcd": ["etcd", 443],
    "HTTP://etcd:": ["etcd", 80],
  };
  for (const [url, [host, port]] of Object.entries(targets)) {
    for (const path of ["/", "/raft?x=1"]) {
      const { isTls, options } = targetOf(url + (path === "/" ? "" : path));
      assert.deepEqual(options, { host, port, path }, url);
      assert.equal(isTls, url.startsWith("https"));
    }
  }
  assert.deepEqual(targetOf("unixs://socket:1/raft"), {
    isTls: true,
    options: { socketPath: "socket:1", path: "/raft", host: "localhost" },
  });
  assert.equal(targetOf("unix://%C3%A9:1/raft").options.socketPath, "é:1");
});
