// Formats answers as etcd's log lines do, by their counts and sizes (server/etcdserver/txn/util.go). It
// reads the encoded bytes, to avoid decoding them again.

import { emptyBytes, readCount, sizeCount, varintEnd } from "../../../base/index.ts";

/** An answer without its header, which carries this revision. */
export interface PlainAnswer {
  readonly revision: number;
  /** It is buffer[start, at). */
  readonly body:
    | { readonly buffer: Uint8Array; readonly start: number; readonly at: number }
    | undefined;
}

/** The length of an answer's body, and how many pairs each of its ranges has. */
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

/** The log text for a write's answer. */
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

/** The header holds nothing but the revision at that point. */
const sizeOf = (revision: number, bytes: number): number => 3 + sizeCount(revision) + bytes;

/** The messages of one field, in order. */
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
