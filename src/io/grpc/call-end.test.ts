import assert from "node:assert/strict";
import { test } from "node:test";
import { Code } from "../../core/errors/index.ts";
import { InProcessCall, whenCancelled } from "./index.ts";

test("every listener hears of a call's end once, and learns whether its handler ended it", () => {
  const heardAfter = (end: (call: InProcessCall) => void): string[] => {
    const peer = { address: "", commonName: undefined };
    const call = new InProcessCall({ path: "", peer, onMessage: () => true, onEnd: () => {} });
    const heard: string[] = [];
    call.onEnd(({ code }) => heard.push(`first ${code}`));
    whenCancelled(call, (reason) => heard.push(reason));
    call.onEnd(({ code }) => heard.push(`last ${code}`));
    end(call);
    call.cancel();
    call.fail({ code: Code.Internal, message: "" });
    return heard;
  };
  const stopped = { code: Code.Unavailable, message: "" };
  assert.deepEqual(
    heardAfter((call) => call.reply(new Uint8Array(0))),
    ["first 0", "last 0"],
  );
  assert.deepEqual(
    heardAfter((call) => call.end(stopped)),
    ["first 14", "last 14"],
  );
  assert.deepEqual(
    heardAfter((call) => call.fail(stopped)),
    ["first 14", "reset", "last 14"],
  );
  assert.deepEqual(
    heardAfter((call) => call.cancel("connection")),
    ["first 1", "connection", "last 1"],
  );
});
