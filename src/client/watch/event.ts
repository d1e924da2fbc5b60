// Watch events: a key was written or deleted.
import { openEnd } from "../../base/index.ts";
import { decodeEvent, decodeKeyValue, EventType } from "../../core/proto/codecs/index.ts";
import { contains, type KeyRange, type Scope } from "../keys.ts";
import { Keyed, Pair, pairOf } from "../pair.ts";

/** An event for a key that was written. It has all the fields of the new pair. */
export class PutEvent extends Pair {
  readonly type = "put";
  /** The replaced pair, if the option `previous` was set and it is not compacted. */
  readonly previous: Pair | undefined;

  constructor(encoded: Uint8Array, previous: Pair | undefined, scope: Scope) {
    super(encoded, scope);
    this.previous = previous;
  }

  /** True if the key did not exist before. */
  get isNew(): boolean {
    return this.version === 1;
  }
}

/** An event for a key that was deleted, either directly or because its lease expired or was revoked. */
export class DeleteEvent extends Keyed {
  readonly type = "delete";
  /** The revision that deleted the key. */
  readonly modRevision: number;
  /** The deleted pair, if the option `previous` was set and it is not compacted. */
  readonly previous: Pair | undefined;

  constructor(encoded: Uint8Array, previous: Pair | undefined, scope: Scope) {
    const { key, modRevision } = decodeKeyValue(encoded);
    super(scope.strip(key));
    this.modRevision = modRevision;
    this.previous = previous;
  }
}

/** An event of a watch. `type` tells the two kinds apart. */
export type WatchEvent = PutEvent | DeleteEvent;

const nothing = new Uint8Array(0);

export function eventOf(encoded: Uint8Array, scope: Scope): WatchEvent {
  const { type, kv = nothing, prevKv } = decodeEvent(encoded);
  const Kind = type === EventType.DELETE ? DeleteEvent : PutEvent;
  return new Kind(kv, pairOf(prevKv, scope), scope);
}

/** The revision of an event that is still encoded. */
export const revisionOf = (encoded: Uint8Array): number =>
  decodeKeyValue(decodeEvent(encoded).kv ?? nothing).modRevision;

/** True if an encoded event is within a watch's range. An empty key in a watch means the lowest key. */
export function isWithin(
  { key, rangeEnd = nothing }: Partial<KeyRange>,
  encoded: Uint8Array,
): boolean {
  const range = { key: key?.length ? key : openEnd, rangeEnd };
  return contains(range, decodeKeyValue(decodeEvent(encoded).kv ?? nothing).key);
}
