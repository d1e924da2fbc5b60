// Prints keys and events as `messageJson` would, many times faster. Large outputs consist of these.
import { encodeUtf8, id64Signed, varintEnd } from "../../../base/index.ts";
import { decodeEvent, wire } from "../../../core/proto/index.ts";
import type { JsonBytes } from "../../../io/json-bytes/index.ts";
import type { GoJson } from "../../../terminal/go-output/index.ts";

type Write = (json: JsonBytes, encoded: Uint8Array) => void;

const [quote, comma, openBrace, closeBrace] = [0x22, 0x2c, 0x7b, 0x7d];
/** The tags of mvccpb.KeyValue on the wire. */
const tags = { key: 10, createRevision: 16, modRevision: 24, version: 32, value: 42, lease: 48 };
const absent = -1;
const labelOf = (name: string): Uint8Array => encodeUtf8(`"${name}":`);
const labels = {
  key: labelOf("key"),
  createRevision: labelOf("create_revision"),
  modRevision: labelOf("mod_revision"),
  version: labelOf("version"),
  value: labelOf("value"),
  lease: labelOf("lease"),
  type: labelOf("type"),
  kv: labelOf("kv"),
  prevKv: labelOf("prev_kv"),
};

/** The last byte is always still in the buffer, even if earlier ones have been printed. */
function writeLabel(json: JsonBytes, label: Uint8Array): void {
  if (json.buffer[json.at - 1] !== openBrace) json.octet(comma);
  json.plain(label);
}

/** Writes the field whose length prefix is at `at`, if it has one. */
function writeBytes(json: JsonBytes, label: Uint8Array, encoded: Uint8Array, at: number): void {
  if (at === absent) return;
  const start = varintEnd(encoded, at);
  const end = wire.readLength(encoded, at, encoded.length);
  if (start === end) return;
  writeLabel(json, label);
  json.octet(quote);
  json.base64(encoded, start, end);
  json.octet(quote);
}

function writeNumber(json: JsonBytes, label: Uint8Array, value: number): void {
  if (value === 0) return;
  writeLabel(json, label);
  if (value > 0 && value <= Number.MAX_SAFE_INTEGER) json.count(value);
  else json.text(String(value));
}

/** Reads the fields in place. The two views that `decodeKeyValue` makes would cost as much as all the rest. */
export const writeKeyValue: Write = (json, encoded) => {
  const end = encoded.length;
  let keyAt = absent;
  let createRevision = 0;
  let modRevision = 0;
  let version = 0;
  let valueAt = absent;
  let lease = 0n;
  for (let at = 0; at < end;) {
    const tag = encoded[at]! < 128 ? encoded[at]! : wire.longTag(encoded, at, end);
    at = varintEnd(encoded, at);
    if (tag === tags.key) keyAt = at;
    else if (tag === tags.createRevision) createRevision = wire.readInt64(encoded, at, end);
    else if (tag === tags.modRevision) modRevision = wire.readInt64(encoded, at, end);
    else if (tag === tags.version) version = wire.readInt64(encoded, at, end);
    else if (tag === tags.value) valueAt = at;
    else if (tag === tags.lease) lease = wire.readId64(encoded, at, end);
    at = wire.skipField(encoded, at, end, tag);
  }
  json.octet(openBrace);
  writeBytes(json, labels.key, encoded, keyAt);
  writeNumber(json, labels.createRevision, createRevision);
  writeNumber(json, labels.modRevision, modRevision);
  writeNumber(json, labels.version, version);
  writeBytes(json, labels.value, encoded, valueAt);
  if (lease !== 0n) {
    writeLabel(json, labels.lease);
    json.text(String(id64Signed(lease)));
  }
  json.octet(closeBrace);
};

function writePair(json: JsonBytes, label: Uint8Array, encoded: Uint8Array | undefined): void {
  if (encoded === undefined || encoded.length === 0) return;
  writeLabel(json, label);
  writeKeyValue(json, encoded);
}

export const writeEvent: Write = (json, encoded) => {
  const { type, kv, prevKv } = decodeEvent(encoded);
  json.octet(openBrace);
  writeNumber(json, labels.type, type);
  writePair(json, labels.kv, kv);
  writePair(json, labels.prevKv, prevKv);
  json.octet(closeBrace);
};

export const listJson =
  (items: readonly Uint8Array[], write: Write): GoJson =>
  (json) => {
    json.text("[");
    for (let at = 0; at < items.length; at++) {
      if (at > 0) json.octet(comma);
      write(json, items[at]!);
    }
    json.text("]");
  };
