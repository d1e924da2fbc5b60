// A member that counts the bytes which it reads and sends in each iteration of the event loop.
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { concatBytes, encodeUtf8, ownBytes } from "../../../base/index.ts";
import type { ByteWriter } from "../../../core/mvcc/index.ts";
import {
  encodeWatchRequest,
  makeWatchCreateRequest,
  makeWatchRequest,
  type WatchCreateRequest,
} from "../../../core/proto/index.ts";
import type { ServerCall } from "../../../io/grpc/index.ts";
import { anonymousUsage } from "../../extensions/load/index.ts";
import { leadingServer, type TestServer } from "../../member/member.fixture.ts";
import { FakeCallEnd, invoke } from "../call.fixture.ts";
import type { Services } from "../index.ts";
import { testServices } from "../services.fixture.ts";

export const MiB = 1024 * 1024;
/** The most that one turn may read or send: two milliseconds' worth, plus the step that crosses the limit. */
const turnBytesMax = 3.7 * MiB;

/** Records the most bytes that were read and sent in any one iteration of the event loop. */
export class Turns {
  readonly test: TestServer;
  readonly all: Services;
  #read = 0;
  #sent = 0;
  #bytes = 0;
  mostRead = 0;
  mostSent = 0;

  constructor() {
    this.test = leadingServer({ maxRequestBytes: 8 * MiB });
    const { clock, server } = this.test;
    // Reading or sending a megabyte takes a millisecond.
    const nowMs = clock.nowMs.bind(clock);
    clock.nowMs = () => nowMs() + this.#bytes / MiB;
    const later = clock.later.bind(clock);
    clock.later = (fn) => {
      later(() => {
        this.#read = 0;
        this.#sent = 0;
        fn();
      });
    };
    const { ranges } = server.store;
    const write = ranges.write.bind(ranges);
    const writeRecords = ranges.writeRecords.bind(ranges);
    ranges.write = (request, writer, ...rest) =>
      this.#reading(writer, () => write(request, writer, ...rest));
    ranges.writeRecords = (range, tag, writer) =>
      this.#reading(writer, () => writeRecords(range, tag, writer));
    const writeRecordsAt = ranges.writeRecordsAt.bind(ranges);
    ranges.writeRecordsAt = (range, tag, writer, most) =>
      this.#reading(writer, () => writeRecordsAt(range, tag, writer, most));
    const options = { maxTxnOps: 128, maxRequestBytes: 8 * MiB };
    this.all = testServices(this.test, { ...options, sha256: () => createHash("sha256") });
    // Make a call from another client, so that the higher limits for a lone client do not apply.
    const other = Object.assign(this.call("", []), { usage: anonymousUsage() });
    this.all.scheduler.start(other, (function* () {})());
  }

  #reading<Result>(writer: ByteWriter, read: () => Result): Result {
    const before = writer.length;
    const result = read();
    this.#read += writer.length - before;
    this.#bytes += writer.length - before;
    this.mostRead = Math.max(this.mostRead, this.#read);
    return result;
  }

  put(keys: number, valueBytes: number): void {
    const { store, hub } = this.test.server;
    const value = new Uint8Array(valueBytes).fill(7);
    const tx = store.write();
    for (let at = 0; at < keys; at++) tx.put(encodeUtf8(`k${100_000 + at}`), value, 0n);
    const { revision, events } = tx.end();
    hub.publish(revision, events);
  }

  sent(bytes: number): void {
    this.#sent += bytes;
    this.#bytes += bytes;
    this.mostSent = Math.max(this.mostSent, this.#sent);
  }

  /** Creates a call whose client reads everything immediately. */
  call(path: string, parts: Uint8Array[]): ServerCall {
    const take = (part: Uint8Array): boolean => {
      this.sent(part.length);
      return parts.push(ownBytes(part)) > 0;
    };
    const call = Object.assign(new FakeCallEnd(), {
      path,
      metadata: { get: () => undefined },
      peer: { address: "client" },
      bufferedBytes: 0,
      room: 256 * 1024,
      reply: (message: Uint8Array) => void take(message),
      send: take,
      sendPart: take,
      resume() {},
    });
    call.onEnd(({ code }, cancelled) => assert.ok(code === 0 || cancelled !== undefined));
    return call as unknown as ServerCall;
  }

  /** Calls a unary method, and returns its whole response. */
  answer(method: string, request: Uint8Array): Uint8Array {
    const parts: Uint8Array[] = [];
    const handler = this.all.methods.get(method)!;
    assert.ok(handler.kind === "unary");
    invoke(handler, this.call(method, parts), request);
    this.test.clock.settle();
    return concatBytes(parts);
  }

  /** Watches every key. Returns a list that collects the messages. */
  watch(more: Partial<WatchCreateRequest>): Uint8Array[] {
    const parts: Uint8Array[] = [];
    const handler = this.all.methods.get("/etcdserverpb.Watch/Watch")!;
    assert.ok(handler.kind === "stream");
    const sink = handler.open(this.call("/etcdserverpb.Watch/Watch", parts));
    const value = makeWatchCreateRequest({ ...span, ...more });
    const requestUnion = { case: "createRequest", value } as const;
    sink.message(encodeWatchRequest(makeWatchRequest({ requestUnion })));
    this.test.clock.settle();
    return parts;
  }

  check(): void {
    assert.ok(this.mostRead <= turnBytesMax, `${this.mostRead} bytes were read in one turn`);
    assert.ok(this.mostSent <= turnBytesMax, `${this.mostSent} bytes were sent in one turn`);
  }
}

export const span = { key: encodeUtf8("k"), rangeEnd: encodeUtf8("l") };
