import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { test } from "node:test";
import { scripts } from "../scripts.ts";
import { parseH2load, succeededCalls } from "./h2load.ts";
import { rows, rowsNamed } from "./rows.ts";
import type { Sample } from "./sample.ts";
import { tableLine } from "./table.ts";

const sample: Sample = {
  requestsPerSecond: 1000,
  p50Milliseconds: 1,
  p99Milliseconds: 4,
  p999Milliseconds: Number.NaN,
  seconds: 1,
  cpuMicroseconds: 90,
  residentPeakBytes: 2 ** 26,
  residentBytes: 2 ** 25,
  writtenBytes: 0,
};

test("a line has both servers' figures and says whether each goal is met", () => {
  const ours = { ...sample, requestsPerSecond: 6000, cpuMicroseconds: 9 };
  const line = tableLine(rowsNamed(["put"])[0]!, { etcd: [sample], quorate: [ours] });
  assert.deepEqual(line.split(" | ").slice(2), [
    "6.00×",
    "1,000 / 6,000",
    "1.00 / 1.00",
    "4.00 / 4.00",
    "– / –",
    "90.0 / 9.00",
    "32.0 / 32.0",
    "10.0",
    "requests/s ≥ 5× met; CPU µs ours ≤ 8 NOT met |",
  ]);
});

test("rows are chosen by name and by group, each once", () => {
  assert.deepEqual(
    rowsNamed(["get", "alone"]).map(({ name }) => name),
    ["get", "put", "serializable"],
  );
  assert.equal(rowsNamed(["put-100"], "pinned")[0]?.name, "put-100-pinned");
  assert.throws(() => rowsNamed(["putt"]), /no row or group is named "putt"/);
});

test("names are unique, and each script exists", () => {
  const groups = new Set(rows.flatMap((row) => row.groups));
  const names = [...rows.map(({ name }) => name), ...groups, ...Object.keys(scripts)];
  assert.deepEqual([...new Set(names)], names);
  for (const [command] of Object.values(scripts)) {
    assert.ok(existsSync(`${import.meta.dirname}/../${command.split(" ")[0]}`), command);
  }
});

test("a report of h2load counts only without failures", () => {
  const report = `finished in 1.35s, 750.50 req/s, 1.2MB/s
requests: 900 total, 900 started, 900 done, 900 succeeded, 0 failed, 0 errored, 0 timeout
traffic: 9KB (9216) total, 1KB (1024) headers (space savings 90%), 4KB (4096) data`;
  assert.deepEqual(parseH2load(report), {
    answers: 900,
    requestsPerSecond: 750.5,
    bodyBytes: 4096,
  });
  assert.throws(() => parseH2load(report.replace("0 failed", "10 failed")), /10 failed/);
});

test("calls that ended with a gRPC error do not count", () => {
  const line = (code: string, count: string): string =>
    `grpc_server_handled_total{grpc_code="${code}",grpc_method="Put",grpc_service="etcdserverpb.KV"} ${count}\n`;
  const metrics = line("OK", "1.2e+06") + line("ResourceExhausted", "7");
  assert.equal(succeededCalls(metrics), 1_200_000);
});
