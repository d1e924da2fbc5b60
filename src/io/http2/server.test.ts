import assert from "node:assert/strict";
import { Duplex } from "node:stream";
import { test } from "node:test";
import { ManualClock } from "../../../test/manual-clock.ts";
import { defaultConnectionOptions } from "./connection.ts";
import { Http2Server, writesPerFlush } from "./server.ts";

test("output for many connections is written in order, and others have their turn in between", () => {
  const clock = new ManualClock();
  const server = new Http2Server(() => assert.fail("no request"), defaultConnectionOptions, clock);
  const all = Array.from({ length: 3 * writesPerFlush + 1 }, (_, at) => at);
  const written: number[] = [];
  for (const at of all) {
    // Each new connection has its SETTINGS to send.
    const write = (_bytes: unknown, _encoding: unknown, done: () => void): void => {
      written.push(at);
      done();
    };
    server.accept(new Duplex({ read() {}, write }), undefined);
  }
  const seen: number[] = [];
  const look = (): void => {
    if (seen.push(written.length) < 4) clock.later(look);
  };
  clock.later(look);
  clock.settle();
  assert.deepEqual(seen, [writesPerFlush, 2 * writesPerFlush, 3 * writesPerFlush, all.length]);
  assert.deepEqual(written, all);
  server.close();
});
