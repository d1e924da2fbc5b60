// The keys and bytes below one prefix: counted once in steps, then kept current by a watcher.
import { errors } from "../../../core/errors/index.ts";
import { emptyBytes, type Job, prefixEnd, varintEnd } from "../../../base/index.ts";
import { RangeStream, type Store } from "../../../core/mvcc/index.ts";
import type { EventRun, WatchId, WatchSink, WatchStream } from "../../../core/mvcc/watch/index.ts";
import {
  decodeEvent,
  decodeKeyValue,
  decodeRangeResponse,
  makeRangeRequest,
} from "../../../core/proto/index.ts";
import { type Cancel, drive } from "../../../io/host/index.ts";
import type { EtcdMember } from "../../member/index.ts";
import { PendingGrowth } from "./pending-growth.ts";

export type UsageDeps = Pick<EtcdMember, "store" | "longReads" | "hub" | "clock" | "log">;

const stepBytes = 512 * 1024;

/** The bytes of a stored record's key and value. */
export function sizeOfRecord(record: Uint8Array): number {
  const { key, value } = decodeKeyValue(record);
  return key.length + value.length;
}

export class PrefixUsage implements WatchSink {
  readonly prefix: Uint8Array;
  readonly ready = true;
  keys = 0;
  bytes = 0;
  /** While this is false, `keys` and `bytes` are too low. */
  isCounted = false;
  /** Growth that proposed writes may bring. */
  readonly pending = new PendingGrowth();
  readonly #member: UsageDeps;
  #cancelCount: Cancel = () => {};
  #watchers: WatchStream | undefined;
  #isClosed = false;

  constructor(member: UsageDeps, prefix: Uint8Array) {
    this.#member = member;
    this.prefix = prefix;
    this.#count();
  }

  close(): void {
    this.#isClosed = true;
    this.#cancelCount();
    this.#watchers?.close();
    this.#watchers = undefined;
  }

  events(_watchId: WatchId, run: EventRun): void {
    for (const frame of run.frames) {
      // A frame is a tag of one byte, a length and the event.
      const { kv, prevKv } = decodeEvent(frame.subarray(varintEnd(frame, 1)));
      const { key, value, version } = decodeKeyValue(kv!);
      // A tombstone has version 0, and a new key version 1.
      if (version > 0) this.#add(1, key.length + value.length);
      if (prevKv !== undefined) this.#add(-1, -sizeOfRecord(prevKv));
      else if (version !== 1) return this.compacted();
    }
  }

  progress(): void {}

  /** Changes were missed, so the prefix is counted again. */
  compacted(): void {
    if (!this.isCounted) return;
    this.isCounted = false;
    this.#member.clock.later(() => this.#count());
  }

  #add(keys: number, bytes: number): void {
    this.keys += keys;
    this.bytes += bytes;
  }

  #count(): void {
    if (this.#isClosed) return;
    this.#watchers?.close();
    this.#watchers = undefined;
    this.#cancelCount = drive(this.#member.clock, this.#counting());
  }

  /** Starts over whenever a compaction has passed the revision that it counts. */
  *#counting(): Job {
    for (;;) {
      try {
        const revision = yield* this.#member.longReads.hold((store) => this.#scanning(store));
        return this.#watchFrom(revision + 1);
      } catch (error) {
        if (error === errors.compacted()) continue;
        if (error === errors.stopped()) return;
        return this.#member.log.error("failed to count the keys of a limited prefix", { error });
      }
    }
  }

  /** Returns the revision that it has counted. */
  *#scanning(store: Store): Job<number> {
    this.keys = 0;
    this.bytes = 0;
    const request = makeRangeRequest({ key: this.prefix, rangeEnd: prefixEnd(this.prefix) });
    for (const scan = new RangeStream(store, request, stepBytes); ; yield) {
      const { body, headerRevision } = scan.next()!;
      const { kvs } = decodeRangeResponse(body.whole(emptyBytes));
      for (const record of kvs) this.#add(1, sizeOfRecord(record));
      body.release();
      if (headerRevision !== undefined) return headerRevision;
    }
  }

  #watchFrom(startRevision: number): void {
    this.isCounted = true;
    this.#watchers = this.#member.hub.openStream(this);
    this.#watchers.create({
      key: this.prefix,
      rangeEnd: prefixEnd(this.prefix),
      startRevision,
      watchId: 0,
      noPut: false,
      noDelete: false,
      previousKv: true,
      progressNotify: false,
      fragment: false,
    });
  }
}
