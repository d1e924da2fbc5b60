import assert from "node:assert/strict";
import { test } from "node:test";
import {
  hasOtherSources,
  hostsAddress,
  isInHosts,
  namesToTry,
  searchRules,
} from "./resolv-conf.ts";

test("a short name goes through the search list first, as in Kubernetes", () => {
  const rules = searchRules(
    "nameserver 10.96.0.10\nsearch default.svc.cluster.local svc.cluster.local\noptions ndots:5\n",
    "etcd-0",
  );
  assert.deepEqual(namesToTry("_etcd-server._tcp.etcd-headless", rules), [
    "_etcd-server._tcp.etcd-headless.default.svc.cluster.local.",
    "_etcd-server._tcp.etcd-headless.svc.cluster.local.",
    "_etcd-server._tcp.etcd-headless.",
  ]);
  assert.deepEqual(namesToTry("x.io.", rules), ["x.io."]);
});

test("a name with enough dots is tried unchanged first", () => {
  const rules = searchRules(
    "; a comment\r\ndomain old.example.com\r\nsearch corp.example.com.\r\n",
    "a",
  );
  assert.deepEqual(namesToTry("_etcd-server._tcp.x.io", rules), [
    "_etcd-server._tcp.x.io.",
    "_etcd-server._tcp.x.io.corp.example.com.",
  ]);
});

test("without a list the domain of this machine is searched, if it has one", () => {
  assert.deepEqual(searchRules("", "etcd-0.example.com"), { search: ["example.com"], dotsMin: 1 });
  assert.deepEqual(searchRules("search .\noptions ndots:99 rotate\n", "etcd-0"), {
    search: [],
    dotsMin: 15,
  });
});

test("a fully qualified name is found in the hosts file, preferring IPv4", () => {
  const hosts = "::1 m1.x.io # old\n10.0.0.1\tM1.x.io m1\nfd00::2 m2.x.io\n";
  assert.equal(hostsAddress(hosts, "m1.x.io."), "10.0.0.1");
  assert.equal(hostsAddress(hosts, "m2.x.io."), "fd00::2");
  assert.equal(hostsAddress(hosts, "old."), undefined);
});

test("the system's variables override the search list and the number of dots", () => {
  const variables = { LOCALDOMAIN: "a.io b.io", RES_OPTIONS: "ndots:3" };
  assert.deepEqual(searchRules("search c.io\noptions ndots:2\n", "m1", variables), {
    search: ["a.io", "b.io"],
    dotsMin: 3,
  });
});

test("the hosts file has whole names and addresses, in any case, outside its comments", () => {
  const hosts = "10.0.0.1\tM1.x.io m1 # m2\r\n";
  const listed = ["m1.X.io", "m1", "10.0.0.1", "m2", "x.io", "m1.x.io."];
  assert.deepEqual(
    listed.filter((word) => isInHosts(hosts, word)),
    listed.slice(0, 3),
  );
});

test("only sources other than the hosts file and DNS count as other sources", () => {
  assert.equal(hasOtherSources(""), false);
  assert.equal(
    hasOtherSources("passwd: sss\nhosts: files [NOTFOUND=continue] dns # mdns\n"),
    false,
  );
  assert.equal(hasOtherSources("hosts: files mdns4_minimal [NOTFOUND=return] dns\n"), true);
  assert.equal(hasOtherSources("hosts:      files dns myhostname\n"), true);
});
