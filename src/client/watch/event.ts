// Watch events: a key was written or deleted.
import { decodeEvent, decodeKeyValue, EventType } from "../../core/proto/codecs/index.ts";
import type { Scope } from "../keys.ts";
import { Pair, pairOf, textOf } from "../pair.ts";

/** The key with its new value. */
export class PutEvent extends Pair {
  readonly type = "put";
  /** The replaced pair, if the option `previous` was set and it is not compacted. */
  readonly previous: Pair | undefined;

  constructor(encoded: Uint8Array, previous: Pair | undefined, scope: Scope) {
    super(encoded, scope);
    this.previous = previous;
  }

  /** The key was not there before. */
  get isNew(): boolean {
    return this.version === 1;
  }
}

export class DeleteEvent {
  readonly type = "delete";
  readonly keyBytes: Uint8Array;
  /** The revision that deleted the key. */
  readonly modRevision: number;
  /** The deleted pair, if the option `previous` was set and it is not compacted. */
  readonly previous: Pair | undefined;

  constructor(encoded: Uint8Array, previous: Pair | undefined, scope: Scope) {
    const { key, modRevision } = decodeKeyValue(encoded);
    this.keyBytes = scope.strip(key);
    this.modRevision = modRevision;
    this.previous = previous;
  }

  /** The key as text. Throws if it is not UTF-8. */
  get key(): string {
    return textOf(this.keyBytes, "the key");
  }
}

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
