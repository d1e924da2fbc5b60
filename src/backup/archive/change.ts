// Decodes the fields of a watch event that a backup needs.
import { emptyBytes, type Id64 } from "../../base/index.ts";
import { KeyValueView } from "../../core/mvcc/index.ts";
import { decodeEvent, encodeKeyValue, EventType, makeKeyValue } from "../../core/proto/index.ts";

export interface Change {
  /** The encoded mvccpb.Event. */
  readonly event: Uint8Array;
  readonly revision: number;
  readonly lease: Id64;
  readonly isDeletion: boolean;
  /** What the database stores for it. A tombstone holds only the key. */
  readonly record: Uint8Array;
}

const view = new KeyValueView();

export function changeOf(event: Uint8Array): Change {
  const { type, kv = emptyBytes } = decodeEvent(event);
  view.read(kv, 0, kv.length);
  const isDeletion = type === EventType.DELETE;
  const record = isDeletion ? encodeKeyValue(makeKeyValue({ key: view.key })) : kv;
  return { event, revision: view.modRevision, lease: view.lease, isDeletion, record };
}
