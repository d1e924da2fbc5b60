import assert from "node:assert/strict";
import { test } from "node:test";
import {
  encodeEvent,
  encodeKeyValue,
  makeEvent,
  makeKeyValue,
  makePutResponse,
} from "../../../core/proto/index.ts";
import { goJson } from "../../../terminal/go-output/index.ts";
import { writeEvent } from "./key-value-json.ts";
import { messageJson } from "./message-json.ts";

test("a key inside a response is printed as its descriptor says, whichever fields it has", () => {
  const fields = Object.entries({
    key: Uint8Array.of(251, 255),
    createRevision: 2,
    modRevision: 2 ** 40,
    version: 3,
    value: Uint8Array.of(0),
    lease: 0xffff_ffff_ffff_fff0n,
  });
  for (let mask = 1; mask < 1 << fields.length; mask++) {
    const kv = makeKeyValue(Object.fromEntries(fields.filter((_, at) => (mask >> at) & 1)));
    const response = makePutResponse({ prevKv: encodeKeyValue(kv) });
    assert.equal(
      goJson(messageJson("etcdserverpb.PutResponse", response)),
      goJson({ prev_kv: messageJson("mvccpb.KeyValue", kv) }),
    );
    const pair = encodeKeyValue(kv);
    const event = makeEvent({
      type: mask & 1 ? 1 : 0,
      kv: mask & 2 ? pair : undefined,
      prevKv: mask & 4 ? pair : undefined,
    });
    assert.equal(
      goJson((json) => writeEvent(json, encodeEvent(event))),
      goJson(messageJson("mvccpb.Event", event)),
    );
  }
});
