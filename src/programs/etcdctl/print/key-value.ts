// Prints the responses of get, put, del, txn and watch.
import { hexOf, id64Hex, id64Signed, quoteBytes } from "../../../base/index.ts";
import {
  decodeEvent,
  decodeKeyValue,
  type DeleteRangeResponse,
  EventType,
  type PutResponse,
  type RangeResponse,
  type TxnResponse,
} from "../../../core/proto/index.ts";
import type { WatchUpdate } from "../cluster/watch.ts";
import { listJson, writeEvent } from "./key-value-json.ts";
import type { Style } from "../../../terminal/go-output/index.ts";
import {
  headerFields,
  headerJson,
  messageBytes,
  messageView,
  type OutputPage,
  type View,
} from "./view.ts";

const escapedHex = (bytes: Uint8Array): string => hexOf(bytes).replaceAll(/../g, String.raw`\x$&`);

/** The key on a line, the value on the next. */
function pair(page: OutputPage, encoded: Uint8Array, { isHex, isValueOnly }: Style): void {
  const { key, value } = decodeKeyValue(encoded);
  for (const part of isValueOnly === true ? [value] : [key, value]) {
    if (isHex) page.text(escapedHex(part));
    else page.rawBytes(part);
    page.line();
  }
}

/** Prints a pair's fields. Those of a previous pair have a prefix: `"PrevKey" : …`. */
function pairFields(page: OutputPage, encoded: Uint8Array, { isHex }: Style, prefix = ""): void {
  const pair = decodeKeyValue(encoded);
  const field = (name: string, value: unknown): void =>
    page.line(`"${prefix}${name}" : ${String(value)}`);
  field("Key", quoteBytes(pair.key));
  field("CreateRevision", pair.createRevision);
  field("ModRevision", pair.modRevision);
  field("Version", pair.version);
  field("Value", quoteBytes(pair.value));
  const lease = isHex ? id64Hex(pair.lease).padStart(16, "0") : id64Signed(pair.lease);
  field("Lease", lease);
}

export const rangeView: View<RangeResponse> = messageView("etcdserverpb.RangeResponse", {
  simple: (page, { kvs }, style) => {
    for (const kv of kvs) pair(page, kv, style);
  },
  fields: (page, answer, style) => {
    headerFields(page, answer, style);
    for (const kv of answer.kvs) pairFields(page, kv, style);
    page.line(`"More" : ${answer.more}`);
    page.line(`"Count" : ${answer.count}`);
  },
});

export const putView: View<PutResponse> = messageView("etcdserverpb.PutResponse", {
  simple: (page, { prevKv }, style) => {
    page.line("OK");
    if (prevKv !== undefined) pair(page, prevKv, style);
  },
  fields: (page, answer, style) => {
    headerFields(page, answer, style);
    if (answer.prevKv !== undefined) pairFields(page, answer.prevKv, style, "Prev");
  },
});

export const deleteView: View<DeleteRangeResponse> = messageView(
  "etcdserverpb.DeleteRangeResponse",
  {
    simple: (page, { deleted, prevKvs }, style) => {
      page.line(String(deleted));
      for (const kv of prevKvs) pair(page, kv, style);
    },
    fields: (page, answer, style) => {
      headerFields(page, answer, style);
      page.line(`"Deleted" : ${answer.deleted}`);
      for (const kv of answer.prevKvs) pairFields(page, kv, style, "Prev");
    },
  },
);

/** Prints each response of a transaction as its own command would. */
function printResponses(
  page: OutputPage,
  { responses }: TxnResponse,
  style: Style,
  isSimple: boolean,
): void {
  const print = isSimple ? ("simple" as const) : ("fields" as const);
  for (const { response } of responses) {
    if (isSimple) page.line();
    if (response?.case === "responseRange") rangeView[print]?.(page, response.value, style);
    if (response?.case === "responsePut") putView[print]?.(page, response.value, style);
    if (response?.case === "responseDeleteRange") deleteView[print]?.(page, response.value, style);
  }
}

export const txnView: View<TxnResponse> = messageView("etcdserverpb.TxnResponse", {
  simple: (page, answer, style) => {
    page.line(answer.succeeded ? "SUCCESS" : "FAILURE");
    printResponses(page, answer, style, true);
  },
  fields: (page, answer, style) => {
    headerFields(page, answer, style);
    page.line(`"Succeeded" : ${answer.succeeded}`);
    printResponses(page, answer, style, false);
  },
});

const eventName = (type: number): string => (type === EventType.DELETE ? "DELETE" : "PUT");

export const watchView: View<WatchUpdate> = {
  simple: (page, { events }, style) => {
    for (const { type, prevKv, kv } of events.map((event) => decodeEvent(event))) {
      page.line(eventName(type));
      if (prevKv !== undefined) pair(page, prevKv, style);
      if (kv !== undefined) pair(page, kv, style);
    }
  },
  fields: (page, answer, style) => {
    headerFields(page, answer, style);
    for (const { type, prevKv, kv } of answer.events.map((event) => decodeEvent(event))) {
      page.line(`"Type" : ${eventName(type)}`);
      if (prevKv !== undefined) pairFields(page, prevKv, style, "Prev");
      if (kv !== undefined) pairFields(page, kv, style);
    }
  },
  json: ({ header, events, compactRevision, canceled, created, cancelReason }) => ({
    Header: headerJson({ header }),
    Events: events.length === 0 ? null : listJson(events, writeEvent),
    CompactRevision: compactRevision,
    Canceled: canceled,
    Created: created,
    CancelReason: cancelReason,
  }),
  // Go's client does not pass the watch id on.
  protobuf: (update) =>
    messageBytes("etcdserverpb.WatchResponse", { ...update, watchId: 0, fragment: false }),
};
