import assert from "node:assert/strict";
import { test } from "node:test";
import { encodeUtf8, latin1FromBytes, seededRandom } from "../../../base/index.ts";
import {
  encodePutRequest,
  encodeTxnRequest,
  makeCompare,
  makePutRequest,
  makeRequestOp,
  makeTxnRequest,
} from "../../../core/proto/index.ts";
import type { ServerCall } from "../../../io/grpc/index.ts";
import type { Flow } from "./flow.ts";
import { connectionFlowsMax, connectionsMax, FlowTable } from "./flow-table.ts";
import { heaviestOf, rowsOf } from "./report.ts";
import { findKey, keyPathsByMethod } from "./request-key.ts";

interface Caller {
  readonly address?: string;
  readonly commonName?: string;
  readonly token?: string;
}

const keySpan = { start: 0, end: 0 };

const newTable = (): FlowTable =>
  new FlowTable({
    tokenOf: (call) => call.context as string | undefined,
    userOf: (call) => (call.context === "bad" ? undefined : `user of ${call.context as string}`),
  });

function put(table: FlowTable, key: string, caller: Caller = {}): Flow {
  const { address = "10.0.0.1:1", commonName, token } = caller;
  const request = encodePutRequest(makePutRequest({ key: encodeUtf8(key) }));
  findKey(request, keyPathsByMethod["Put"]!, keySpan);
  const call = { peer: { address, commonName }, context: token } as ServerCall;
  const flow = table.flowOf(call, { name: "Put", id: 1 }, request, keySpan);
  flow.calls++;
  return flow;
}

test("a key counts under its first two segments", () => {
  const table = newTable();
  const keys = [
    "/registry/pods/shop/web",
    "jobs/7/state",
    "/app/flag",
    "plain",
    "/x",
    "k".repeat(99) + "/",
  ];
  const prefixes = keys.map((key) => latin1FromBytes(put(table, key).prefix));
  assert.deepEqual(prefixes, ["/registry/pods/", "jobs/7/", "/app/", "", "", ""]);
  assert.equal(put(table, "/registry/pods/a/b"), put(table, "/registry/pods/c/d"));
});

test("a transaction counts under its first comparison, or else its first operation", () => {
  const value = makePutRequest({ key: encodeUtf8("written") });
  const success = [makeRequestOp({ request: { case: "requestPut", value } })];
  const compare = [makeCompare({ target: 2, result: 1, key: encodeUtf8("compared") })];
  const keys = [{ compare, success }, { success }, {}].map((fields) => {
    const request = encodeTxnRequest(makeTxnRequest(fields));
    findKey(request, keyPathsByMethod["Txn"]!, keySpan);
    return latin1FromBytes(request.subarray(keySpan.start, keySpan.end));
  });
  assert.deepEqual(keys, ["compared", "written", ""]);
});

test("whatever bytes a request has, the key that is found lies within it", () => {
  const random = seededRandom(1);
  const likely = [0x0a, 0x12, 0x1a, 0x08, 1, 2, 3, 0x80, 0xff];
  for (let round = 0; round < 20_000; round++) {
    const request = Uint8Array.from({ length: random.below(14) }, () => likely[random.below(9)]!);
    findKey(request, keyPathsByMethod["Txn"]!, keySpan);
    assert.ok(keySpan.start <= keySpan.end && keySpan.end <= request.length, String(request));
  }
});

test("a client is its user, else its certificate, else its host, also on a shared connection", () => {
  const table = newTable();
  const callers = [
    { token: "a", commonName: "c" },
    { token: "b" },
    { token: "bad" },
    { commonName: "c" },
    {},
  ];
  const names = callers
    .map((caller) => put(table, "k", caller).client)
    .map((one) => one.name || one.host);
  assert.deepEqual(names, ["user of a", "user of b", "10.0.0.1", "c", "10.0.0.1"]);
});

test("endless prefixes and connections are counted more coarsely, and no call is lost", () => {
  const table = newTable();
  for (let at = 0; at < 1000; at++) put(table, `jobs/${at}/state`);
  assert.equal(table.flows.size, connectionFlowsMax + 1);
  for (let at = 0; at < 1000; at++) put(table, `${at}/state`);
  assert.equal(table.flows.size, 2 * connectionFlowsMax + 1);
  for (let at = 0; at < 20_000; at++) put(table, "k", { address: `10.1.${at}.1:9` });
  assert.ok(table.flows.size < connectionsMax + 500);
  assert.deepEqual(
    rowsOf(table.flows, ["method"], 1).map(({ calls }) => calls),
    [22_000],
  );
});

test("idle flows are forgotten after the window, unless they have watchers", () => {
  const table = newTable();
  put(table, "a/");
  put(table, "b/").watchers = 1;
  table.advanceWindow();
  assert.equal(table.flows.size, 2);
  table.advanceWindow();
  const rows = rowsOf(table.flows, ["prefix"], 1);
  assert.deepEqual(
    rows.map(({ calls, watchers }) => [calls, watchers]),
    [[0, 1]],
  );
});

test("a client that spreads its load over many connections is still the heaviest", () => {
  const table = newTable();
  for (let at = 0; at < 100; at++) put(table, "big/k", { address: "10.0.0.2:1" });
  for (let at = 0; at < 300; at++) put(table, "wide/k", { address: `10.0.0.3:${at % 150}` });
  const { host, connections, prefix, calls } = heaviestOf(table.flows, 1)!;
  assert.deepEqual(
    [host, connections, latin1FromBytes(prefix), calls],
    ["10.0.0.3", 150, "wide/", 300],
  );
});
