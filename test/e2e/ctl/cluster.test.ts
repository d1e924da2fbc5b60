// Compares our etcdctl with Go's for leases, members, endpoints, alarms and versions.
import { after, before, test } from "node:test";
import { versionsDecided } from "../progress.ts";
import { inEveryFormat, onOneServer, Twin } from "./twin.ts";

let twin: Twin;
before(async () => {
  twin = await Twin.start(["--quota-backend-bytes=1000000"]);
  for (const { server } of [twin.theirs, twin.ours]) await versionsDecided(server.endpoint);
});
after(() => twin[Symbol.asyncDispose]());

test("endpoints are described alike in every format", () =>
  twin.same(
    onOneServer([
      ...inEveryFormat(["endpoint status", "endpoint hashkv", "endpoint health"]),
      "endpoint status --cluster",
      "endpoint hashkv --rev 1",
      "endpoint hashkv --rev 99",
      "endpoint health --cluster -w json",
      "endpoint status --endpoints 127.0.0.1:1 --command-timeout 300ms",
      "endpoint health --endpoints 127.0.0.1:1 --command-timeout 300ms",
      "endpoint health --endpoints 127.0.0.1:1 --command-timeout 300ms -w json",
      "endpoint status --endpoints 127.0.0.1:1 --command-timeout 300ms -w json",
    ]),
  ));

test("leases are described alike in every format", () =>
  twin.same([
    { line: "lease grant 1000", keep: ["LEASE", /lease (\w+) granted/] },
    "put leased x --lease $LEASE",
    ...inEveryFormat(["lease timetolive $LEASE --keys", "lease keep-alive --once $LEASE"]),
    ...inEveryFormat(["lease list"]),
    "get leased -w fields",
    "get leased -w fields --hex",
    "get leased -w json",
    "lease timetolive $LEASE",
    "lease revoke $LEASE",
    "lease revoke $LEASE",
    "lease timetolive $LEASE --keys",
    "lease keep-alive --once $LEASE",
    "lease keep-alive $LEASE",
    { line: "lease grant 1000", keep: ["OTHER", /lease (\w+) granted/] },
    "lease revoke $OTHER -w json",
    "lease grant",
    "lease grant x",
    "lease grant 99999999999999999999",
    "lease grant 9999999999999",
    "lease revoke",
    "lease revoke xyz",
    "lease timetolive",
    "lease keep-alive",
  ]));

test("members are described alike in every format", () =>
  twin.same([
    ...inEveryFormat(["member list"]),
    "member list --consistency s",
    "member add",
    "member add x",
    "member add x http://127.0.0.1:7",
    "member add x --peer-urls=no-url",
    "member add x --peer-urls=http://127.0.0.1",
    "member add x --peer-urls=http://127.0.0.1:7/path",
    "member add x --peer-urls=http://127.0.0.1:2380",
    "member remove",
    "member remove xyz",
    "member remove 1234",
    "member update 1234",
    "member update 1234 --peer-urls=http://127.0.0.1:7",
    "member promote 1234",
    "move-leader",
    "move-leader xyz",
    "move-leader 1234",
  ]));

test("versions, alarms and defragmentation print alike", () =>
  twin.same([
    "downgrade validate 3.6",
    "downgrade validate 3.5",
    "downgrade validate x",
    "downgrade validate",
    "downgrade validate 3.6 3.5",
    "downgrade validate ''",
    "downgrade enable 3.6 -w json",
    "downgrade cancel",
    "downgrade cancel",
    "downgrade cancel -w fields",
    "defrag",
    "defrag --cluster",
    "alarm list x",
    "alarm disarm x",
    ...inEveryFormat(["alarm list"]),
  ]));

test("a full database is reported alike, and emptied alike", () =>
  twin.same([
    { line: "put full", input: "x".repeat(1_100_000) },
    "put full more",
    "put full more",
    "alarm list -w fields",
    "alarm list -w json",
    "endpoint health",
    ...onOneServer(["endpoint status"]),
    "alarm disarm -w fields",
    "alarm disarm -w json",
  ]));

test("a member is added and removed alike", () =>
  twin.same([
    {
      line: "member add two --peer-urls=http://127.0.0.1:7 --learner",
      keep: ["NEW", /Member +(\w+) added/],
    },
    ...onOneServer(["member list -w table"]),
    "member update $NEW --peer-urls=http://127.0.0.1:8,http://127.0.0.1:9",
    "member promote $NEW",
    ...onOneServer(["member list -w json --hex"]),
    "member remove $NEW",
  ]));
