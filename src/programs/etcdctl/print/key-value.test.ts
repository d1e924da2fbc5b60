import assert from "node:assert/strict";
import { test } from "node:test";
import { hexOf } from "../../../base/index.ts";
import {
  encodeKeyValue,
  makeKeyValue,
  makeRangeResponse,
  makeWatchResponse,
} from "../../../core/proto/index.ts";
import { rangeView, watchView } from "./key-value.ts";
import type { Style } from "../../../terminal/go-output/index.ts";
import { loadDescriptions, print, type View } from "./view.ts";

function printed<Answer>(view: View<Answer>, answer: Answer, style: Style): Buffer {
  const pieces: Uint8Array[] = [];
  print(view, answer, style, (piece) => pieces.push(piece));
  return Buffer.concat(pieces);
}

test("a range that is printed in many pieces is whole", async () => {
  await loadDescriptions();
  const pairs = Array.from({ length: 5000 }, (_, at) => ({
    key: Buffer.from(`ké${at}`),
    value: Buffer.from("v".repeat(at === 4000 ? 300_000 : 1 + (at % 300))),
  }));
  const range = makeRangeResponse({ kvs: pairs.map((pair) => encodeKeyValue(makeKeyValue(pair))) });
  const as = (format: Style["format"]): string =>
    printed(rangeView, range, { format, isHex: false }).toString();
  const kvs = pairs.map(({ key, value }) => ({
    key: key.toString("base64"),
    value: value.toString("base64"),
  }));
  assert.equal(as("json"), `${JSON.stringify({ kvs })}\n`);
  assert.equal(
    as("simple"),
    pairs.map(({ key, value }) => `${key.toString()}\n${value.toString()}\n`).join(""),
  );
  assert.deepEqual(
    as("fields").match(/(?<=^"Key" : ").*(?="$)/gm),
    pairs.map(({ key }) => key.toString()),
  );
});

test("a watch response as protobuf has no watch id, as in Go's etcdctl", async () => {
  await loadDescriptions();
  const style = { format: "protobuf", isHex: false } as const;
  const response = makeWatchResponse({ watchId: 1, compactRevision: 7 });
  assert.equal(hexOf(printed(watchView, response, style)), "2807");
});
