import assert from "node:assert/strict";
import { test } from "node:test";
import {
  decodeWatchResponse,
  encodeResponseHeader,
  encodeWatchResponse,
  makeResponseHeader,
  makeWatchResponse,
} from "../../../core/proto/index.ts";
import type { EventRun } from "../../../core/mvcc/watch/index.ts";
import { RunResponses } from "./watch-response.ts";

const header = makeResponseHeader({
  clusterId: 1n << 63n,
  memberId: 2n,
  revision: 300,
  raftTerm: 4,
});

/** Returns events with arbitrary bodies of `sizes` bytes. A response does not parse them. */
function runOf(sizes: readonly number[]): { run: EventRun; events: Uint8Array[] } {
  const events = sizes.map((size, at) => new Uint8Array(size).fill(at + 1));
  const frames = events.map((event) => encodeWatchResponse(makeWatchResponse({ events: [event] })));
  const byteLength = frames.reduce((sum, frame) => sum + frame.length, 0);
  const run = {
    firstRevision: 300,
    headerRevision: 300,
    frames,
    byteLength,
    previousReads: 0,
    isLong: false,
    carried: undefined,
  };
  return { run, events };
}

test("responses are encoded exactly as by the generated codec, for ids of every length", () => {
  const { run, events } = runOf([10, 200, 0]);
  const responses = new RunResponses(run, encodeResponseHeader(header));
  const ids = [0, 1, 127, 128, 16383, 16384, 2097151, 2097152, 268435455, 268435456];
  for (const watchId of [...ids, ...ids.toReversed(), -1, 2 ** 40, Number.MAX_SAFE_INTEGER]) {
    const expected = encodeWatchResponse(makeWatchResponse({ header, watchId, events }));
    assert.deepEqual(Buffer.from(responses.for(watchId)), Buffer.from(expected), `id ${watchId}`);
  }
});

test("interleaved runs keep their own events", () => {
  const runs = [runOf([10, 20]), runOf([300]), runOf([400_000])].map(({ run, events }) => ({
    events,
    responses: new RunResponses(run, encodeResponseHeader(header)),
  }));
  for (const watchId of [0, 0, 1, 1, 200, 200, 0, 1]) {
    for (const { events, responses } of runs) {
      const expected = encodeWatchResponse(makeWatchResponse({ header, watchId, events }));
      assert.deepEqual(Buffer.from(responses.for(watchId)), Buffer.from(expected));
    }
  }
});

test("a large response is split between events, and all parts but the last are marked as fragments", () => {
  const { run, events } = runOf([400, 400, 400, 1500, 100, 700]);
  const responses = new RunResponses(run, encodeResponseHeader(header));
  for (const bytesMax of [300, 500, 1000, 1300, 2000, 3000]) {
    const bytes = responses.fragments(5, bytesMax);
    const parts = bytes.map((part) => decodeWatchResponse(part));
    assert.deepEqual(
      parts.flatMap((part) => part.events.map((event) => Buffer.from(event))),
      events.map((event) => Buffer.from(event)),
    );
    assert.deepEqual(
      parts.map((part) => part.fragment),
      parts.map((_, at) => at < parts.length - 1),
    );
    for (const [at, part] of parts.entries()) {
      assert.equal(part.watchId, 5);
      assert.deepEqual(part.header, header);
      assert.ok(bytes[at]!.length < bytesMax || part.events.length === 1);
    }
  }
});

test("a response of one event, or one below the limit, is not split", () => {
  const one = new RunResponses(runOf([5000]).run, encodeResponseHeader(header));
  assert.equal(one.fragments(0, 100).length, 1);
  const two = new RunResponses(runOf([500, 500]).run, encodeResponseHeader(header));
  assert.equal(two.fragments(0, 2000).length, 1);
  assert.equal(decodeWatchResponse(two.fragments(0, 2000)[0]!).fragment, false);
});

test("joined pieces equal the response, with or without fragmentation", () => {
  const { run } = runOf([400, 200_000, 400, 1500, 100, 700, 1]);
  const responses = new RunResponses(run, encodeResponseHeader(header));
  const joined = (bytesMax?: number): Uint8Array[] => {
    const messages: { total: number; parts: Uint8Array[] }[] = [];
    for (const { bytes, total } of responses.pieces(7, bytesMax)) {
      if (total !== undefined) messages.push({ total, parts: [] });
      messages.at(-1)!.parts.push(bytes);
    }
    return messages.map(({ total, parts }) => {
      const message = Buffer.concat(parts);
      assert.equal(message.length, total);
      return message;
    });
  };
  assert.deepEqual(joined(), [Buffer.from(responses.for(7))]);
  for (const limit of [900, 1600, 210_000, 10_000_000]) {
    const fragments = responses.fragments(7, limit).map((bytes) => Buffer.from(bytes));
    assert.deepEqual(joined(limit), fragments);
  }
});
