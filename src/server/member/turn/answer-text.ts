// Formats responses for the log as etcd does, by their counts and sizes
// (server/etcdserver/txn/util.go). It scans the encoded bytes rather than decoding them.

import { emptyBytes, readCount, sizeCount, varintEnd } from "../../../base/index.ts";

/** An encoded response without its header, and the revision that the header will carry. */
export interface PlainAnswer {
  readonly revision: number;
  /** The encoded bytes are buffer[start, at). */
  readonly body:
    | { readonly buffer: Uint8Array; readonly start: number; readonly at: number }
    | undefined;
}

/** The length of a response's body, and the number of key-value pairs in each of its ranges. */
export interface AnswerSize {
  readonly revision: number;
  readonly bytes: number;
  readonly counts: readonly number[];
}

const kvsField = 2;
const responsesField = 3;
const rangeField = 1;
const bytesWire = 2;

export function rangeAnswerText(answer: PlainAnswer | AnswerSize): string {
  const { revision, bytes, counts } = "counts" in answer ? answer : rangeOf(answer);
  return `${rangesText(counts)} size:${sizeOf(revision, bytes)}`;
}

/** Returns the log text for a write's response. */
export const writeAnswerText = (answer: {
  readonly revision: number;
  readonly body: { readonly length: number } | undefined;
}): string => `size:${sizeOf(answer.revision, answer.body?.length ?? 0)}`;

export function txnAnswerText(answer: PlainAnswer | AnswerSize): string {
  const { revision, bytes, counts } = "counts" in answer ? answer : txnOf(answer);
  return `responses:<${rangesText(counts)}> size:${sizeOf(revision, bytes)}`;
}

function rangeOf({ revision, body }: PlainAnswer): AnswerSize {
  const bytes = bytesOf(body);
  return { revision, bytes: bytes.length, counts: [pairsIn(bytes)] };
}

function txnOf({ revision, body }: PlainAnswer): AnswerSize {
  const bytes = bytesOf(body);
  const counts: number[] = [];
  for (const operation of submessages(bytes, responsesField)) {
    for (const range of submessages(operation, rangeField)) counts.push(pairsIn(range));
  }
  return { revision, bytes: bytes.length, counts };
}

const bytesOf = (body: PlainAnswer["body"]): Uint8Array =>
  body?.buffer.subarray(body.start, body.at) ?? emptyBytes;

const pairsIn = (answer: Uint8Array): number => [...submessages(answer, kvsField)].length;

const rangesText = (counts: readonly number[]): string =>
  counts.map((count) => `range_response_count:${count}`).join(" ");

/** Returns the size that etcd logs. At that point, etcd's header contains only the revision. */
const sizeOf = (revision: number, bytes: number): number => 3 + sizeCount(revision) + bytes;

/** Yields each embedded message that has the given field number. */
function* submessages(bytes: Uint8Array, field: number): Generator<Uint8Array> {
  let at = 0;
  while (at < bytes.length) {
    const tag = readCount(bytes, at);
    at = varintEnd(bytes, at);
    const value = readCount(bytes, at);
    at = varintEnd(bytes, at);
    if ((tag & 7) !== bytesWire) continue;
    if (tag >>> 3 === field) yield bytes.subarray(at, at + value);
    at += value;
  }
}
