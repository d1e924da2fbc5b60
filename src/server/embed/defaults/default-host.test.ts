import assert from "node:assert/strict";
import { test } from "node:test";
import { silentLog } from "../../../io/host/index.ts";
import { type Config, configFrom, parseFlags } from "../../config/index.ts";
import { defaultHost, withDefaultHost } from "./default-host.ts";

const routes = `Iface	Destination	Gateway 	Flags	RefCnt	Use	Metric	Mask		MTU	Window	IRTT
eth1	000200C0	00000000	0001	0	0	0	00FFFFFF	0	0	0
eth0	00000000	010200C0	0003	0	0	0	00000000	0	0	0
`;
const address = (family: "IPv4" | "IPv6", text: string): never =>
  ({ family, address: text }) as never;

test("this machine's address is that of the interface by which the default route leaves", () => {
  const interfaces = {
    eth1: [address("IPv4", "192.0.2.9")],
    eth0: [address("IPv6", "fe80::1"), address("IPv4", "198.51.100.7")],
  };
  assert.equal(defaultHost(routes, interfaces), "198.51.100.7");
  assert.equal(defaultHost(routes.replace(/^eth0.*$/m, ""), interfaces), undefined);
});

test("a member on 0.0.0.0 advertises that address, unless flags name another", () => {
  const of = (...argv: string[]): Config =>
    withDefaultHost(configFrom(parseFlags(argv, {})), silentLog, () => "198.51.100.7");
  const open = of("--name=a", "--listen-peer-urls=http://0.0.0.0:23");
  assert.deepEqual(
    open.advertisePeerUrls.map(({ text }) => text),
    ["http://198.51.100.7:23"],
  );
  assert.equal(open.initialCluster, "a=http://198.51.100.7:23");
  assert.equal(open.advertiseClientUrls[0]?.text, "http://localhost:2379");
  const advertised = of(
    "--name=a",
    "--listen-peer-urls=http://0.0.0.0:23",
    "--initial-advertise-peer-urls=http://a.example.com:23",
  );
  assert.equal(advertised.initialCluster, "a=http://a.example.com:23");
});
