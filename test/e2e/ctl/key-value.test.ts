// Compares our etcdctl with Go's for get, put, del and compaction.
import { after, before, test } from "node:test";
import { inEveryFormat, Twin } from "./twin.ts";

let twin: Twin;
before(async () => {
  twin = await Twin.start();
  await twin.same([
    "put a 1",
    "put a 2 --prev-kv",
    "put b x<&>y",
    { line: "put text", input: 'quoted "text"\nof two lines\n' },
    { line: "put octets", input: "é\u2028\u0000\u007f" },
    "put a/1 one",
    "put a/2 two",
    "put a/3 three",
  ]);
});
after(() => twin[Symbol.asyncDispose]());

test("reads look the same in every format", () =>
  twin.same(
    inEveryFormat([
      "get a",
      "get nothing",
      "get '' --prefix",
      "get a b",
      "get a/ --prefix --limit 2",
      "get a --prefix --keys-only",
      "get a --count-only --prefix",
    ]),
  ));

test("reads take the same flags", () =>
  twin.same([
    "get a/ --prefix --order descend",
    "get a/ --prefix --order DESCEND --sort-by value",
    "get '' --from-key --sort-by modify --order ASCEND",
    "get a/2 --from-key",
    "get a --rev 2",
    "get a --prefix --print-value-only",
    "get a --stream -w fields",
    "get '' --prefix --stream -w json",
    "get a --consistency s",
    "get a --prefix --min-mod-rev 3 --max-mod-rev 8",
    "get a --prefix --min-create-rev 7 -w fields",
    "get a --prefix --max-create-rev 7",
    "-w json get a --hex=false",
    "get --prefix=false a -wjson",
    "get -- a",
  ]));

test("reads refuse the same mistakes in the same words", () =>
  twin.same([
    "get",
    "get a b --prefix",
    "get a --prefix --from-key",
    "get a --keys-only --count-only",
    "get a --consistency x",
    "get a --order up",
    "get a --sort-by size",
    "get a --min-mod-rev 5 --max-mod-rev 3",
    "get a --min-create-rev 5 --max-create-rev 3",
    "get a --count-only",
    "get a --print-value-only -w json",
    "get a --rev 99",
    "get a -w yaml",
    "get a --rev x",
    "get a --unknown",
    "get a --cert=",
  ]));

test("writes look the same in every format", () =>
  twin.same([
    ...inEveryFormat(["put c 1", "put c 2 --prev-kv", "del c --prev-kv", "del nothing"]),
    "put",
    "put c 1 --ignore-value",
    "put c --ignore-value",
    "put never --ignore-value",
    "put c 1 --lease zz",
    "put c 1 --lease 1234",
    "put c 1 --ignore-lease",
    { line: "put c", input: "" },
    "put c -- -dashed",
    "put -- -c x",
    { line: "put c -dashed", input: "" },
    "put '' x",
  ]));

test("deletions take the same flags and refuse the same mistakes", () =>
  twin.same([
    "del a/1 a/3 --range --prev-kv",
    "del a/ --prefix",
    "del",
    "del a b c",
    "del a b --prefix",
    "del a --prefix --from-key",
    "del text z",
    "del '' --from-key",
    "put a 1",
    "del '' --prefix --prev-kv",
  ]));

test("compaction says the same", () =>
  twin.same([
    "compaction",
    "compaction x",
    "compaction 99999",
    "compaction 5",
    "compaction 5",
    "compaction 6 --physical",
    "get a --rev 3",
  ]));
